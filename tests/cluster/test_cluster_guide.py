# SPDX-License-Identifier: Apache-2.0
"""The commands of docs/guide/cluster-*.md as they stand, on one machine without a network that is both db1
and ex1. It has systemd, the installed programs, and Debian's PostgreSQL and keepalived. tools/prove-fresh
gives it the files of a fresh Debian with our packages instead."""
import os
import pathlib
import re

import pytest

from harness import postgresql, systemd
from harness.mta import BUILD, wait_for

GUIDE = ''.join((pathlib.Path(__file__).parents[2] / 'docs/guide' / page).read_text()
                for page in ('cluster-active.md', 'cluster-maintenance.md'))
EXAMPLES = '/usr/share/doc/x400d/examples'
FRESH = os.environ.get('X400D_FRESH')
# What the reader types. The packages are there already.
READER = f"""
cd /tmp
apt() {{ :; }}
editor() {{
    ls "$1"
    case $1 in
    */pgpass) echo '*:*:x400d:x400d:{postgresql.PASSWORD}' >"$1" ;;
    */node.yaml) sed -i '/^node-name:/d; /^store:/d' "$1" && cat node-lines >>"$1" ;;
    esac
}}
"""
BEFORE = """
hostname ex1
echo '127.0.0.1 localhost ex1 db1 db2' >/etc/hosts
ip link add eth0 type veth peer name switch
for link in lo eth0 switch; do ip link set $link up; done
ip address add 192.0.2.1/24 dev eth0
[ -e /usr/bin/x400ctl ] || cp "$(command -v x400ctl)" /usr/bin
systemd-tmpfiles --create x400d.conf postgresql-common.conf
systemctl unmask postgresql keepalived
systemctl start systemd-journald postgresql
"""
SINGLE = f"""
systemctl stop x400d
runuser -u postgres -- psql -c 'DROP SCHEMA x400 CASCADE' x400d
install -g x400d -m 640 {EXAMPLES}/node.yaml /etc/x400d
systemctl start x400d
x400ctl set 'to Peer' remote-mta-password=moves-along
"""


def follow(machine, examples):
    def shell(script):
        done = machine.run('setsid', '-w', 'sh', '-ec', READER + script.replace(EXAMPLES, examples),
                           text_input=f'{postgresql.PASSWORD}\n' * 2)
        print(done.stdout + done.stderr)
        assert done.returncode == 0, script
        return done.stdout

    def wait_ready():
        wait_for(lambda: machine.run('x400ctl', 'node', 'ready').returncode == 0, 'it is ready', every=0.2)

    database, nodes, addresses, upgrade, backup, restore, move = re.findall(r'```sh\n(.*?)```', GUIDE, re.S)
    machine.write('/tmp/node-lines', re.search(r'```yaml\n(.*?)```', GUIDE, re.S)[1])
    for step in BEFORE, database + 'cp db-ca.pem /tmp', nodes, addresses:
        shell(step)
    wait_for(lambda: 'VRRP_Script(claim_1) succeeded' in shell('journalctl -u keepalived'), 'the check',
             every=0.5)
    wait_for(lambda: '192.0.2.13' in shell('ip -brief address'), 'the node has its addresses', every=0.5)

    shell('chown root /etc/x400d/pgpass')
    assert 'be owned by the user' in machine.run('x400d', '-c', '/etc/x400d/node.yaml', '-t').stderr
    shell('chown x400d /etc/x400d/pgpass; systemctl restart postgresql')
    shell('runuser -u postgres -- psql -c "UPDATE x400.nodes SET dead = 1" x400d')
    wait_for(lambda: machine.property('x400d', 'NRestarts') == '1', 'a fenced node starts again', every=0.5)
    wait_ready()
    shell(upgrade)

    saved = shell('x400ctl export')
    shell(backup)
    shell('systemctl start x400-backup')
    assert 'x400d: kept' in shell('rm /etc/x400d/pgpass; x400-backup restore /var/backups/x400d/site-*')
    wait_ready()
    assert shell("x400ctl set 'to Peer' open-interval=31 >&2; x400ctl export") != saved
    shell(restore)
    assert shell('x400ctl export') == saved

    shell(SINGLE)
    shell(move)
    assert 'postgresql://' in shell('x400ctl status') and 'moves-along' in shell('x400ctl export --secrets')
    said = machine.run('journalctl', '-u', 'x400d').stdout
    assert 'declared dead' in said and postgresql.PASSWORD not in said and 'refused system call' not in said


@pytest.mark.needs('full form', 'systemd', 'postgresql', 'namespaces')
def test_guide_can_be_followed(tmp_path):
    tree, examples = tmp_path / 'tree', EXAMPLES
    tree.mkdir()
    if not FRESH:
        postgresql.run('meson', 'install', '-C', BUILD, '--no-rebuild', '--destdir', tree)
        examples = f'/{next(tree.rglob("examples")).relative_to(tree)}'
    with systemd.Machine(tree, tmp_path / 'log', FRESH or '/') as machine:
        try:
            follow(machine, examples)
        finally:
            print(machine.run('journalctl', '--no-pager', '-n', '80').stdout)
