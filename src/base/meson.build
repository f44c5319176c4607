lib_base = static_library('base',
  ['arena.c', 'ascii.c', 'buf.c', 'error.c', 'heap.c', 'quantity.c', 'size_text.c', 'slice.c', 'tar.c', 'words.c'],
  c_args: inlining,
  include_directories: src_inc)
dep_lib_base = declare_dependency(link_with: lib_base, include_directories: src_inc)
