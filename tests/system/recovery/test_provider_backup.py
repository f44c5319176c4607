# SPDX-License-Identifier: Apache-2.0
"""x400-backup under systemd, on a machine that has drop folders over a provider's mailbox."""
import pytest

from harness import postfix, systemd
from harness.mta import BUILD

# No provider answers, so the order stays in "out".
SETUP = """
systemd-tmpfiles --create x400d.conf; ip link set lo up; systemctl daemon-reload
x400ctl init 'P=ACME; A= ; C=GB'
install -d -o x400drop -g x400drop $folders
echo secret | x400drop setup --server 127.0.0.1:3001 --folders $folders --mailbox 'S=a; O=o; A= ; C=GB' \\
    --partner 'p: S=b; O=o; A= ; C=GB' || test -e /etc/x400drop/drop.yaml
mkdir -p /etc/systemd/system/x400drop-remote.service.d
printf '[Service]\\nNice=7\\n' >/etc/systemd/system/x400drop-remote.service.d/override.conf
systemctl enable --now x400d x400drop-remote
echo order >$folders/p/out/order
x400-backup save /tmp/site.tar
"""


@pytest.mark.needs('systemd', 'namespaces')
@pytest.mark.parametrize('folders', ['/var/spool/x400drop', '/var/log/x400drop/elsewhere'])
def test_a_restore_restarts_the_unit_or_names_it(tmp_path, folders):
    def shell(script):
        done = machine.run('sh', '-ec', f'PATH=$PATH:/usr/local/sbin folders={folders}\n{script}')
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    postfix.run('meson', 'install', '-C', BUILD, '--no-rebuild', '--destdir', tmp_path / 'tree')
    with systemd.Machine(tmp_path / 'tree', tmp_path / 'log') as machine:
        shell(SETUP)
        assert shell('tar -tf /tmp/site.tar | grep drop') == 'x400drop-remote.tar\n'
        before = machine.property('x400drop-remote', 'MainPID')
        assert 'x400drop-remote: kept' in shell('x400-backup restore /tmp/site.tar')
        assert machine.property('x400drop-remote', 'MainPID') not in ('0', before)
        shell("""systemctl disable --now x400d x400drop-remote; rm -r /etc/x400drop $folders
                 rm /etc/systemd/system/x400drop-remote.service.d/override.conf; systemctl daemon-reload
                 x400-backup restore /tmp/site.tar | grep -o 'systemctl enable.*' | sh
                 systemctl is-enabled x400drop-remote; systemctl is-active x400drop-remote
                 test -e $folders/p/restored-out/order""")
        assert machine.property('x400drop-remote', 'Nice') == '7'
