dep_lib_password = declare_dependency(include_directories: src_inc, dependencies: [dep_crypt, dep_crypto, dep_threads],
  link_with: static_library('password', 'guesses.c', 'password.c', 'token.c', include_directories: src_inc,
    dependencies: [dep_crypt, dep_crypto, dep_threads]))
