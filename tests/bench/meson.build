# A program to be run by hand on a quiet machine; the others are started by ./run.
executable('bench_store', 'bench_store.c', dependencies: [dep_lib_postgresql], build_by_default: true)
# Preloaded by ./run steps.
shared_library('steps', 'steps.c', dependencies: meson.get_compiler('c').find_library('dl', required: false))
