test('swim-message',
  executable('test_message', 'test_message.c', dependencies: [dep_lib_swim, dep_cmocka]), suite: 'unit')
test('swim-backoff',
  executable('test_backoff', 'test_backoff.c', '../../../src/prog/x400swim/passage/backoff.c',
    dependencies: [dep_lib_base, dep_cmocka]), suite: 'unit')
