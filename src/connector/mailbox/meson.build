lib_connector_mailbox = static_library('connector_mailbox',
  ['acceptance.c', 'mailbox.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mta, dep_jansson])
dep_lib_connector_mailbox = declare_dependency(link_with: lib_connector_mailbox, include_directories: src_inc,
  dependencies: [dep_lib_mta, dep_jansson])
