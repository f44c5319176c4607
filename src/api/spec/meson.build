api_types = files(
  'types/accounts.d.ts', 'types/aftn_addresses.d.ts', 'types/attention.d.ts', 'types/certificates.d.ts',
  'types/common.d.ts', 'types/connectors.d.ts', 'types/directory.d.ts', 'types/events.d.ts',
  'types/gateways.d.ts', 'types/headers.d.ts', 'types/impact.d.ts', 'types/mail.d.ts', 'types/people.d.ts',
  'types/position.d.ts', 'types/queue.d.ts', 'types/routing.d.ts', 'types/statistics.d.ts',
  'types/restore.d.ts', 'types/submission.d.ts',
  'types/status.d.ts', 'types/traces.d.ts', 'types/applications.d.ts', 'types/tokens.d.ts',
  'types/delivery_status.d.ts')
api_schemas = custom_target('api_schemas', input: api_types, output: 'schemas.c', capture: true,
  command: [find_program(meson.project_source_root() / 'tools/api-schemas'), '@INPUT@'])

lib_api = static_library('api',
  ['body.c', 'openapi.c', 'path.c', 'rights.c', 'routes.c', 'side_programs.c', 'target.c', api_schemas],
  c_args: seldom_run,
  include_directories: src_inc, dependencies: [dep_lib_base, dep_jansson])
dep_lib_api = declare_dependency(link_with: lib_api, include_directories: src_inc,
  dependencies: [dep_lib_base, dep_jansson])
