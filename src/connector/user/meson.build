kind_dependencies += [dep_lib_password, dep_lib_p3, dep_lib_ms]
kind_sources += files(
  'connection.c', 'ports.c', 'timeouts.c', 'user.c', 'view.c',
  'bind/bind.c', 'bind/guesses.c', 'bind/pdus.c', 'bind/refusal.c',
  'frame/association.c', 'frame/hasher.c', 'frame/mailbox.c', 'frame/password_change.c',
)
