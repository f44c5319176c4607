lib_ms = static_library('ms',
  ['attribute.c', 'error_types.c', 'operations.c', 'types.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_p3, dep_lib_rose])
dep_lib_ms = declare_dependency(link_with: lib_ms, include_directories: src_inc,
  dependencies: [dep_lib_p3, dep_lib_rose])
