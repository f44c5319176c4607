# The machine's log: the journal where libsystemd is there, else syslog(3).
log_deps = [dep_lib_clock, dep_lib_path_watch, dep_lib_text, dep_systemd, dep_threads]
lib_log = static_library('log',
  ['catalogue.c', 'log.c', 'render.c', 'sink_thread.c', 'system.c',
   dep_systemd.found() ? 'system_journal.c' : 'system_no_journal.c'],
  dependencies: log_deps)
dep_lib_log = declare_dependency(link_with: lib_log, dependencies: log_deps)
