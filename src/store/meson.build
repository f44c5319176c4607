lib_store = static_library('store',
  'batch.c', 'checksum.c', 'commit_delay.c', 'content_buffer.c', 'fetcher.c', 'inspect.c',
   'mailbox_watch.c', 'numbered.c',
   'read_ahead.c', 'record.c', 'scan.c', 'shared.c', 'sql_template.c',
   'space.c', 'store.c', 'stream.c', 'txn.c', 'writer.c',
   'backup/backup.c', 'backup/compact.c', 'backup/packing.c',
   'backup/restore.c', 'backup/sha256sums.c',
   'copy/copy.c', 'copy/table.c',
   'disk/bitmap.c', 'disk/contents.c', 'disk/files.c', 'disk/lock.c',
   'sqlite/arrivals.c', 'sqlite/btrfs.c', 'sqlite/directory.c', 'sqlite/free_pages.c', 'sqlite/reclaim.c',
   'sqlite/checksums.c', 'sqlite/index_repair.c', 'sqlite/log_vfs.c', 'sqlite/partials.c',
   'sqlite/numbered.c', 'sqlite/space.c', 'sqlite/sql.c', 'sqlite/sqlite.c',
   'sqlite/sqlite_conn.c', 'sqlite/sqlite_content.c', 'sqlite/sqlite_read.c',
   'sqlite/sqlite_write.c', 'sqlite/vacuum.c', 'sqlite/wal.c', 'sqlite/wal_audit.c',
  include_directories: src_inc,
  dependencies: [dep_lib_base, dep_lib_clock, dep_lib_path_watch, dep_sqlite, dep_crypto, dep_threads])
dep_lib_store = declare_dependency(link_with: lib_store, include_directories: src_inc,
  dependencies: [dep_lib_base, dep_lib_clock, dep_lib_path_watch, dep_sqlite, dep_crypto, dep_threads])
# The PostgreSQL module cannot call into the daemon, so it links its own copy of these.
store_sources_for_module = files('checksum.c', 'record.c', 'scan.c', 'sql_template.c')
