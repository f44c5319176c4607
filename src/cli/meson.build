cli_needs = [dep_lib_file, dep_lib_ua, dep_lib_conf, dep_lib_filter, dep_lib_clock, dep_lib_terminal,
  dep_jansson]
lib_cli = static_library('cli',
  ['mail/draft.c', 'mail/entry.c', 'mail/sending.c',
   'mail/amc_files.c',
   'options/args.c', 'options/guess.c', 'options/help.c', 'options/question.c', 'options/values.c',
   'output/answer.c', 'output/captions.c', 'output/csv.c',
   'output/full_screen.c', 'output/out.c', 'output/prompt.c', 'output/reader.c',
   'output/table.c', 'output/times.c'],
  include_directories: src_inc,
  c_args: [seldom_run],
  dependencies: cli_needs)
dep_lib_cli = declare_dependency(link_with: lib_cli, include_directories: src_inc,
  dependencies: cli_needs)
