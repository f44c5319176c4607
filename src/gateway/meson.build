gateway_deps = [dep_lib_api_client, dep_lib_daemon, dep_lib_ipm, dep_lib_link, dep_lib_p1, dep_crypto,
  dep_lib_file, dep_lib_store, dep_sqlite, dep_threads]
lib_gateway = static_library('gateway',
  ['applicant.c', 'gateway.c', 'lost_mail.c', 'observer.c', 'server.c',
   'amhs/editions.c', 'amhs/settings.c',
   'core/admission.c', 'core/connection.c', 'core/core.c', 'core/health.c', 'core/node.c', 'core/observations.c',
   'p1/association.c', 'p1/blocking_io.c', 'p1/credentials.c', 'p1/pool.c', 'p1/responder.c',
   'settings/api.c', 'settings/in_force.c', 'settings/settings.c',
   'state/backup.c', 'state/digest.c', 'state/expiry_clock.c',
   'state/key_value.c', 'state/pack.c', 'state/progress.c',
   'state/quarantine.c', 'state/spool.c', 'state/state.c'],
  c_args: seldom_run, dependencies: gateway_deps)
dep_lib_gateway = declare_dependency(link_with: lib_gateway, dependencies: gateway_deps)
