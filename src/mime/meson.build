lib_mime = static_library('mime',
  ['flowed.c', 'html.c', 'html_entity.c', 'html_token.c',
   'entity.c', 'guard.c', 'write_field.c', 'write_text.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_ipm])
dep_lib_mime = declare_dependency(link_with: lib_mime, include_directories: src_inc,
  dependencies: [dep_lib_ipm])
