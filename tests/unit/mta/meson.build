mta_test_needs = [dep_lib_connector, dep_memory_store, dep_cmocka]
dep_mta_test = declare_dependency(
  link_with: static_library('mta_fixture', ['fixture.c', 'lists.c'], dependencies: mta_test_needs),
  include_directories: include_directories('.'), dependencies: mta_test_needs)
wrapped = {'resume': '-Wl,--wrap=store_free_space', 'hidden_loops': '-Wl,--wrap=store_commit',
           'large': ['-Wl,--wrap=ber_single,--wrap=mta_queue_activation',
                     '-Wl,--wrap=mts_apdu_decode,--wrap=conf_dn_compare',
                     '-Wl,--wrap=conf_has_sender,--wrap=route_explain',
                     '-Wl,--wrap=mts_loop_check,--wrap=mts_internal_trace'],
           'lanes': '-Wl,--wrap=store_commit',
           'many_recipients': '-Wl,--wrap=mta_track_failed',
           'expand': '-Wl,--wrap=mta_track_failed',
           'row_cache': '-Wl,--wrap=store_get_rows',
           'receipt': ['-Wl,--wrap=store_get_rows,--wrap=store_fetch,--wrap=store_commit',
                       '-Wl,--wrap=mta_mail_take'],
           'orphans': '-Wl,--wrap=store_get_item',
           'decision': '-Wl,--wrap=store_find_digests,--wrap=store_fetch,--wrap=store_commit'}
foreach name : ['alternates', 'borrowed_names', 'own_mail',
                'circles', 'clock', 'compact_json', 'convert', 'dead_letters', 'decision', 'dedup',
                'deputies', 'digest', 'expand', 'backup_routes', 'forwarded_back',
                'hidden_loops', 'lanes', 'large', 'loop_cache', 'loops', 'many_recipients', 'mta',
                'order', 'orphans', 'peers', 'portions', 'quarantine', 'races', 'receipt',
                'recipients', 'reroute', 'resend', 'resume', 'row_cache', 'track']
  test(name == 'mta' ? name : 'mta-' + name.replace('_', '-'),
    executable('test_' + name, 'test_' + name + '.c',
      link_args: wrapped.get(name, []), dependencies: dep_mta_test),
    suite: 'unit', timeout: 120)
endforeach

retention_test = executable('test_retention', 'test_retention.c',
  link_args: '-Wl,--wrap=store_is_shared', dependencies: [dep_mta_test, dep_store_test])
test('mta-retention', retention_test, suite: 'unit', timeout: 120)
test('mta-retention-postgresql', find_program('../store/with-postgresql'), args: retention_test,
  suite: 'postgresql', timeout: 120)
