# The agents are installed where Pacemaker looks for agents, whatever the prefix.
install_data('ocf/x400d', 'ocf/service', install_dir: get_option('ocfdir') / 'x400d',
  install_mode: 'rwxr-xr-x')
install_man('ocf/ocf_x400d_x400d.7')

# Not below share/doc, where packages compress files and minimal installations omit them.
cluster_dir = get_option('datadir') / 'x400d/pacemaker'
install_data('config/corosync.conf', 'config/fencing.crm', 'config/mta.crm', 'config/drop.crm',
  'config/console.crm', with_mail_gateway ? ['config/gateway.crm'] : [],
  with_aftn_gateway ? ['config/aftn.crm'] : [], with_swim_gateway ? ['config/swim.crm'] : [],
  install_dir: cluster_dir, install_mode: 'rw-r--r--')
install_data('lock-mount-point', install_dir: cluster_dir, install_mode: 'rwxr-xr-x')
