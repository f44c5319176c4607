lib_mime_read = static_library('mime_read',
  ['body.c', 'extent.c', 'fields.c', 'read.c', 'rtf.c', 'stream.c', 'tnef.c', 'transfer.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mime, dep_gmime])
dep_lib_mime_read = declare_dependency(link_with: lib_mime_read, include_directories: src_inc,
  dependencies: [dep_lib_mime])
