# What an installed x400d needs beside its programs.
prefix = get_option('prefix')
paths = configuration_data({
  'sbindir': prefix / get_option('sbindir'),
  'sysconfdir': prefix / get_option('sysconfdir'),
})
foreach unit : ['x400d.service', 'x400-admin.service', 'x400drop.service', 'x400gw.service']
  configure_file(input: unit + '.in', output: unit, configuration: paths,
    install: true, install_dir: prefix / 'lib/systemd/system')
endforeach
# The first AFTN circuit has a plain unit, and each further one an instance.
foreach unit, suffix : {'x400aftn.service': '', 'x400aftn@.service': '-%i'}
  values = configuration_data({'suffix': suffix})
  values.merge_from(paths)
  configure_file(input: 'x400aftn.service.in', output: unit, configuration: values,
    install: true, install_dir: prefix / 'lib/systemd/system')
endforeach
install_data('x400d.sysusers', rename: 'x400d.conf', install_dir: prefix / 'lib/sysusers.d')
install_data('x400d.tmpfiles', rename: 'x400d.conf', install_dir: prefix / 'lib/tmpfiles.d')
install_data('x400d.logrotate', rename: 'x400d',
  install_dir: get_option('sysconfdir') / 'logrotate.d', install_mode: 'rw-r--r--')
install_data('../examples/node.yaml', '../examples/site.yaml', '../examples/cluster-site.yaml',
  '../examples/admin.yaml',
  '../examples/active-site.yaml', '../examples/keepalived.conf',
  install_dir: prefix / get_option('datadir') / 'doc/x400d/examples')
install_data('../examples/demo/run', '../examples/demo/web', '../examples/demo/mail',
  '../examples/demo/postfix', '../examples/demo/cluster', '../examples/demo/access',
  '../examples/demo/aftn',
  install_mode: 'rwxr-xr-x',
  install_dir: prefix / get_option('datadir') / 'x400d/demo')
install_data('../examples/demo/london.yaml', '../examples/demo/paris.yaml',
  '../examples/demo/berne.yaml', '../examples/demo/common.sh', '../examples/demo/internet.yaml',
  '../examples/demo/letter.eml', '../examples/demo/receipt.eml',
  install_dir: prefix / get_option('datadir') / 'x400d/demo')
install_data('x400d.rules.yml', install_dir: prefix / get_option('datadir') / 'x400d/prometheus')
install_data('x400gw-postfix', install_mode: 'rwxr-xr-x', install_dir: paths.get('sbindir'))
install_data('x400ctl.bash', rename: 'x400ctl',
  install_dir: prefix / get_option('datadir') / 'bash-completion/completions')
