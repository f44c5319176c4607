foreach name : ['api', 'mail']
  test('cluster-' + name,
    executable('test_cluster_' + name, 'test_' + name + '.c', 'trio.c', '../api/http.c',
      dependencies: [dep_lib_cluster, dep_pair, dep_cmocka],
      link_args: ['-Wl,--wrap=store_answer_request', '-Wl,--wrap=' + (name == 'mail' ? 'store_get_rows' : 'admin_perform')]),
    suite: 'unit', timeout: 120)
endforeach
test('control-reads',
  executable('test_control_reads', 'test_reads.c', 'trio.c', '../api/http.c',
    dependencies: [dep_lib_cluster, dep_pair, dep_cmocka],
    link_args: '-Wl,--wrap=store_answer_request,--wrap=engine_to_read'),
  suite: 'unit', timeout: 120)
