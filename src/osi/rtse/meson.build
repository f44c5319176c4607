lib_rtse = static_library('rtse',
  ['apdu.c', 'lower.c', 'lower_normal.c', 'lower_take.c', 'lower_x410.c',
   'reference.c', 'rtpm.c', 'rtpm_abort.c', 'rtpm_open.c', 'rtpm_table.c',
   'rtpm_transfer.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_carrier])
dep_lib_rtse = declare_dependency(link_with: lib_rtse, include_directories: src_inc,
  dependencies: [dep_lib_carrier])
