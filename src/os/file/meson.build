dep_lib_file = declare_dependency(include_directories: src_inc, dependencies: [dep_lib_ipm, dep_jansson],
  link_with: static_library('file', ['durable.c', 'instance.c', 'source.c', 'temporary.c'],
    dependencies: [dep_lib_ipm, dep_jansson]))
