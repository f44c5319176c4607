lib_filter = static_library('filter', ['match.c', 'parse.c'],
  include_directories: src_inc, dependencies: dep_lib_oraddr)
dep_lib_filter = declare_dependency(link_with: lib_filter, include_directories: src_inc,
  dependencies: dep_lib_oraddr)
