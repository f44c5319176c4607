console_args = ['-DDEFAULT_CONFIG="@0@"'.format(get_option('prefix') / get_option('sysconfdir') / 'x400d/admin.yaml'),
  '-DDEFAULT_PAGE="@0@"'.format(get_option('prefix') / get_option('datadir') / 'x400d/page')]
console_deps = [dep_lib_api, dep_lib_daemon, dep_lib_tls, dep_lib_file, dep_lib_ua, dep_lib_ldap,
  dep_lib_password, dep_lib_api_client, dep_gnutls, dep_microhttpd, dep_threads]
# Apart from main(), so that it can be tested.
lib_console = static_library('console',
  ['account_commands.c', 'handlers.c', 'setup.c',
   'accounts/accounts.c', 'accounts/secret.c', 'accounts/sessions.c', 'accounts/state_file.c',
   'applications/document.c',
   'applications/inbox.c', 'applications/routes.c', 'http/bearer.c', 'mail/draft.c',
   'mail/kept_sandboxes.c', 'upstream/mail_waiters.c',
   'auth/manage_account.c', 'auth/sign_in.c', 'auth/totp.c',
   'common/audit.c', 'common/common.c', 'common/http_syntax.c', 'common/limiter.c',
   'http/connection_limits.c', 'http/identity.c', 'http/request.c', 'http/server.c',
   'http/static_files.c', 'http/validate.c',
   'https/credentials.c', 'https/self_signed.c', 'https/trial_handshake.c',
   'mail/archive_export.c',
   'mail/compose.c', 'mail/decode.c', 'mail/sandbox_job.c', 'mail/sandbox_worker.c',
   'proxy/live_stream.c', 'proxy/proxy.c',
   'upstream/account_sync.c', 'upstream/call.c', 'upstream/event_follower.c',
   'upstream/live_feed.c', 'upstream/peer_monitor.c', 'upstream/status_poller.c'],
  c_args: [console_args, seldom_run], dependencies: console_deps)
dep_lib_console = declare_dependency(link_with: lib_console, dependencies: console_deps)
x400_admin = executable('x400-admin', 'main.c', c_args: console_args,
  dependencies: [dep_lib_console, dep_version],
  link_args: '-Wl,-z,now',  # or each sandbox would look up the functions that it calls
  install: true, install_dir: get_option('sbindir'))
