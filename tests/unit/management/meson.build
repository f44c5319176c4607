test('control-load', executable('test_control_load', 'test_load.c',
    dependencies: [dep_lib_control, dep_store_test]), suite: 'unit', timeout: 60)
test('control-track', executable('test_control_track', ['test_track.c', 'ask.c', '../../sim/reply.c'],
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
test('control-lists', executable('test_control_lists', 'test_lists.c',
    link_args: ['-Wl,--wrap=admin_reply_user,--wrap=admin_reply_error',
                '-Wl,--wrap=admin_reply_key,--wrap=admin_reply_json'],
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
test('control-search', executable('test_control_search', ['test_search.c', 'ask.c', '../../sim/reply.c'],
    link_args: ['-Wl,--wrap=store_get_rows,--wrap=store_scan_tracks,--wrap=store_is_shared',
                '-Wl,--wrap=connectors_show'],
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
test('control-watch', executable('test_control_watch', ['test_watch.c', '../../sim/reply.c'],
    link_args: '-Wl,--wrap=store_put_note,--wrap=mta_item_scan_step',
    dependencies: [dep_lib_control, dep_pair, dep_cmocka]),
  suite: 'unit', timeout: 120)
test('control-notify', executable('test_control_notify', ['test_notify.c', '../../sim/reply.c'],
    dependencies: [dep_lib_control, dep_pair, dep_cmocka]),
  suite: 'unit', timeout: 120)
test('control-disk', executable('test_control_disk', 'test_disk_rule.c',
    link_args: '-Wl,--wrap=store_capacity,--wrap=store_free_space,--wrap=store_stranded_space',
    dependencies: [dep_lib_control, dep_pair, dep_cmocka]), suite: 'unit')
test('control-usage', executable('test_control_usage', 'test_usage.c',
    link_args: '-Wl,--wrap=store_scan_objects',
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
test('control-bounces', executable('test_bounce_history', 'test_bounce_history.c',
    dependencies: [dep_lib_control, dep_cmocka]), suite: 'unit')
