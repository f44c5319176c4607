gateway_deps = [dep_lib_api_client, dep_lib_daemon, dep_lib_ipm, dep_lib_link, dep_lib_p1, dep_crypto,
  dep_sqlite, dep_threads]
lib_gateway = static_library('gateway',
  ['api.c', 'blocking_io.c', 'connection.c', 'digest.c', 'gateway.c', 'in_force.c', 'node.c',
   'p1_association.c', 'p1_pool.c', 'p1_responder.c', 'pack.c', 'progress.c', 'quarantine.c', 'run.c',
   'server.c', 'settings.c', 'spool.c', 'state.c'],
  c_args: seldom_run, dependencies: gateway_deps)
dep_lib_gateway = declare_dependency(link_with: lib_gateway, dependencies: gateway_deps)
