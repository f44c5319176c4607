test('filter',
  executable('test_filter', 'test_filter.c', dependencies: [dep_lib_filter, dep_cmocka]),
  suite: 'unit')
