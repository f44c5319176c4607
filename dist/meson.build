# What an installed x400d needs beside its programs.
prefix = get_option('prefix')
datadir = prefix / get_option('datadir')
paths = configuration_data({
  'bindir': prefix / get_option('bindir'),
  'datadir': datadir,
  'sbindir': prefix / get_option('sbindir'),
  'sysconfdir': prefix / get_option('sysconfdir'),
})
units = ['x400d.service', 'x400-admin.service', 'x400drop.service', 'x400drop-remote.service',
  'x400-backup.service', 'x400-backup-copy.service']
instance_programs = []
demos = ['run', 'web', 'access']
demo_files = ['common.sh', 'london.yaml', 'paris.yaml', 'berne.yaml']

if dep_ldap.found()
  units += 'x400-sync.service'
  install_data('x400-sync.timer', install_dir: prefix / 'lib/systemd/system')
endif
if with_postgresql
  demos += 'cluster'
endif
if with_mail_gateway
  units += 'x400gw.service'
  demos += ['mail', 'postfix']
  demo_files += ['internet.yaml', 'letter.eml', 'receipt.eml']
  install_data('x400gw-postfix', install_mode: 'rwxr-xr-x', install_dir: paths.get('sbindir'))
endif
if with_aftn_gateway
  demos += 'aftn'
  instance_programs += 'x400aftn'
endif
if with_swim_gateway
  instance_programs += 'x400swim'
endif

# The first gateway of a kind has a plain unit, and each further gateway is an instance.
foreach program : instance_programs
  foreach unit, suffix : {'.service': '', '@.service': '-%i'}
    values = configuration_data({'suffix': suffix})
    values.merge_from(paths)
    configure_file(input: program + '.service.in', output: program + unit, configuration: values,
      install: true, install_dir: prefix / 'lib/systemd/system')
  endforeach
endforeach
foreach unit : units
  configure_file(input: unit + '.in', output: unit, configuration: paths,
    install: true, install_dir: prefix / 'lib/systemd/system')
endforeach
subdir('backup')
# This second x400-backup loads its modules from the source tree, so it runs without being installed.
values = configuration_data({'modules': ' '.join(backup_modules),
  'moduledir': meson.current_source_dir() / 'backup'})
values.merge_from(paths)
configure_file(input: 'backup/x400-backup.in', output: 'x400-backup', configuration: values)
install_data('x400-backup.timer', 'x400-backup-copy.timer', install_dir: prefix / 'lib/systemd/system')
foreach name : demos + demo_files
  install_data('../examples/demo' / name, install_dir: datadir / 'x400d/demo',
    install_mode: name in demos ? 'rwxr-xr-x' : 'rw-r--r--')
endforeach
install_data('x400d.sysusers', rename: 'x400d.conf', install_dir: prefix / 'lib/sysusers.d')
install_data('x400d.tmpfiles', rename: 'x400d.conf', install_dir: prefix / 'lib/tmpfiles.d')
install_data('x400d.logrotate', rename: 'x400d',
  install_dir: get_option('sysconfdir') / 'logrotate.d', install_mode: 'rw-r--r--')
install_data('../examples/node.yaml', '../examples/site.yaml', '../examples/cluster-site.yaml',
  '../examples/admin.yaml',
  '../examples/active-site.yaml', '../examples/keepalived.conf',
  install_dir: datadir / 'doc/x400d/examples')
install_data('../NEWS.md', '../SECURITY.md', install_dir: datadir / 'doc/x400d')
install_data('x400d.rules.yml', 'x400d.grafana.json', install_dir: datadir / 'x400d/prometheus')

install_data('x400ctl.bash', rename: 'x400ctl', install_dir: datadir / 'bash-completion/completions')
configure_file(input: 'x400ctl.zsh.in', output: '_x400ctl', configuration: paths,
  install: true, install_dir: datadir / 'zsh/site-functions')
configure_file(input: 'x400ctl.fish.in', output: 'x400ctl.fish', configuration: paths,
  install: true, install_dir: datadir / 'fish/vendor_completions.d')
