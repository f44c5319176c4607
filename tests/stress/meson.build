# Under the sanitizers, in make test-all. The programs are found in the build directory.
test('requests-at-once', find_program('requests-at-once'), args: [meson.project_build_root(), '15'],
  depends: [x400d, x400ctl], suite: ['stress', 'threads'], timeout: 240)
