lib_p3 = static_library('p3',
  ['controls.c', 'delivery.c', 'p3.c', 'prefix.c', 'submission.c', 'submission_check.c', 'types.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_p1, dep_lib_ipm, dep_lib_rose])
dep_lib_p3 = declare_dependency(link_with: lib_p3, include_directories: src_inc,
  dependencies: [dep_lib_p1, dep_lib_ipm, dep_lib_rose])
