lib_confine = static_library('confine',
  ['confine.c', 'privileges.c', 'sandbox.c',
   dep_seccomp.found() ? 'syscall_filter.c' : 'syscall_filter_none.c'],
  c_args: dep_seccomp.found() ? ['-DHAVE_SECCOMP'] : [],
  include_directories: src_inc,
  dependencies: [dep_lib_base, dep_seccomp])
dep_lib_confine = declare_dependency(link_with: lib_confine, include_directories: src_inc,
  dependencies: [dep_lib_base, dep_seccomp])
