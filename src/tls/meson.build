lib_tls = static_library('tls', ['certificate.c', 'description.c', 'export.c', 'file_formats.c', 'name_check.c', 'peer_check.c',
   'policy.c', 'renewal.c', 'revocation.c', 'saved_revocations.c', 'session.c', 'signature.c',
   'source.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_text, dep_lib_mts, dep_ssl, dep_crypto, dep_jansson])
dep_lib_tls = declare_dependency(link_with: lib_tls, include_directories: src_inc,
  dependencies: [dep_lib_text, dep_lib_mts, dep_ssl, dep_crypto, dep_jansson])
