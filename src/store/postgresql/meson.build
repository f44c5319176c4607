# The engine for PostgreSQL: a module for the daemon, a library for tests, and what loads the module.
module_directory = get_option('prefix') / get_option('libdir') / 'x400d'
version_arg = '-DX400D_VERSION="@0@"'.format(meson.project_version())
dep_lib_database = declare_dependency(
  link_with: static_library('database', '../database.c', include_directories: src_inc,
    c_args: [version_arg, '-DMODULE_DIRECTORY="@0@"'.format(module_directory)]))

if not with_postgresql
  module_postgresql = []
  subdir_done()
endif

lib_postgresql = static_library('postgresql',
  'engine.c', 'maintenance.c', 'watcher.c',
   'connection/address.c', 'connection/connect.c', 'connection/connection.c',
   'node/branches.c', 'node/conditions.c', 'node/failover.c', 'node/health.c',
   'node/lost_commits.c', 'node/notifications.c', 'node/standbys.c', 'node/superseded.c',
   'node/threads.c',
   'read/batch.c', 'read/content.c', 'read/cursor.c', 'read/poll.c',
   'read/numbered.c', 'read/records.c',
   'sql/completeness.c', 'sql/dead_rows.c', 'sql/group.c', 'sql/schema.c', 'sql/sequences.c',
   'sql/statements.c',
   'write/bulk.c', 'write/commit.c', 'write/culprits.c', 'write/operations.c',
  c_args: version_arg, gnu_symbol_visibility: 'hidden',
  dependencies: [dep_lib_base, dep_lib_clock, dep_lib_net, dep_pq])
dep_lib_postgresql = declare_dependency(link_with: lib_postgresql,
  dependencies: [dep_lib_store, dep_lib_net, dep_pq])
module_postgresql = shared_module('x400d-postgresql', name_prefix: '',
  objects: [lib_postgresql.extract_all_objects(recursive: false),
            lib_store.extract_objects(store_sources_for_module)],
  dependencies: [dep_lib_base, dep_lib_clock, dep_lib_net, dep_pq, dep_crypto, dep_threads],
  install: true, install_dir: module_directory)
