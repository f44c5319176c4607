x400d_args = ['-DX400D_VERSION="@0@"'.format(meson.project_version())]
x400d = executable('x400d', ['copy.c', 'daemon.c', 'database_files.c', 'main.c', 'occupied.c', 'places.c',
    'recovery.c', 'site.c', 'storage.c'],
  c_args: [x400d_args, seldom_run],
  dependencies: [dep_lib_cluster, dep_lib_database, dep_lib_daemon],
  link_depends: module_postgresql,
  install: true, install_dir: get_option('sbindir'))
