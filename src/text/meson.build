code_tables = custom_target('code_tables', output: 'code_tables.c', capture: true,
  command: executable('make_code_tables', 'make_code_tables.c', include_directories: src_inc, native: true))
lib_text = static_library('text',
  ['caseless.c', 'charset.c', 'decoder.c', 'detection.c', 'encoded_word.c', 'encodings.c',
   'graphic_sets.c', 'iso2022.c', 'look_alike.c',
   'punycode.c', 'schemes.c', 'spelling.c', 'substitutes.c',
   't61.c', 'text_file.c', 'transfer.c', 'utf8.c', code_tables],
  c_args: inlining,
  include_directories: src_inc,
  dependencies: [dep_lib_base, dep_unistring])
dep_lib_text = declare_dependency(link_with: lib_text, include_directories: src_inc,
  dependencies: [dep_lib_base])
