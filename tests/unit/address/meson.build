test('mixer-address',
  executable('test_mixer_address', 'test_address.c',
    dependencies: [dep_lib_mixer_address, dep_cmocka],
    link_args: ['-Wl,--wrap=arena_alloc', '-Wl,--wrap=arena_array']),
  workdir: meson.project_source_root() / 'tests/vectors/mixer',
  suite: 'unit')
test('mixer-configured',
  executable('test_mixer_configured', 'test_configured.c',
    dependencies: [dep_lib_mixer_configured, dep_cmocka]),
  suite: 'unit')
test('amhs-address',
  executable('test_amhs_address', 'test_amhs.c', dependencies: [dep_lib_amhs_address, dep_cmocka]),
  suite: 'unit')
