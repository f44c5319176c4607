lib_control = static_library('control',
  ['backup.c', 'change.c', 'control.c', 'envelope.c', 'list.c', 'load.c', 'mailbox.c', 'object.c', 'prefetch.c', 'queue.c', 'queue_list.c', 'queue_order.c', 'queue_search.c', 'status.c', 'submit.c', 'track.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_connector_mailbox, dep_lib_connector_x400, dep_lib_admin, dep_jansson])
dep_lib_control = declare_dependency(link_with: lib_control, include_directories: src_inc,
  dependencies: [dep_lib_connector_mailbox, dep_lib_connector_x400, dep_lib_admin, dep_jansson])
