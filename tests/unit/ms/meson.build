foreach name : ['entries', 'requests']
  test('ms-' + name,
    executable('test_ms_' + name, 'test_' + name + '.c', dependencies: [dep_lib_ms, dep_cmocka]),
    suite: 'unit')
endforeach
