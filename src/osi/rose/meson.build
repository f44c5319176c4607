rose_deps = [dep_lib_session, dep_lib_presentation, dep_lib_acse]
lib_rose = static_library('rose', ['protocol.c'], dependencies: rose_deps)
dep_lib_rose = declare_dependency(link_with: lib_rose, dependencies: rose_deps)
