console_args = ['-DX400D_VERSION="@0@"'.format(meson.project_version()),
  '-DDEFAULT_CONFIG="@0@"'.format(get_option('prefix') / get_option('sysconfdir') / 'x400d/admin.yaml'),
  '-DDEFAULT_PAGE="@0@"'.format(get_option('prefix') / get_option('datadir') / 'x400d/page')]
console_deps = [dep_lib_api, dep_lib_daemon, dep_lib_tls,
  dep_crypt, dep_curl, dep_gnutls, dep_microhttpd, dep_threads]
console_deps += [dep_lib_ua]
console_mail = ['compose.c', 'decode.c', 'task.c', 'task_serve.c']
# Apart from main(), so that it can be tested.
lib_console = static_library('console',
  ['accounts.c', 'admit.c', 'audit.c', 'call.c', 'certificate.c', 'clients.c', 'console.c',
   'feed.c', 'first_account.c', 'follow.c', 'gate.c', 'handlers.c', 'handshake.c', 'http.c',
   'identity.c', 'live.c', 'page.c', 'peers.c', 'relay.c', 'request.c', 'roster.c', 'routes.c',
   'secret.c', 'sessions.c', 'signin.c', 'signin_manage.c', 'state.c', 'syntax.c', 'throttle.c',
   'tls.c', 'tls_file.c', 'totp.c', 'watch.c'],
  console_mail,
  c_args: [console_args, seldom_run], dependencies: console_deps)
dep_lib_console = declare_dependency(link_with: lib_console, dependencies: console_deps)
x400_admin = executable('x400-admin', 'main.c', c_args: console_args,
  dependencies: [dep_lib_console],
  install: true, install_dir: get_option('sbindir'))
