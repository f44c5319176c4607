foreach name : ['envelope', 'form', 'reading']
  test('ua-' + name,
    executable('test_ua_' + name, 'test_' + name + '.c', dependencies: [dep_lib_ua, dep_cmocka]),
    suite: 'unit')
endforeach
