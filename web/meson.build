if with_page
  # Always run: it takes less than a second, and only esbuild knows which files it reads.
  custom_target('page', output: 'page', command: [find_program('../tools/build-page'), '@OUTPUT@'],
    build_always_stale: true, install: true, install_dir: get_option('datadir') / 'x400d')
endif

meson.add_dist_script(find_program('../tools/vendor'))
