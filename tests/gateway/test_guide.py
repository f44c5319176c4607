# SPDX-License-Identifier: Apache-2.0
"""The commands of docs/guide/gateway.md as they stand, on a machine without a network that has systemd, the
installed programs, and Postfix with Debian's configuration. tools/prove-fresh gives it the files of a fresh
Debian with our packages instead."""
import os
import re

import pytest

from harness import postfix, systemd
from harness.mta import BUILD, wait_for

GUIDE = (postfix.ROOT / 'docs/guide/gateway.md').read_text()
FRESH = os.environ.get('X400D_FRESH')
CONFIGURE = """
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
cp /usr/share/postfix/master.cf.dist /etc/postfix/master.cf
postconf myhostname=mail.example.com alias_maps=
"""
BEFORE = f"""
systemd-tmpfiles --create x400d.conf
x400ctl init 'O=London; P=ACME; A= ; C=GB'
ip link set lo up
mount -t tmpfs tmpfs /var/mail
{'' if FRESH else CONFIGURE}
systemctl daemon-reload
systemctl start systemd-journald x400d postfix
x400ctl add mailbox 'Ann Smith'
"""


@pytest.mark.needs('postfix', 'systemd', 'namespaces')
def test_guide_can_be_followed(tmp_path):
    def shell(script):
        done = machine.run('sh', '-ec', script)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def mailbox():
        return machine.run('cat', '/var/mail/root').stdout

    tree = tmp_path / 'tree'
    tree.mkdir()
    if not FRESH:
        postfix.run('meson', 'install', '-C', BUILD, '--no-rebuild', '--destdir', tree)
    *steps, answer = re.findall(r'```sh\n(.*?)```', GUIDE, re.S)
    addresses = re.findall(r'^\| `(\S+@\S+)` \| `(.*?)` \|', GUIDE, re.M)
    assert steps and addresses
    with systemd.Machine(tree, tmp_path / 'log', FRESH or '/') as machine:
        try:
            for step in (BEFORE, *steps):
                print(shell(step))
            assert shell('stat -c %U:%G:%a /etc/x400d/gateway.yaml') == 'root:x400gw:640\n'
            wait_for(lambda: 'Action: delivered' in mailbox(), 'the notice of delivery')
            assert 'Hello' in shell(answer)
            wait_for(lambda: 'It works.' in mailbox(), 'the answer')
            for internet, x400 in addresses:
                assert x400 in shell(f"x400ctl gateway map '{internet}'")
                assert internet in shell(f"x400ctl gateway map '{x400}'")
            # As a stranger, about whom smtpd asks the confined gateway from within its chroot.
            shell('postconf mynetworks=; systemctl restart postfix')
            assert '550 5.1.1 ' in machine.run('/usr/sbin/smtp-source', '-f', 'carol@example.org',
                                               '-t', 'nobody@x400.example.com', '127.0.0.1').stderr
            shell('systemctl reload x400d x400gw; systemctl stop x400gw')
            assert machine.property('x400gw', 'Result') == 'success'
        finally:
            print(machine.run('journalctl', '--no-pager', '-n', '80').stdout)
