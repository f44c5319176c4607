foreach name : ['client', 'server']
  test('smtp-' + name,
    executable('test_' + name, 'test_' + name + '.c', dependencies: [dep_lib_smtp, dep_cmocka]),
    suite: 'unit')
endforeach
