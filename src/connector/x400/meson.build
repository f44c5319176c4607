lib_connector_x400 = static_library('connector_x400',
  ['assoc.c', 'bind.c', 'calls.c', 'dispatch.c', 'backoff.c', 'failure.c', 'guard.c', 'hosts.c', 'identify.c', 'listen.c', 'names.c', 'next_hop.c', 'timeouts.c', 'ping.c', 'profile.c', 'receive_limit.c', 'schedule.c', 'transfer.c',
   'bookmarks.c', 'breaks.c', 'recover.c', 'resume_in.c', 'resume_out.c',
   'open.c', 'postpone.c', 'replay.c', 'review.c', 'secure.c', 'strong.c', 'trust.c', 'trust_source.c',
   'blocks.c', 'revocation_notes.c', 'overtaking.c',
   'node.c', 'slots.c', 'sources.c',
   'collect.c', 'pause.c', 'turn.c', 'view.c', 'x400.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mta, dep_lib_link, dep_jansson])
dep_lib_connector_x400 = declare_dependency(link_with: lib_connector_x400, include_directories: src_inc,
  dependencies: [dep_lib_mta, dep_lib_link, dep_jansson])
