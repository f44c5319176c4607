lib_mta = static_library('mta',
  ['content_p2.c', 'dead_letter.c', 'claim.c', 'decide.c', 'digest.c', 'item_delete.c', 'inbound.c',
   'mta.c', 'dedup.c', 'derive.c',
   'conclude.c', 'expand.c', 'list_report.c', 'lists.c',
   'reroute.c', 'outbound.c', 'prefetch.c', 'item_record.c', 'peer.c', 'quarantine.c', 'queue.c',
   'restrict.c',
   'archive.c', 'mail.c', 'receipt.c', 'sweep.c',
   'queues.c', 'ready.c', 'loop_cache.c', 'report.c', 'resend.c', 'loops.c', 'routes.c', 'walk.c', 'settings.c',
   'kept.c', 'replay.c', 'resume.c',
   'operator.c', 'foresee.c', 'housekeeping.c', 'track.c', 'work.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_log, dep_lib_p1, dep_lib_ipm, dep_lib_store, dep_lib_route, dep_lib_conf, dep_lib_io, dep_jansson, dep_crypto])
dep_lib_mta = declare_dependency(link_with: lib_mta, include_directories: src_inc,
  dependencies: [dep_lib_log, dep_lib_p1, dep_lib_ipm, dep_lib_store, dep_lib_route, dep_lib_conf, dep_lib_io, dep_jansson, dep_crypto])
