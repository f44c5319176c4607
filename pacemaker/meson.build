# The agent stands where Pacemaker looks for agents, whatever the prefix.
install_data('ocf/x400d', install_dir: get_option('ocfdir') / 'x400d', install_mode: 'rwxr-xr-x')
install_man('ocf/ocf_x400d_x400d.7')
