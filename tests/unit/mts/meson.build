corpus_dir = '-DCORPUS_DIR="@0@"'.format(meson.project_source_root() / 'tests/fuzz/corpus')
foreach name : ['common', 'trace', 'extension', 'envelope', 'report', 'submit', 'recipient_outcome',
                'message_summary']
  test('mts-' + name,
    executable('test_mts_' + name, 'test_' + name + '.c', c_args: [corpus_dir],
      dependencies: [dep_lib_mts, dep_cmocka]),
    suite: 'unit')
endforeach
foreach name : ['bind', 'split', 'relay', 'downgrade']
  test('p1-' + name,
    executable('test_p1_' + name, 'test_' + name + '.c', c_args: [corpus_dir],
      dependencies: [dep_lib_p1, dep_cmocka]),
    suite: 'unit')
endforeach
test('p3', executable('test_p3', 'test_p3.c', dependencies: [dep_lib_p3, dep_cmocka]), suite: 'unit')
