gateway_args = ['-DX400D_VERSION="@0@"'.format(meson.project_version()),
  '-DDEFAULT_CONFIG="@0@"'.format(get_option('prefix') / get_option('sysconfdir') / 'x400d/gateway.yaml')]
gateway_args += dep_systemd.found() ? ['-DHAVE_SYSTEMD'] : []
gateway_deps = [dep_lib_conf, dep_lib_confine, dep_lib_io, dep_lib_log, dep_lib_mime_read,
  dep_lib_mixer, dep_lib_mixer_configured, dep_lib_p1, dep_lib_smtp, dep_lib_stack,
  dep_crypto, dep_sqlite, dep_systemd, dep_threads,
  dep_curl.partial_dependency(compile_args: true, includes: true)]  # api.c loads it
# Apart from main(), so that it can be tested.
lib_gateway = static_library('gateway',
  ['api.c', 'arrival.c', 'assoc.c', 'attempt.c', 'convert.c', 'converter.c', 'converter_pool.c',
   'digest.c', 'frame.c', 'gateway.c', 'in_force.c', 'inbound.c', 'mailer.c', 'outbound.c',
   'p1_pool.c', 'progress.c', 'quarantine.c', 'serve.c', 'serve_lmtp.c', 'serve_p1.c',
   'serve_policy.c', 'settings.c', 'spool.c', 'state.c', 'wire.c'],
  c_args: [gateway_args, seldom_run], dependencies: gateway_deps)
dep_lib_gateway = declare_dependency(link_with: lib_gateway, dependencies: gateway_deps)
x400gw = executable('x400gw', 'main.c', c_args: gateway_args,
  link_args: '-Wl,-z,now',  # or each converter would look up the functions that it calls
  dependencies: [dep_lib_gateway, dep_lib_terminal],
  install: true, install_dir: get_option('sbindir'))
