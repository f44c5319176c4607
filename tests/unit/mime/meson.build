test('mime-guard',
  executable('test_guard', 'test_guard.c', dependencies: [dep_lib_mime, dep_cmocka]),
  suite: 'unit')
test('mime-read',
  executable('test_read', 'test_read.c', dependencies: [dep_lib_mime_read, dep_cmocka]),
  env: ['G_DEBUG=fatal-warnings'], suite: 'unit')
test('mime-write',
  executable('test_mime_write', 'test_write.c', dependencies: [dep_lib_mime_read, dep_cmocka]),
  suite: 'unit')
test('mime-plain-text',
  executable('test_plain_text', 'test_plain_text.c', dependencies: [dep_lib_mime, dep_cmocka]),
  suite: 'unit')
test('mime-lenient',
  executable('test_lenient', 'test_lenient.c', dependencies: [dep_lib_mime_read, dep_cmocka]),
  env: ['G_DEBUG=fatal-warnings'], suite: 'unit')
