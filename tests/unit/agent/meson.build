test('agent', executable('test_agent', 'test_agent.c', sim_network,
    include_directories: include_directories('../../sim'), dependencies: [dep_lib_agent, dep_cmocka]),
  suite: 'unit')
