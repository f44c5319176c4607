lib_oraddr = static_library('oraddr',
  ['attr.c', 'build.c', 'charset.c', 'check.c', 'compare.c', 'country.c', 'fold.c', 'group.c',
   'input_check.c', 'parse.c', 'print.c', 'psap.c', 'readable.c', 'scan.c', 'to_1984.c', 'types.c',
   'types_ext.c', 'view.c'],
  c_args: inlining,
  include_directories: src_inc,
  dependencies: [dep_lib_ber, dep_lib_text])
dep_lib_oraddr = declare_dependency(link_with: lib_oraddr, include_directories: src_inc,
  dependencies: [dep_lib_ber, dep_lib_text])
