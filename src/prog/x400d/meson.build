x400d_args = ['-DX400D_VERSION="@0@"'.format(meson.project_version())]
x400d = executable('x400d', ['backup_report.c', 'backup_tools.c', 'daemon.c',
   'main.c', 'notifier.c', 'notifier_process.c',
   'preflight.c', 'preflight_database.c', 'preflight_in_use.c', 'preflight_paths.c',
   'recovery.c', 'revocations.c', 'site_list.c',
   'start_config.c', 'state_users.c', 'storage.c', 'store_copy.c', 'watched_paths.c'],
  c_args: [x400d_args, seldom_run,
    '-DSYSCONFDIR="@0@"'.format(get_option('prefix') / get_option('sysconfdir'))],
  dependencies: [dep_lib_cluster, dep_lib_connector, dep_lib_database, dep_lib_daemon,
    dep_lib_api_client, dep_lib_file, dep_version],
  link_depends: module_postgresql,
  install: true, install_dir: get_option('sbindir'))
