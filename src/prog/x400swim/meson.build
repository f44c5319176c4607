subdir('broker')
x400swim = executable('x400swim',
  ['main.c', x400swim_broker_sources,
   'passage/backoff.c', 'passage/conversion.c', 'passage/links.c', 'passage/targets.c',
   'passage/to_amhs.c', 'passage/loop_guard.c', 'passage/to_swim.c',
   'traffic/listing.c', 'traffic/traffic.c'],
  c_args: ['-DX400D_VERSION="@0@"'.format(meson.project_version()),
    '-DDEFAULT_CONFIG="@0@"'.format(get_option('prefix') / get_option('sysconfdir') / 'x400d/swim.yaml')],
  dependencies: [dep_lib_cli, dep_lib_gateway, dep_lib_mtcu_swim, dep_lib_swim, dep_proton, dep_version],
  install: true, install_dir: get_option('sbindir'))
