project('x400d', 'c',
  version: '0.3.0',
  license: 'Apache-2.0',
  meson_version: '>= 1.0',
  default_options: ['c_std=gnu17', 'warning_level=3', 'werror=true', 'buildtype=debugoptimized',
                    'b_ndebug=false', 'sysconfdir=/etc'])

cc = meson.get_compiler('c')
add_project_arguments(cc.get_supported_arguments(
    '-Wconversion', '-Wshadow', '-Wformat=2', '-Wstrict-prototypes', '-Wmissing-prototypes',
    '-Wold-style-definition', '-Wpointer-arith', '-Wcast-qual', '-Wcast-align', '-Wvla', '-Wundef',
    '-Wwrite-strings', '-Wimplicit-fallthrough', '-Wnull-dereference', '-Wlogical-op',
    '-Wno-missing-field-initializers', '-fstack-protector-strong', '-fno-strict-aliasing',
    '-fno-semantic-interposition'),
  '-D_GNU_SOURCE', language: 'c')

# A sanitizer's report needs line numbers only, and its first finding ends the program.
if get_option('b_sanitize') != 'none'
  add_project_arguments('-g1', '-fno-sanitize-recover=all', language: 'c')
endif
# For the layers in which all tests spend their time: under ASan each call costs a frame on its heap.
inlining = get_option('b_sanitize') == 'address,undefined' ? ['-O2'] : []
# For the programs and the API, whose code takes longer to optimise with the checks than its tests run.
seldom_run = get_option('b_sanitize') == 'address,undefined' ? ['-O0'] : []
# The ThreadSanitizer of gcc 12 does not know this call, and would take what it guards for unguarded.
if get_option('b_sanitize') == 'thread'
  add_project_arguments('-Dpthread_mutex_clocklock(mutex,clock,until)=pthread_mutex_lock(mutex)', language: 'c')
endif
# Counting atomically, as gcc does with threads, takes longer than the tests themselves; only whether a line
# has run is of interest. Nor are the lines of the tests.
if get_option('b_coverage')
  add_project_arguments(cc.get_supported_arguments('-fprofile-update=single', '-fprofile-exclude-files=tests/'),
    language: 'c')
endif
if get_option('fuzz')
  add_project_arguments('-fsanitize=fuzzer-no-link', language: 'c')
endif

src_inc = include_directories('src')
dep_threads = dependency('threads')
dep_uv = dependency('libuv')
dep_sqlite = dependency('sqlite3')
dep_pq = dependency('libpq', version: '>= 15')
dep_yaml = dependency('yaml-0.1')
dep_jansson = dependency('jansson')
dep_microhttpd = dependency('libmicrohttpd')
dep_curl = dependency('libcurl')
dep_crypto = dependency('libcrypto')
dep_ssl = dependency('libssl', version: '>= 3.0')
dep_gnutls = dependency('gnutls')
dep_crypt = dependency('libcrypt')
dep_gmime = dependency('gmime-3.0', include_type: 'system')
dep_unistring = cc.find_library('unistring', has_headers: ['uninorm.h'])
dep_seccomp = dependency('libseccomp', required: get_option('seccomp'))
dep_systemd = dependency('libsystemd', required: get_option('systemd'))
dep_cmocka = dependency('cmocka', required: get_option('tests'))

subdir('src')
subdir('tools')
subdir('dist')
subdir('man')
subdir('pacemaker')
subdir('web')
if dep_cmocka.found()
  subdir('tests')
endif
