store_fixture = static_library('store_fixture', ['fixture.c', 'fault_vfs.c', 'shared_cases.c', 'server.c'],
  dependencies: [dep_lib_postgresql, dep_memory_store, dep_cmocka])
dep_store_test = declare_dependency(link_with: store_fixture,
  include_directories: include_directories('.'),
  dependencies: [dep_lib_postgresql, dep_memory_store, dep_sqlite, dep_threads, dep_cmocka])

# The path is for the test that opens the store of an earlier release.
released_store = meson.project_source_root() / 'tests/upgrade/0.1.0/store.tar.xz'
store_tests = {}
threaded_tests = []
foreach name : ['kv', 'commit_delay', 'store_columns', 'store_content', 'store_queue', 'store_tables',
                'store_txn', 'store_sqlite',
                'store_faults', 'store_kill', 'log_vfs', 'store_model', 'store_threads', 'store_writer',
                'store_fetch', 'store_shared', 'store_sums', 'store_lookup', 'store_batch',
                'store_numbered', 'store_totals', 'store_watch']
  store_tests += {name: executable('test_' + name, 'test_' + name + '.c',
    dependencies: [dep_store_test], c_args: '-DRELEASED_STORE="' + released_store + '"')}
  has_threads = name in ['store_threads', 'store_writer', 'store_fetch']
  test(name.replace('_', '-'), store_tests[name], suite: has_threads ? ['unit', 'threads'] : 'unit',
    timeout: 120)
  threaded_tests += has_threads ? [store_tests[name]] : []
endforeach

# All in one, because making the server takes a second.
on_server = [executable('test_store_postgresql', 'test_store_postgresql.c',
  dependencies: [dep_store_test])]
on_server += executable('test_store_bulk', 'test_store_bulk.c', dependencies: [dep_store_test])
on_server += executable('test_store_connections', 'test_store_connections.c',
  dependencies: [dep_store_test])
foreach name : ['test_store_numbers', 'test_store_cost']
  on_server += executable(name, name + '.c', dependencies: [dep_store_test])
endforeach
foreach name : ['columns', 'content', 'sums', 'queue', 'tables', 'lookup', 'batch', 'txn', 'model', 'kill',
                'numbered', 'totals']
  on_server += store_tests['store_' + name]
endforeach
test('store-postgresql', find_program('with-postgresql'), args: on_server, suite: 'postgresql',
  timeout: 400)

sim_disk = files('../../sim/disk.c', '../../sim/disk_medium.c', '../../sim/disk_process.c',
                 '../../sim/disk_vfs.c')
sim_inc = include_directories('../../sim')
disk_workload = static_library('disk_workload', ['disk_workload.c', sim_disk],
  include_directories: sim_inc, dependencies: [dep_store_test])
foreach name : ['simulated_disk', 'store_disk', 'store_processes', 'store_contents', 'store_partial',
                'store_space']
  test(name.replace('_', '-'),
    executable('test_' + name, 'test_' + name + '.c', link_with: disk_workload,
      include_directories: sim_inc, dependencies: [dep_store_test]),
    suite: 'unit', timeout: 240)
endforeach
