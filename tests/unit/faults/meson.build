fault_args = []
foreach name : ['malloc', 'calloc', 'realloc', 'arena_alloc', 'arena_array', 'arena_dup', 'arena_str']
  fault_args += '-Wl,--wrap=' + name
endforeach
test('apdu-faults', executable('test_apdu_faults', ['test_apdu_faults.c', 'faults.c'],
    c_args: [corpus_dir], link_args: fault_args, dependencies: [dep_lib_p1, dep_cmocka]),
  suite: 'faults', timeout: 120)
test('stack-faults', executable('test_stack_faults', ['test_stack_faults.c', 'faults.c'],
    link_args: fault_args, dependencies: [dep_lib_stack, dep_cmocka]),
  suite: 'faults', timeout: 120)
test('ipm-faults', executable('test_ipm_faults', ['test_ipm_faults.c', 'faults.c'],
    link_args: fault_args, dependencies: [dep_lib_ipm, dep_cmocka]), suite: 'faults')
test('layer-faults', executable('test_layer_faults', ['test_layer_faults.c', 'faults.c'],
    link_args: fault_args, dependencies: [dep_lib_session, dep_lib_mts, dep_cmocka]), suite: 'faults')
test('mta-faults', executable('test_mta_faults', ['test_mta_faults.c', 'faults.c'],
    link_args: fault_args, dependencies: dep_mta_test),
  suite: 'faults', timeout: 120)
