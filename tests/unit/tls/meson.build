lib_authority = static_library('authority', 'authority.c', dependencies: [dep_lib_tls, dep_cmocka])
foreach name : ['files', 'peer_check', 'renewal', 'session']
  test('tls-' + name,
    executable('test_tls_' + name, 'test_' + name + '.c', link_with: lib_authority,
      dependencies: [dep_lib_tls, dep_cmocka]),
    suite: 'unit')
endforeach
