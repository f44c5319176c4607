test('ms-entries', executable('test_ms_entries', 'test_entries.c',
    dependencies: [dep_lib_ms, dep_cmocka]),
  suite: 'unit')
