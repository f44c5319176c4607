if dep_seccomp.found()
  test('confine', executable('test_confine', 'test_confine.c',
      dependencies: [dep_lib_confine, dep_cmocka, dep_threads]), suite: 'unit')
endif
test('x400load', executable('test_x400load', 'test_x400load.c',
    dependencies: [dep_lib_x400load, dep_cmocka]), suite: 'unit', timeout: 60)
test('wipe', executable('test_wipe', 'test_wipe.c', link_args: '-Wl,--wrap=free',
    dependencies: [dep_lib_base, dep_cmocka]), suite: 'unit')
test('console', executable('test_console', 'test_console.c',
    dependencies: [dep_lib_console, dep_cmocka]), suite: 'unit')
test('gateway', executable('test_gateway', 'test_gateway.c', link_args: '-Wl,--wrap=clock_wall_ms,--wrap=clock_ms',
    c_args: dep_seccomp.found() and get_option('b_sanitize') == 'none' ? ['-DFILTERS_CALLS'] : [],
    dependencies: [dep_lib_x400gw, dep_cmocka]), suite: 'unit')
test('converter', executable('test_converter', 'test_converter.c',
    link_args: ['-Wl,--wrap=clock_wall_ms', '-Wl,--wrap=state_get'],
    c_args: get_option('b_sanitize') == 'none' ? ['-DPLAIN_HEAP'] : [],
    dependencies: [dep_lib_x400gw, dep_cmocka]), suite: 'unit')
if with_aftn_gateway
  test('aftn-tcp-progress', executable('test_tcp_progress', 'test_tcp_progress.c',
      '../../../src/prog/x400aftn/channel/tcp_progress.c',
      dependencies: [dep_lib_gateway, dep_cmocka]), suite: 'unit')
endif
