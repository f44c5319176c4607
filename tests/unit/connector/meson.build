sim_inc = include_directories('../../sim')
test('identify', executable('test_identify', 'test_identify.c',
    link_args: '-Wl,--wrap=p1_password_equal',
    dependencies: [dep_lib_connector, dep_cmocka]),
  suite: 'unit')
test('guard', executable('test_guard', 'test_guard.c',
    dependencies: [dep_lib_connector, dep_cmocka]),
  suite: 'unit')
test('retry', executable('test_retry', 'test_retry.c',
    dependencies: [dep_lib_connector, dep_cmocka]),
  suite: 'unit')

# Two MTAs on a simulated network (pair.h), and peers that a test plays itself.
pair_needs = [dep_lib_connector, dep_memory_store]
dep_pair = declare_dependency(
  link_with: static_library('pair', ['pair.c', 'trio.c', 'puppet.c', 'robot.c', 'terminal.c', sim_network],
    include_directories: sim_inc, dependencies: [pair_needs, dep_cmocka]),
  include_directories: sim_inc, dependencies: pair_needs)
wrapped = {'association': '-Wl,--wrap=store_set_lazy', 'full': '-Wl,--wrap=store_commit',
           'homes': '-Wl,--wrap=store_free_space', 'fair': '-Wl,--wrap=store_free_space',
           'p3_ports': '-Wl,--wrap=store_commit',
           'user_binds': '-Wl,--wrap=password_verify',
           'recover': '-Wl,--wrap=store_get_partial', 'restart': '-Wl,--wrap=store_commit'}
foreach name : ['association', 'collect', 'fair', 'far', 'full', 'listen', 'names', 'patience', 'peer', 'schedule',
                'homes', 'nodes', 'overtaking', 'p3_ports', 'recover', 'restart', 'review',
                'dead_link', 'dialogue_fallback', 'distress', 'siblings', 'source_address', 'stop', 'tokens',
                'outage', 'probation', 'turn', 'user_binds']
  test(name, executable('test_' + name, 'test_' + name + '.c',
      link_args: wrapped.get(name, []), dependencies: [dep_pair, dep_cmocka]),
    suite: 'unit', timeout: 120)
endforeach

# A further kind of connector, with a schema that has its class.
test('kind', executable('test_kind', 'test_kind.c', '../../../src/conf/schema/schema.c',
    c_args: ['-include', meson.current_source_dir() / 'memory_class.h'],
    dependencies: [dep_pair, dep_cmocka]),
  suite: 'unit')
