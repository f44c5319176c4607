x400drop = executable('x400drop',
  ['ats.c', 'backend.c', 'lane.c', 'local.c', 'notification.c', 'remote.c', 'health.c', 'setup.c',
   'compose.c', 'files.c', 'incoming.c', 'main.c', 'outgoing.c', 'pick.c', 'settings.c',
   'backup.c', 'repetition.c', 'submission.c', 'fault.c', 'unpack.c', 'envelope.c', 'in_names.c'],
  c_args: [seldom_run, '-DX400D_VERSION="@0@"'.format(meson.project_version()),
    '-DSYSCONFDIR="@0@"'.format(get_option('prefix') / get_option('sysconfdir'))],
  dependencies: [dep_lib_daemon, dep_lib_api_client, dep_lib_file, dep_lib_agent_client, dep_lib_cli,
    dep_lib_aftn, dep_version],
  install: true, install_dir: get_option('sbindir'))
