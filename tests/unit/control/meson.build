test('control-load', executable('test_control_load', 'test_load.c',
    dependencies: [dep_lib_control, dep_store_test]), suite: 'unit', timeout: 60)
test('control-track', executable('test_control_track', 'test_track.c',
    link_args: '-Wl,--wrap=admin_reply_json',
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
test('control-lists', executable('test_control_lists', 'test_lists.c',
    link_args: ['-Wl,--wrap=admin_reply_pieces,--wrap=admin_reply_user,--wrap=admin_reply_error',
                '-Wl,--wrap=admin_reply_key'],
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
test('control-search', executable('test_control_search', 'test_search.c',
    link_args: '-Wl,--wrap=control_address_fits,--wrap=or_address_print,--wrap=store_get_item',
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
reads_wrapped = []
foreach name : ['store_get_object', 'store_get_item', 'store_get_delivery', 'store_prefetch',
                'admin_reply_json', 'admin_reply_resume', 'admin_reply_pieces', 'admin_reply_user',
                'store_scan_events_of', 'store_scan_track_before', 'store_scan_track_after',
                'store_scan_track', 'x400_connectors']
  reads_wrapped += '-Wl,--wrap=' + name
endforeach
test('control-reads', executable('test_control_reads', 'test_reads.c', link_args: reads_wrapped,
    dependencies: [dep_lib_control, dep_mta_test]),
  suite: 'unit', timeout: 60)
test('control-watch', executable('test_control_watch', ['test_watch.c', '../../sim/reply.c'],
    link_args: '-Wl,--wrap=store_put_note,--wrap=mta_walk_step',
    dependencies: [dep_lib_control, dep_pair, dep_cmocka]),
  suite: 'unit', timeout: 120)
