test('mime-guard',
  executable('test_guard', 'test_guard.c', dependencies: [dep_lib_mime, dep_cmocka]),
  suite: 'unit')
