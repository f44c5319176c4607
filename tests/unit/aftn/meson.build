foreach name : ['line', 'message', 'procedure']
  test('aftn-' + name,
    executable('test_' + name, 'test_' + name + '.c', dependencies: [dep_lib_aftn, dep_cmocka]),
    workdir: meson.project_source_root() / 'tests/interop/aftn', suite: 'unit')
endforeach
