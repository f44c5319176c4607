sim_network = files('network.c', 'network_far.c', 'network_io.c', 'network_step.c', 'network_tap.c', 'peer.c')
sim_sources = ['deputies.c', 'rules.c',
  'act.c', 'batch.c', 'collect.c', 'convert.c', 'disk.c', 'disk_medium.c', 'disk_process.c', 'disk_vfs.c',
  'finish.c', 'generate.c', 'judge.c', 'ledger.c', 'main.c', 'memory.c', 'node.c', 'operate.c', 'plan.c', 'reply.c',
  'robot.c', 'robot_letter.c', 'robot_manner.c', 'shrink.c', 'site.c', 'steer.c', 'trip.c', 'watch.c', 'world.c', 'zone.c']
sim_sources += ['pki.c']
sim_sources += 'office.c'
sim_sources += ['terminal.c', 'terminal_judge.c', 'terminal_letter.c']
sim_sources += ['damage.c', 'hardships.c', 'lodgers.c', 'returns.c']
sim_sources += ['cause.c', 'excuse.c', 'journal.c', 'order.c']
sim_sources += ['lists.c', 'lists_judge.c']
sim_sources += 'robot_report.c'
sim_sources += ['cluster.c', 'cluster_generate.c', 'cluster_time.c', 'cluster_watch.c']
# memory.c counts what they do.
sim_wrapped = []
foreach name : ['malloc', 'calloc', 'realloc', 'reallocarray', 'free', 'strdup', 'asprintf']
  sim_wrapped += '-Wl,--wrap=' + name
endforeach
sim_sources += 'in_doubt.c'
sim_wrapped += '-Wl,--wrap=mta_lookups_write,--wrap=mta_decision_revise,--wrap=mta_decision_free'
sim_wrapped += '-Wl,--wrap=mta_decision_confirm,--wrap=mta_decision_init,--wrap=mta_item_return'
sim_wrapped += '-Wl,--wrap=mta_item_reroute,--wrap=mta_item_decide'
sim_sources += ['list_circle.c', 'withheld_trace.c']
sim_wrapped += '-Wl,--wrap=mta_check_trace'
sim_sources += ['shown.c', 'shown_judge.c']
sim_wrapped += '-Wl,--wrap=store_scan_track_after'
sim_sources += 'chance.c'
sim_wrapped += '-Wl,--wrap=getrandom'
# gcc's own copying of a disk's blocks is much slower than the C library's.
sim_compiling = test_compiling + cc.get_supported_arguments('-mstringop-strategy=libcall')
x400sim = executable('x400sim', sim_sources, sim_network, c_args: sim_compiling,
  link_args: sim_wrapped + test_linking, dependencies: [dep_lib_agent, dep_lib_control, dep_lib_connector, dep_memory_store, dep_sqlite, dep_crypto])
# Of the first 2,000 seeds; tests/system/test_simulator.py runs the others.
seeds = get_option('b_sanitize') == 'none' ? ['--from', '1', '--runs', '20'] : ['--from', '21', '--runs', '150']
test('simulator', x400sim, args: seeds, priority: 1, suite: 'unit', timeout: 600)
test('simulator-cluster', x400sim, args: ['--cluster', '--runs', '15'], suite: 'unit', timeout: 600)
