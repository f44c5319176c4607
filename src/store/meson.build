lib_store = static_library('store',
  'backup.c', 'backup_sums.c', 'batch.c', 'content.c', 'contents.c', 'copy.c', 'copy_walk.c',
  'fetcher.c', 'files.c', 'inspect.c', 'lock.c', 'log_vfs.c', 'note_fetch.c', 'record.c',
  'restore.c', 'shared.c', 'sql.c', 'sqlite.c', 'sqlite_conn.c', 'sqlite_content.c',
  'sqlite_copy.c', 'sqlite_log.c', 'sqlite_partial.c', 'sqlite_quota.c', 'sqlite_read.c',
  'sqlite_references.c', 'sqlite_room.c', 'sqlite_sums.c', 'sqlite_write.c', 'store.c', 'stream.c',
  'sum.c', 'txn.c', 'wal_audit.c', 'writer.c', 'linger.c',
  include_directories: src_inc,
  dependencies: [dep_lib_base, dep_sqlite, dep_crypto, dep_threads])
dep_lib_store = declare_dependency(link_with: lib_store, include_directories: src_inc,
  dependencies: [dep_lib_base, dep_sqlite, dep_crypto, dep_threads])
# The PostgreSQL module cannot call into the daemon, so it links its own copy of these.
store_sources_for_module = files('record.c', 'sum.c')
