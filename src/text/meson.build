lib_text = static_library('text',
  ['decode.c', 'punycode.c', 't61.c', 'transfer.c', 'utf8.c'],
  c_args: inlining,
  include_directories: src_inc,
  dependencies: [dep_lib_base])
dep_lib_text = declare_dependency(link_with: lib_text, include_directories: src_inc,
  dependencies: [dep_lib_base])
