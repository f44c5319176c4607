lib_p1 = static_library('p1',
  ['p1_1984.c', 'p1_bind.c', 'p1_extensions.c', 'p1_in.c', 'p1_out.c', 'p1_strong.c', 'p1_trace.c',
   'p1_unedited.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mts])
dep_lib_p1 = declare_dependency(link_with: lib_p1, include_directories: src_inc,
  dependencies: [dep_lib_mts])
