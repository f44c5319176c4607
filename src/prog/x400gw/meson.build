gateway_args = ['-DX400D_VERSION="@0@"'.format(meson.project_version()),
  '-DDEFAULT_CONFIG="@0@"'.format(get_option('prefix') / get_option('sysconfdir') / 'x400d/gateway.yaml')]
gateway_deps = [dep_lib_daemon, dep_lib_mime_read,
  dep_lib_mixer, dep_lib_mixer_configured, dep_lib_p1, dep_lib_smtp, dep_lib_stack,
  dep_crypto, dep_sqlite, dep_threads,
  dep_lib_api_client]
# Apart from main(), so that it can be tested.
lib_gateway = static_library('gateway',
  ['../../gateway/api.c', '../../gateway/connection.c', '../../gateway/digest.c',
   '../../gateway/gateway.c', '../../gateway/in_force.c', '../../gateway/p1_association.c',
   '../../gateway/p1_pool.c', '../../gateway/p1_responder.c', '../../gateway/progress.c',
   '../../gateway/quarantine.c', '../../gateway/server.c', '../../gateway/settings.c',
   '../../gateway/spool.c', '../../gateway/state.c',
   'converter/converter.c', 'converter/frame.c', 'converter/pool.c', 'converter/process.c',
   'to_internet/smtp_connection.c', 'to_internet/to_internet.c',
   'to_x400/arrival.c', 'to_x400/attempt.c', 'to_x400/lmtp.c', 'to_x400/postfix_policy.c',
   'to_x400/to_x400.c'],
  c_args: [gateway_args, seldom_run], dependencies: gateway_deps)
dep_lib_gateway = declare_dependency(link_with: lib_gateway, dependencies: gateway_deps)
x400gw = executable('x400gw', 'main.c', c_args: gateway_args,
  link_args: '-Wl,-z,now',  # or each converter would look up the functions that it calls
  dependencies: [dep_lib_gateway],
  install: true, install_dir: get_option('sbindir'))
