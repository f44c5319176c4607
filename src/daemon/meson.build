daemon_deps = [dep_lib_ber, dep_lib_conf, dep_lib_confine, dep_lib_io, dep_lib_log, dep_lib_terminal,
  dep_lib_tls, dep_systemd]
lib_daemon = static_library('daemon',
  ['certificate_file.c', 'command.c', 'listener.c', 'log.c', 'notify.c', 'process.c'],
  c_args: dep_systemd.found() ? ['-DHAVE_SYSTEMD'] : [],
  dependencies: daemon_deps)
dep_lib_daemon = declare_dependency(link_with: lib_daemon, dependencies: daemon_deps)
