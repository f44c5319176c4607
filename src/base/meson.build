lib_base = static_library('base',
  ['arena.c', 'ascii.c', 'buf.c', 'clock_guard.c', 'error.c', 'heap.c', 'quantity.c',
   'service_fault.c', 'shell_word.c', 'size_text.c', 'slice.c', 'sorted.c', 'tar.c',
   'words.c', 'working_days.c'],
  c_args: inlining,
  include_directories: src_inc)
dep_lib_base = declare_dependency(link_with: lib_base, include_directories: src_inc)

# Only programs may depend on this library, because it changes with every commit.
source_commit = meson.project_source_root() / 'tools/source-commit'
lib_version = static_library('version',
  vcs_tag(command: [source_commit], input: 'version.c.in', output: 'version.c', fallback: ''),
  c_args: '-DX400D_VERSION="@0@"'.format(meson.project_version()),
  include_directories: src_inc)
dep_version = declare_dependency(link_with: lib_version)
meson.add_dist_script(source_commit, '--save')
