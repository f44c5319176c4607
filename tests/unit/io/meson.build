io_wraps = {'accept': ['-Wl,--wrap=uv_accept', '-Wl,--wrap=calloc'],
            'loop': ['-Wl,--wrap=pthread_create'],
            'resolve': ['-Wl,--wrap=getaddrinfo'],
            'silence': ['-Wl,--wrap=uv_now', '-Wl,--wrap=getsockopt']}
foreach name : ['addr', 'loop', 'conn', 'close', 'accept', 'share', 'resolve', 'silence', 'server_socket']
  test('io-' + name, executable('test_io_' + name, 'test_' + name + '.c',
      dependencies: [dep_lib_io, dep_cmocka, dep_threads],
      link_args: io_wraps.get(name, [])), suite: 'unit', timeout: 60)
endforeach
