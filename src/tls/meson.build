lib_tls = static_library('tls', ['certificate.c', 'check.c', 'export.c', 'kept_lists.c', 'lists.c', 'name.c',
    'policy.c', 'read.c', 'renewal.c', 'session.c', 'signature.c', 'source.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mts, dep_ssl, dep_crypto])
dep_lib_tls = declare_dependency(link_with: lib_tls, include_directories: src_inc,
  dependencies: [dep_lib_mts, dep_ssl, dep_crypto])
