lib_connector_common = static_library('connector_common',
  ['address_list.c', 'calls.c', 'connectors.c', 'guard.c', 'guard_blocks.c', 'host_lookup.c', 'listen.c',
   'operations.c', 'other_nodes.c', 'pause.c', 'revocation_notes.c', 'schedule.c', 'stack.c',
   'traces.c', 'trust.c', 'trust_source.c', 'virtual_addresses.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mta, dep_lib_link, dep_lib_trace, dep_jansson])
dep_lib_connector_common = declare_dependency(link_with: lib_connector_common,
  include_directories: src_inc, dependencies: [dep_lib_mta, dep_lib_link, dep_lib_trace, dep_jansson])
