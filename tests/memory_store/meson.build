tests_inc = include_directories('..')
lib_memory_store = static_library('memory_store',
  ['kv.c', 'memory.c', 'memory_content.c', 'memory_key.c', 'memory_partial.c', 'memory_read.c',
   'memory_numbered.c', 'shared.c', 'shared_read.c', 'shared_write.c'],
  include_directories: tests_inc, dependencies: dep_lib_store)
dep_memory_store = declare_dependency(link_with: lib_memory_store, include_directories: tests_inc,
  dependencies: dep_lib_store)
