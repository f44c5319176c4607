# Each folder owns its meson.build. A test is test('name', executable(...), suite: 'unit').
# All programs refuse to encode a value outside its constraints. A test's timeout is what a quick and quiet
# machine needs at most.
add_test_setup('strict', is_default: true, timeout_multiplier: 6, env: {
  'X400_STRICT_BER': '1',
  'X400_STRICT_READS': '1',
  'X400_IGNORE_DISK_SIZE': '1',
  'ASAN_OPTIONS': 'detect_stack_use_after_return=1:quarantine_size_mb=64:malloc_context_size=6:'
                  + 'allocator_release_to_os_interval_ms=-1',
  'UBSAN_OPTIONS': 'halt_on_error=1:abort_on_error=1:print_stacktrace=1',
  'TSAN_OPTIONS': 'halt_on_error=1:second_deadlock_stack=1:suppressions='
                  + meson.current_source_dir() / 'tsan-suppressions'})

# Some 200 test programs run for moments each, so their time goes into compiling and linking them.
# mold would be faster still, but version 1.10 hangs or writes a broken program for some code sizes.
test_linking = cc.get_supported_link_arguments('-fuse-ld=gold')
# As a shared library, ASan spends a sixth of a test on looking for the variables of its own thread.
if get_option('b_sanitize') == 'address,undefined' and cc.get_id() == 'gcc'
  test_linking += ['-static-libasan', '-static-libubsan']
endif
# UBSan checks code where it is compiled, and would only test the tests. ASan must know their buffers too.
test_compiling = get_option('b_sanitize') == 'address,undefined' ? ['-fno-sanitize=undefined'] : []
# cmocka 2 deprecates assert_in_range() in favour of macros that cmocka 1 lacks.
dep_cmocka = declare_dependency(dependencies: dep_cmocka,
  compile_args: ['-O0', '-DCMOCKA_DISABLE_DEPRECATION_WARNINGS', test_compiling], link_args: test_linking)

subdir('memory_store')
subdir('sim')
subdir('unit')
subdir('scenario')
subdir('interop')
subdir('fuzz')
subdir('system')
subdir('cluster')
subdir('stress')
subdir('bench')
subdir('differential')

# All that has threads, with the tests of the suite "threads": what is built with ThreadSanitizer.
alias_target('threaded', x400d, x400ctl, x400gw, x400aftn, x400drop, x400_admin, module_postgresql, threaded_tests,
  get_variable('x400swim', []))
