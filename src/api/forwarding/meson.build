lib_cluster = static_library('cluster', ['channel.c', 'forwarding.c', 'merge.c', 'rounds.c', 'rules.c'],
  dependencies: dep_lib_control)
dep_lib_cluster = declare_dependency(link_with: lib_cluster, dependencies: dep_lib_control)
