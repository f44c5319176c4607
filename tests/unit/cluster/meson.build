test('cluster-api', executable('test_cluster_api', 'test_api.c', 'trio.c', '../admin/http.c',
    dependencies: [dep_lib_cluster, dep_pair, dep_cmocka],
    link_args: '-Wl,--wrap=store_answer_order'),
  suite: 'unit', timeout: 120)
test('cluster-mail', executable('test_cluster_mail', 'test_mail.c', 'trio.c', '../admin/http.c',
    dependencies: [dep_lib_cluster, dep_pair, dep_cmocka]),
  suite: 'unit', timeout: 120)
