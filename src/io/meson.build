io_deps = [dep_lib_base, dep_lib_clock, dep_lib_net, dep_uv, dep_threads]
lib_io = static_library('io',
  ['addr.c', 'background.c', 'interfaces.c', 'server_socket.c', 'uv_conn.c', 'uv_file.c', 'uv_listen.c',
   'uv_loop.c', 'uv_output.c', 'uv_resolve.c', 'uv_socket.c'],
  dependencies: io_deps)
dep_lib_io = declare_dependency(link_with: lib_io, dependencies: io_deps)
