dep_mtcu_fixture = declare_dependency(
  link_with: static_library('mtcu_fixture', 'fixture.c', dependencies: dep_lib_mtcu,
    c_args: '-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests/interop/aftn')),
  include_directories: include_directories('..'), dependencies: dep_lib_mtcu)

test('mtcu', executable('test_mtcu', ['test_mtcu.c', 'objects.c'],
    dependencies: [dep_mtcu_fixture, dep_jansson, dep_cmocka]),
  suite: 'unit')
