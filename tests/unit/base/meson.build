foreach name : ['memory', 'octets', 'quantity']
  test('base-' + name, executable('test_base_' + name, 'test_' + name + '.c',
      dependencies: [dep_lib_base, dep_cmocka]), suite: 'unit')
endforeach
