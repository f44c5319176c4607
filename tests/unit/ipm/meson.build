foreach name : ['compose', 'convert', 'edi_scan', 'labels', 'mail', 'open', 'read', 'recipients', 'to_1984', 'write']
  test('ipm-' + name,
    executable('test_ipm_' + name, 'test_' + name + '.c', dependencies: [dep_lib_ipm, dep_cmocka]),
    suite: 'unit')
endforeach
