fake_backend = static_library('fake_backend', 'fake_backend.c', 'fake_server.c',
  dependencies: [dep_lib_admin, dep_cmocka, dep_threads])
dep_fake_backend = declare_dependency(link_with: fake_backend,
  dependencies: [dep_lib_admin, dep_cmocka, dep_threads])

test('admin', executable('test_admin', 'test_admin.c', 'http.c', dependencies: dep_fake_backend),
     suite: 'unit')
test('admin-clients', executable('test_clients', 'test_clients.c', 'http.c',
      link_args: '-Wl,--wrap=clock_ms', dependencies: dep_fake_backend), suite: 'unit')
test('admin-etags', executable('test_etags', 'test_etags.c', 'http.c', dependencies: dep_fake_backend),
     suite: 'unit')
test('admin-routes', executable('test_routes', 'test_routes.c', dependencies: dep_fake_backend),
     suite: 'unit')
test('x400ctl', executable('test_x400ctl', 'test_x400ctl.c', dependencies: dep_fake_backend),
     suite: 'unit', timeout: 120, args: [x400ctl, meson.project_source_root() / 'man/x400ctl.1'])
