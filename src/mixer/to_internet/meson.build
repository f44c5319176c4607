mixer_sources += files()
