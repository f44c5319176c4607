lib_ipm = static_library('ipm',
  ['body_types.c', 'compose.c', 'compose_part.c', 'compose_text.c',
   'composer.c', 'convert.c', 'convert_file.c', 'convert_interchange.c', 'convert_text.c',
   'convert_types.c', 'delivery_types.c', 'doubts.c', 'dump.c', 'elements.c', 'extensions.c',
   'excerpt.c', 'extract.c', 'fax.c', 'file_types.c', 'filter.c', 'first_edition.c', 'interchange.c',
   'heading_to_1984.c', 'heading_types.c', 'information_types.c', 'locate.c', 'mail.c', 'names.c',
   'nest.c', 'notify.c', 'open.c', 'open_part.c', 'open_text.c', 'part.c', 'pieces.c', 'salvage.c',
   'show.c', 'to_1984.c'],
  include_directories: src_inc,
  dependencies: [dep_lib_mts])
dep_lib_ipm = declare_dependency(link_with: lib_ipm, include_directories: src_inc,
  dependencies: [dep_lib_mts])
