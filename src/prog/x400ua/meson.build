x400ua = executable('x400ua',
  ['account.c', 'acknowledge.c',
   'aftn_address.c', 'arrival.c', 'main.c', 'profile.c', 'receive.c',
   'retrieve.c', 'submit.c', 'unsaved.c'],
  include_directories: src_inc,
  c_args: [seldom_run],
  dependencies: [dep_lib_cli, dep_lib_agent_client, dep_version],
  install: true)
