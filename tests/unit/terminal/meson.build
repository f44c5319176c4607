test('terminal', executable('test_terminal', 'test_terminal.c', dependencies: [dep_lib_terminal, dep_cmocka]),
  suite: 'unit')
