project('x400d', 'c',
  version: '0.10.0~dev',
  license: 'Apache-2.0',
  meson_version: '>= 0.61',
  default_options: ['warning_level=3', 'buildtype=debugoptimized', 'b_ndebug=false', 'sysconfdir=/etc'])

cc = meson.get_compiler('c')
assert(cc.version().version_compare(cc.get_id() == 'clang' ? '>= 22' : '>= 16'),
  'x400d needs GCC 16 or clang 22, but the C compiler is @0@ @1@. Put a newer one first in PATH, or set CC'.format(
    cc.get_id(), cc.version()))
# The option c_std accepts this value only from Meson 1.4 on.
add_project_arguments('-std=gnu23', language: 'c')
add_project_arguments('-std=gnu23', language: 'c', native: true)
add_project_arguments(cc.get_supported_arguments(
    '-Wconversion', '-Wshadow', '-Wformat=2', '-Wstrict-prototypes', '-Wmissing-prototypes',
    '-Wold-style-definition', '-Wpointer-arith', '-Wcast-qual', '-Wcast-align', '-Wvla', '-Wundef',
    '-Wwrite-strings', '-Wimplicit-fallthrough', '-Wnull-dereference', '-Wlogical-op',
    '-Wno-missing-field-initializers', '-fstack-protector-strong', '-fno-strict-aliasing',
    '-fno-semantic-interposition', '-Wno-enum-float-conversion'), # Our constants are enums.
  '-D_GNU_SOURCE', language: 'c')

# A sanitizer's report needs line numbers only, and its first finding ends the program.
if get_option('b_sanitize') != 'none'
  add_project_arguments('-g1', '-fno-sanitize-recover=all', language: 'c')
endif
# For the layers in which all tests spend their time: under ASan each call costs a frame on its heap.
inlining = get_option('b_sanitize') == 'address,undefined' ? ['-O2'] : []
# For the programs and the API, whose code takes longer to optimise with the checks than its tests run.
seldom_run = get_option('b_sanitize') == 'address,undefined' ? ['-O0'] : []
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

# Each version is the first that has what is named beside it. docs/reference/building.md repeats them.
assert(cc.has_function('closefrom'), 'x400d needs glibc 2.34 or later')
dep_uv = dependency('libuv', version: '>= 1.32')                   # uv_tcp_close_reset()
dep_sqlite = dependency('sqlite3', version: '>= 3.34')             # trigrams of FTS5
dep_yaml = dependency('yaml-0.1')
dep_expat = dependency('expat')
dep_jansson = dependency('jansson', version: '>= 2.13')            # json_object_update_new()
dep_microhttpd = dependency('libmicrohttpd', version: '>= 0.9.71') # enum MHD_Result
dep_curl = dependency('libcurl', version: '>= 7.71')               # CURLOPT_SSLCERT_BLOB
dep_crypto = dependency('libcrypto', version: '>= 3.0')            # providers
dep_ssl = dependency('libssl', version: '>= 3.0')
dep_gnutls = dependency('gnutls', version: '>= 3.6.3')             # TLS 1.3
dep_crypt = dependency('libcrypt', version: '>= 4.3')              # yescrypt
dep_unistring = cc.find_library('unistring', has_headers: ['uninorm.h'])
dep_seccomp = dependency('libseccomp', version: '>= 2.4.2',        # the name clone3
  required: get_option('seccomp'))
dep_systemd = dependency('libsystemd', required: get_option('systemd'))
dep_pq = dependency('libpq', version: '>= 14',                     # pipeline mode
  required: get_option('postgresql'))
dep_ldap = dependency('ldap', version: '>= 2.5',                   # ldap_connect()
  required: get_option('ldap'))
dep_gmime = dependency('gmime-3.0', version: '>= 3.2.1',           # GMIME_CRIT_INVALID_HEADER_NAME
  include_type: 'system', required: get_option('mail-gateway'))
dep_proton = dependency('libqpid-proton', version: '>= 0.37',
  include_type: 'system', required: get_option('swim-gateway'))
dep_zlib = dependency('zlib', required: get_option('swim-gateway'))
if dep_microhttpd.version().version_compare('< 0.9.74') # It has older names for two statuses.
  add_project_arguments('-DMHD_HTTP_CONTENT_TOO_LARGE=413', '-DMHD_HTTP_UNPROCESSABLE_CONTENT=422', language: 'c')
endif

fs = import('fs')
with_postgresql = dep_pq.found()
with_mail_gateway = dep_gmime.found()
with_aftn_gateway = get_option('aftn-gateway').allowed()
with_swim_gateway = dep_proton.found() and dep_zlib.found()
with_page = find_program('esbuild', required: get_option('page').require(
  fs.is_dir('web/node_modules/preact') or fs.is_dir('web/vendor/preact'),
  error_message: 'its libraries are missing: run "npm ci" in web/')).found()
dep_cmocka = dependency('cmocka', required: get_option('tests').require(
  with_postgresql and with_mail_gateway and with_aftn_gateway and with_swim_gateway and dep_ldap.found(),
  error_message: 'the tests need the options postgresql, mail-gateway, aftn-gateway, swim-gateway and ldap'))

subdir('src')
subdir('tools')
subdir('dist')
subdir('man')
subdir('pacemaker')
subdir('web')
if dep_cmocka.found()
  subdir('tests')
endif

# For each option: what it builds, whether that is built, and what it needs.
foreach option, part : {
    'postgresql': ['store in PostgreSQL', with_postgresql, 'libpq 14'],
    'mail-gateway': ['gateway to Internet mail', with_mail_gateway, 'GMime 3.2.1'],
    'aftn-gateway': ['gateway to the AFTN', with_aftn_gateway, ''],
    'swim-gateway': ['gateway to SWIM', with_swim_gateway, 'Qpid Proton 0.37 and zlib'],
    'page': ['page of the web console', with_page, 'esbuild, and "npm ci" in web/'],
    'ldap': ['people and sign-in from LDAP', dep_ldap.found(), 'libldap 2.5'],
    'seccomp': ['filter of system calls', dep_seccomp.found(), 'libseccomp 2.4.2'],
    'systemd': ['journal and readiness, which the units await', dep_systemd.found(), 'libsystemd']}
  why = get_option(option).disabled() ? f'-D@option@=disabled' : 'needs ' + part[2]
  summary(part[0], part[1] ? 'built' : 'LEFT OUT: ' + why, section: 'Optional parts')
endforeach
