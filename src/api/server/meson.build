lib_admin = static_library('admin',
  [
    'admin.c', 'call.c', 'clients.c', 'forwarded.c', 'request.c', 'token_stamp.c', 'access/confirm.c',
    'access/peer.c', 'access/programs.c', 'core/idempotency.c', 'core/metrics.c', 'core/query.c',
    'core/reply.c', 'core/stream.c', 'core/turns.c', 'handlers/browse.c', 'handlers/change.c',
    'handlers/etag.c', 'handlers/export.c', 'handlers/follow.c', 'handlers/openapi.c',
    'handlers/password.c', 'handlers/ping.c', 'handlers/submit.c', 'handlers/withholding.c',
  ],
  c_args: seldom_run,
  include_directories: src_inc,
  dependencies: [dep_lib_api, dep_lib_log, dep_lib_conf, dep_lib_io, dep_lib_password, dep_microhttpd, dep_jansson, dep_threads])
dep_lib_admin = declare_dependency(link_with: lib_admin, include_directories: src_inc,
  dependencies: [dep_lib_api, dep_lib_log, dep_lib_conf, dep_lib_io, dep_lib_password, dep_microhttpd, dep_jansson])
