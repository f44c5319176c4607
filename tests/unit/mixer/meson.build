mixer_vectors = '-DMIXER_VECTORS="@0@"'.format(meson.project_source_root() / 'tests/vectors/mixer')
rig_deps = [dep_lib_mixer, dep_lib_mime_read, dep_crypto]
dep_mixer_rig = declare_dependency(
  link_with: static_library('mixer_rig', 'rig.c', c_args: mixer_vectors, dependencies: rig_deps),
  include_directories: include_directories('.'), dependencies: rig_deps)
support_deps = [dep_mixer_rig, dep_jansson, dep_cmocka]
dep_mixer_support = declare_dependency(
  link_with: static_library('mixer_support', 'support.c', c_args: mixer_vectors,
    dependencies: support_deps),
  dependencies: support_deps)

foreach name : ['identifiers', 'left_out', 'receipts', 'reports', 'strangers',
                'to_x400', 'to_x400_body', 'to_x400_vectors']
  test('mixer-' + name,
    executable('test_' + name, 'test_' + name + '.c', dependencies: dep_mixer_support),
    suite: 'unit')
endforeach

lib_outgoing = static_library('outgoing', 'outgoing.c', dependencies: dep_mixer_support)
foreach name : ['out_header', 'out_body', 'people', 'round_trip', 'senders']
  test('mixer-' + name,
    executable('test_' + name, 'test_' + name + '.c', link_with: lib_outgoing,
      dependencies: dep_mixer_support),
    suite: 'unit', timeout: 120)
endforeach
