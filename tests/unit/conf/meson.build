foreach name : ['document', 'directory', 'schema', 'week', 'changes', 'sheet', 'naming',
  'partner_sheet', 'attributes', 'upgrade', 'names']
  test('conf-' + name,
    executable('test_conf_' + name, 'test_' + name + '.c', 'check_errors.c',
      dependencies: [dep_lib_conf, dep_cmocka]),
    suite: 'unit', env: ['X400_EXAMPLES=' + meson.project_source_root() / 'examples'],
    timeout: 180) # a document of the largest size, under a sanitizer
endforeach

# The attribute lists of the manual pages are what the schema says: manual_reference --write PAGE
# brings a page up to date, without --write it only compares.
manual_reference = executable('manual_reference', 'manual_reference.c', dependencies: [dep_lib_conf])
foreach page : ['x400d.conf.5', 'x400-site.5']
  test('manual-' + page, manual_reference, args: [meson.project_source_root() / 'man' / page],
    suite: 'unit')
endforeach
