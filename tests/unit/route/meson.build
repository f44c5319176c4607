test('route',
  executable('test_route', 'test_route.c', dependencies: [dep_lib_route, dep_cmocka],
    link_args: '-Wl,--wrap=route_row_matches'),
  suite: 'unit')
