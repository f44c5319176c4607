lib_rose = static_library('rose',
  ['bind.c', 'invocation.c', 'pdu.c', 'protocol.c', 'receive.c', 'rose.c', 'send.c', 'state.c',
   'timer.c'],
  dependencies: dep_lib_carrier)
dep_lib_rose = declare_dependency(link_with: lib_rose, dependencies: dep_lib_carrier)
