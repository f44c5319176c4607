lib_conf = static_library('conf',
  ['accounts.c',
   'addresses.c', 'apply.c', 'builder.c', 'changes.c', 'check.c', 'diff.c', 'diff_text.c', 'directory.c',
   'gateway.c', 'gateway_explain.c', 'memberships.c', 'parties.c', 'parties_check.c', 'party_value.c',
   'dn.c', 'document.c', 'error.c', 'get.c', 'node.c', 'object.c', 'schema.c', 'schema_names.c', 'sorted.c', 'suggest.c',
   'history.c', 'search.c', 'value.c', 'values.c', 'week.c', 'yaml_print.c', 'console.c',
   'keys.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_oraddr, dep_lib_route, dep_lib_mixer_address, dep_yaml, dep_jansson])
dep_lib_conf = declare_dependency(link_with: lib_conf, include_directories: src_inc,
  dependencies: [dep_lib_oraddr, dep_lib_route, dep_lib_mixer_address, dep_yaml, dep_jansson])
