lib_store = static_library('store',
  ['store.c', 'shared.c', 'stream.c', 'items.c', 'content.c', 'txn.c', 'writer.c', 'fetcher.c', 'record.c', 'lock.c', 'files.c', 'sqlite_partial.c',
   'log_vfs.c', 'sql.c', 'sqlite.c', 'sqlite_log.c', 'backup.c', 'backup_sums.c', 'sqlite_room.c', 'sqlite_conn.c', 'sqlite_write.c', 'sqlite_content.c', 'contents.c', 'sqlite_read.c',
   'batch.c', 'copy.c', 'copy_walk.c', 'sqlite_copy.c',
   'inspect.c', 'lookup.c', 'sqlite_quota.c', 'note_fetch.c', 'wal_audit.c', 'restore.c', 'sqlite_references.c', 'sqlite_sums.c', 'sum.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_base, dep_sqlite, dep_crypto, dep_threads])
dep_lib_store = declare_dependency(link_with: lib_store, include_directories: src_inc,
  dependencies: [dep_lib_base, dep_sqlite, dep_crypto, dep_threads])
