lib_x400dump = static_library('x400dump',
  ['access_dump.c', 'access_names.c', 'access_types.c', 'access_value.c',
   'apdu_dump.c', 'assoc.c', 'capture.c', 'capture_dump.c', 'connect_dump.c', 'dump.c', 'out.c',
   'packet.c', 'session_dump.c', 'tcp.c', 'upper_dump.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_rtse, dep_lib_p1, dep_lib_clock, dep_lib_ipm, dep_lib_rose, dep_lib_ms])
dep_lib_x400dump = declare_dependency(link_with: lib_x400dump, include_directories: src_inc,
  dependencies: [dep_lib_rtse, dep_lib_p1, dep_lib_clock, dep_lib_ipm, dep_lib_rose, dep_lib_ms])
exe_x400dump = executable('x400dump', 'main.c',
  c_args: [seldom_run],
  dependencies: [dep_lib_x400dump, dep_lib_terminal, dep_version],
  install: true)
