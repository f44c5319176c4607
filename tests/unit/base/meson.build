foreach name : ['clock_guard', 'memory', 'octets', 'quantity', 'sorted', 'throttle', 'working_days']
  test('base-' + name.replace('_', '-'), executable('test_base_' + name, 'test_' + name + '.c',
      dependencies: [dep_lib_base, dep_cmocka]), suite: 'unit')
endforeach
test('base-loops', executable('test_base_loops', 'test_loops.c',
    dependencies: [dep_lib_base, dep_jansson, dep_cmocka]), suite: 'unit')
