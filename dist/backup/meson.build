backup_modules = ['archive.bash', 'channels.bash', 'checks.bash', 'clients.bash', 'common.bash',
  'copy.bash', 'drop.bash', 'files.bash', 'mailbox.bash', 'pacemaker.bash', 'postgresql.bash',
  'privileges.bash', 'restore.bash', 'save.bash', 'services.bash', 'site.bash', 'sqlite.bash', 'states.bash',
  'verify.bash']
install_data(backup_modules, install_dir: datadir / 'x400d/backup', install_mode: 'rw-r--r--')

values = configuration_data({'modules': ' '.join(backup_modules), 'moduledir': datadir / 'x400d/backup'})
values.merge_from(paths)
configure_file(input: 'x400-backup.in', output: 'x400-backup', configuration: values,
  install: true, install_mode: 'rwxr-xr-x', install_dir: paths.get('sbindir'))
