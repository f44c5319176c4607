# client.c loads libcurl when it is needed, so only its headers are used here.
client_deps = [dep_lib_base, dep_lib_clock, dep_lib_net, dep_jansson]
dep_lib_api_client = declare_dependency(dependencies: client_deps,
  link_with: static_library('api_client', 'client.c', c_args: seldom_run,
    dependencies: [client_deps, dep_curl.partial_dependency(compile_args: true, includes: true)]))
