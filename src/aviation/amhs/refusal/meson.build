dep_lib_amhs_refusal = declare_dependency(dependencies: dep_lib_mts,
  link_with: static_library('amhs_refusal', 'refusal.c', dependencies: dep_lib_mts))
