client_needs = [dep_lib_agent, dep_lib_ua, dep_lib_conf, dep_lib_clock]
lib_agent_client = static_library('agent_client',
  ['account.c', 'describe.c', 'session.c', 'writing.c'],
  c_args: [seldom_run], dependencies: client_needs)
dep_lib_agent_client = declare_dependency(link_with: lib_agent_client, dependencies: client_needs)
