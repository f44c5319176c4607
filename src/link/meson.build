lib_link = static_library('link', ['link.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_io, dep_lib_stack, dep_lib_tls])
dep_lib_link = declare_dependency(link_with: lib_link, include_directories: src_inc,
  dependencies: [dep_lib_io, dep_lib_stack, dep_lib_tls])
