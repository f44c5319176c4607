# One target for every fuzz_NAME.c here, with its seeds in corpus/NAME/ and what the fuzzer has found
# beyond them in found/NAME/. With -Dfuzz=true (clang) they are libFuzzer programs; otherwise tests
# that replay both.
# Mutators that know the structure, see mutate.h.
dep_mutate = declare_dependency(
  link_with: static_library('mutate',
    ['make.c', 'mutate_ber.c', 'mutate_script.c', 'mutate_tpkt.c', 'mutate_tsdu.c', 'open_types.c', 'tree.c'],
    dependencies: [dep_lib_session, dep_lib_ipm]),
  include_directories: include_directories('.'),
  dependencies: [dep_lib_session, dep_lib_ipm])

# A peer who knows the protocol and follows a script, see hostile.h.
dep_hostile = declare_dependency(
  link_with: static_library('hostile', 'hostile.c', dependencies: dep_pair),
  dependencies: dep_pair)

# Those who ask something of an MTA, without HTTP: the functions behind the API answer into values.
dep_operator = declare_dependency(
  link_whole: static_library('operator', ['../sim/reply.c'],
    include_directories: include_directories('../sim'), dependencies: [dep_lib_control]),
  dependencies: [dep_hostile, dep_lib_control])

lib_replay = static_library('replay', 'replay.c', 'octets.c', dependencies: dep_lib_base,
  c_args: ['-Wno-missing-prototypes'])

foreach line : run_command(find_program('list-targets'), check: true).stdout().strip().split('\n')
  words = line.split()
  deps = []
  foreach word : words
    deps += word.startswith('dep_') ? [get_variable(word)] : []
  endforeach
  if words.length() == 0
    continue
  endif
  name = words[0]
  if get_option('fuzz')
    executable('fuzz_' + name, 'fuzz_' + name + '.c', dependencies: deps,
      link_args: ['-fsanitize=fuzzer'])
  else
    test('fuzz-' + name, executable('replay_' + name, 'fuzz_' + name + '.c',
        link_whole: lib_replay, link_args: test_linking,
        dependencies: deps, c_args: ['-Wno-missing-prototypes', test_compiling]),
      args: [words[1], meson.current_source_dir() / 'corpus' / name,
        meson.current_source_dir() / 'found' / name],
      suite: 'fuzz', timeout: 300)
  endif
endforeach
if not get_option('fuzz')
  test('mutate', executable('test_mutate', ['test_mutate.c', 'octets.c'],
      dependencies: [dep_mutate, dep_cmocka]),
    args: [meson.current_source_dir() / 'corpus'], suite: 'fuzz', timeout: 120)
endif
