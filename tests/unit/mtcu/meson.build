dep_mtcu_fixture = declare_dependency(
  link_with: static_library('mtcu_fixture', 'fixture.c', dependencies: dep_lib_mtcu,
    c_args: '-DVECTORS="@0@"'.format(meson.project_source_root() / 'tests/interop/aftn')),
  include_directories: include_directories('..'), dependencies: dep_lib_mtcu)

test('mtcu', executable('test_mtcu', ['test_mtcu.c', 'objects.c'],
    dependencies: [dep_mtcu_fixture, dep_jansson, dep_cmocka]),
  suite: 'unit')

dep_mtcu_swim_fixture = declare_dependency(
  link_with: static_library('mtcu_swim_fixture', ['swim_facts.c', 'swim_fixture.c'],
    dependencies: [dep_mtcu_fixture, dep_lib_mtcu_swim]),
  dependencies: [dep_mtcu_fixture, dep_lib_mtcu_swim])

dep_failing_memory = declare_dependency(sources: 'failing_memory.c',
  link_args: '-Wl,--wrap=malloc,--wrap=realloc')

test('mtcu-to-swim', executable('test_mtcu_to_swim', ['test_to_swim.c', 'amhs_samples.c'],
    dependencies: [dep_mtcu_swim_fixture, dep_failing_memory, dep_cmocka]),
  suite: 'unit', timeout: 120)
test('mtcu-from-swim', executable('test_mtcu_from_swim', 'test_from_swim.c',
    dependencies: [dep_mtcu_swim_fixture, dep_failing_memory, dep_cmocka]),
  suite: 'unit', timeout: 120)
