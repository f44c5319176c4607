foreach name : ['transport', 'transport_states']
  test(name, executable('test_' + name, 'test_' + name + '.c',
      dependencies: [dep_lib_transport, dep_cmocka]), suite: 'unit')
endforeach
session_test_sources = files('session_end.c', 'session_text.c')
foreach name : ['spdu', 'spm', 'session', 'session_data']
  test(name, executable('test_' + name, ['test_' + name + '.c', session_test_sources],
      dependencies: [dep_lib_session, dep_cmocka]), suite: 'unit')
endforeach

foreach name : ['rtse', 'rtse_states']
  test(name, executable('test_' + name, ['test_' + name + '.c', 'rtse_machine.c'],
      dependencies: [dep_lib_rtse, dep_cmocka]), suite: 'unit')
endforeach
foreach name : ['presentation', 'pdv', 'acse', 'rtse_lower']
  test(name, executable('test_' + name, 'test_' + name + '.c',
      dependencies: [dep_lib_rtse, dep_cmocka]), suite: 'unit')
endforeach
foreach name : ['open', 'transfer', 'large', 'lifetime', 'trouble']
  test('stack_' + name, executable('test_stack_' + name, 'test_stack_' + name + '.c', 'stack_pair.c',
      dependencies: [dep_lib_stack, dep_cmocka]), suite: 'unit')
endforeach
test('external', executable('test_external', 'test_external.c',
    dependencies: [dep_lib_stack, dep_cmocka]), suite: 'unit')
test('replay', executable('test_replay', 'test_replay.c', 'stack_pair.c',
    dependencies: [dep_lib_stack, dep_cmocka]), suite: 'unit',
  args: [meson.current_source_dir() / 'captures'])
lib_rose_side = static_library('rose_side', 'rose_side.c',
  dependencies: [dep_lib_rose, dep_lib_ms, dep_cmocka])
foreach name : ['rose', 'rose_streams', 'rose_replay']
  test(name, executable('test_' + name, 'test_' + name + '.c', link_with: lib_rose_side,
      dependencies: [dep_lib_rose, dep_lib_ms, dep_cmocka]), suite: 'unit',
    workdir: meson.project_source_root() / 'tests/interop/access')
endforeach
test('rose_secrets', executable('test_rose_secrets', 'test_rose_secrets.c', link_with: lib_rose_side,
    link_args: '-Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=free',
    dependencies: [dep_lib_rose, dep_lib_ms, dep_cmocka]), suite: 'unit')
