lib_mime_read = static_library('mime_read',
  ['body.c', 'extent.c', 'fields.c', 'label.c', 'lines.c', 'mailboxes.c', 'read.c', 'rtf.c',
   'rtf_text.c', 'stream.c', 'syntax.c', 'tnef.c', 'transfer.c', 'uuencode.c', 'words.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mime, dep_gmime])
dep_lib_mime_read = declare_dependency(link_with: lib_mime_read, include_directories: src_inc,
  dependencies: [dep_lib_mime])
