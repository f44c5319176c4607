lib_ms = static_library('ms',
  ['attribute.c', 'body_values.c', 'entry.c', 'envelope_values.c', 'error_types.c',
   'heading_values.c', 'matching.c', 'operations.c', 'query.c', 'refusal.c', 'registration.c',
   'request.c', 'restrictions.c', 'tally.c', 'types.c', 'values.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_p3, dep_lib_rose])
dep_lib_ms = declare_dependency(link_with: lib_ms, include_directories: src_inc,
  dependencies: [dep_lib_p3, dep_lib_rose])
