lib_ua = static_library('ua',
  ['answering.c', 'form.c', 'reading.c', 'submission.c', 'text.c', 'tree.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_ipm, dep_jansson])
dep_lib_ua = declare_dependency(link_with: lib_ua, include_directories: src_inc,
  dependencies: [dep_lib_ipm, dep_jansson])
