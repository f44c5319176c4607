foreach name : ['charset', 'decoder', 'spelling', 'file']
  test('text-' + name,
    executable('test_text_' + name, 'test_' + name + '.c', dependencies: [dep_lib_text, dep_cmocka]),
    suite: 'unit')
endforeach
