carrier_deps = [dep_lib_session, dep_lib_acse]
lib_carrier = static_library('carrier', ['carrier.c', 'remark.c', 'terms.c'], dependencies: carrier_deps)
dep_lib_carrier = declare_dependency(link_with: lib_carrier, dependencies: carrier_deps)
