link_deps = [dep_lib_io, dep_lib_stack, dep_lib_rose, dep_lib_tls]
lib_link = static_library('link', ['driver.c', 'link.c'], dependencies: link_deps)
dep_lib_link = declare_dependency(link_with: lib_link, dependencies: link_deps)
