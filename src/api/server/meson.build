lib_admin = static_library('admin',
  [
    'admin.c', 'browse.c', 'call.c', 'change.c', 'clients.c', 'confirm.c', 'etag.c', 'export.c',
    'outdated.c', 'password.c', 'programs.c',
   'query.c', 'follow.c', 'forwarded.c', 'idempotency.c', 'metrics.c', 'openapi.c', 'peer.c',
   'ping.c', 'reply.c', 'request.c', 'stream.c', 'submit.c',
    api_schemas,
  ],
  c_args: seldom_run,
  include_directories: src_inc,
  dependencies: [dep_lib_api, dep_lib_log, dep_lib_conf, dep_lib_io, dep_lib_password, dep_microhttpd, dep_jansson, dep_threads])
dep_lib_admin = declare_dependency(link_with: lib_admin, include_directories: src_inc,
  dependencies: [dep_lib_api, dep_lib_log, dep_lib_conf, dep_lib_io, dep_lib_password, dep_microhttpd, dep_jansson])
