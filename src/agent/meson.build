lib_agent = static_library('agent',
  ['answers.c', 'association.c', 'failure_text.c', 'requests.c', 'result_reader.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_ms, dep_lib_link])
dep_lib_agent = declare_dependency(link_with: lib_agent, include_directories: src_inc,
  dependencies: [dep_lib_ms, dep_lib_link])

client_needs = [dep_lib_agent, dep_lib_ua, dep_lib_conf, dep_lib_clock]
lib_agent_client = static_library('agent_client',
  ['client/account.c', 'client/describe.c', 'client/session.c', 'client/writing.c'],
  c_args: [seldom_run], dependencies: client_needs)
dep_lib_agent_client = declare_dependency(link_with: lib_agent_client, dependencies: client_needs)
