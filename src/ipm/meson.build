lib_ipm = static_library('ipm',
  ['body_types.c', 'charset.c', 'charset_tables.c', 'compose.c', 'compose_part.c', 'composer.c',
   'delivery_types.c', 'dump.c', 'elements.c', 'file_types.c', 'heading_to_1984.c',
   'heading_types.c', 'information_types.c', 'names.c', 'parse.c', 'part.c', 'pieces.c',
   'filter.c', 'notify.c', 'salvage.c', 'show.c', 'to_1984.c',
   'convert.c', 'convert_file.c', 'convert_part.c', 'convert_text.c', 'convert_types.c', 'spelling.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mts])
dep_lib_ipm = declare_dependency(link_with: lib_ipm, include_directories: src_inc,
  dependencies: [dep_lib_mts])
