x400gw_deps = [dep_lib_gateway, dep_lib_mime_read, dep_lib_mixer, dep_lib_mixer_configured, dep_lib_smtp]
# Apart from main(), so that it can be tested.
lib_x400gw = static_library('x400gw',
  ['converter/converter.c', 'converter/frame.c', 'converter/mapping.c', 'converter/pool.c',
   'converter/process.c',
   'to_internet/late_greeting.c',
    'to_internet/reports.c', 'to_internet/smtp_connection.c', 'to_internet/to_internet.c',
   'to_x400/admission.c', 'to_x400/arrival.c', 'to_x400/attempt.c', 'to_x400/lmtp.c',
   'to_x400/postfix_policy.c', 'to_x400/to_x400.c'],
  c_args: seldom_run, dependencies: x400gw_deps)
dep_lib_x400gw = declare_dependency(link_with: lib_x400gw, dependencies: x400gw_deps)
x400gw = executable('x400gw', 'main.c',
  c_args: ['-DX400D_VERSION="@0@"'.format(meson.project_version()),
    '-DDEFAULT_CONFIG="@0@"'.format(get_option('prefix') / get_option('sysconfdir') / 'x400d/gateway.yaml')],
  link_args: '-Wl,-z,now',  # or each converter would look up the functions that it calls
  dependencies: [dep_lib_x400gw, dep_version],
  install: true, install_dir: get_option('sbindir'))
