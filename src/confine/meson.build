confine_deps = [dep_lib_base, dep_seccomp]
lib_confine = static_library('confine',
  ['confine.c', 'privileges.c', 'sandbox.c',
   dep_seccomp.found() ? ['refused_call.c', 'syscall_filter.c'] : 'syscall_filter_none.c'],
  c_args: dep_seccomp.found() ? ['-DHAVE_SECCOMP'] : [],
  dependencies: confine_deps)
dep_lib_confine = declare_dependency(link_with: lib_confine, dependencies: confine_deps)
