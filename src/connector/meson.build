# The kinds of connector. Each is a folder whose meson.build adds its sources, and any further
# libraries that it needs. An incoming connection is offered to the kinds in this order.
connector_kinds = ['mailbox', 'user', 'x400']

subdir('common')
kind_sources = []
kind_dependencies = [dep_lib_connector_common]
kind_table = ''
foreach kind : connector_kinds
  subdir(kind)
  kind_table += 'KIND(@0@)'.format(kind)
endforeach
lib_connector = static_library('connector', 'kinds.c', kind_sources,
  c_args: '-DCONNECTOR_KINDS=' + kind_table, dependencies: kind_dependencies)
dep_lib_connector = declare_dependency(link_with: lib_connector, dependencies: kind_dependencies)
