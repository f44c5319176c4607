# SPDX-License-Identifier: Apache-2.0
"""The entry point and the environment of the image, in namespaces that have only a loopback interface and a
read-only /tmp and /var/tmp. tests/container/prove tests the image itself."""
import pathlib
import re
import subprocess

import pytest

from harness.backup import PATH
from harness.mta import BUILD, HANGS

ROOT = pathlib.Path(__file__).parents[2]
CONTAINER = """
ip link set lo up
mount -t tmpfs none /var/lib
{ grep -v ^x400d: /etc/passwd; echo x400d:x:10102:10102::/var/lib/x400d:/bin/false; } >/var/lib/passwd
mount --bind /var/lib/passwd /etc/passwd
mkdir /var/lib/x400d
mount --bind "$VOLUME" /var/lib/x400d
for directory in /tmp /var/tmp; do
    mount --rbind $directory $directory
    mount -o remount,bind,ro $directory
done
cd /proc
start() {
    sh "$ENTRYPOINT" mta >&2 &
    until x400ctl node ready >/dev/null 2>&1; do kill -0 $!; sleep 0.1; done
}
"""


def service_variables(name):
    """What Kubernetes sets for a Service with one port."""
    prefix, url = name.upper().replace('-', '_'), 'tcp://10.96.0.7:102'
    values = {'SERVICE_HOST': '10.96.0.7', 'SERVICE_PORT': '102', 'SERVICE_PORT_P1': '102', 'PORT': url,
              'PORT_102_TCP': url, 'PORT_102_TCP_PROTO': 'tcp', 'PORT_102_TCP_PORT': '102',
              'PORT_102_TCP_ADDR': '10.96.0.7'}
    return {f'{prefix}_{key}': value for key, value in values.items()}


def in_container(volume, script, variables=(), data=b''):
    volume.mkdir(exist_ok=True)
    environment = {**dict(re.findall(r'^ENV (\w+)=(.*)', (ROOT / 'Containerfile').read_text(), re.M)),
                   'PATH': f'{BUILD}/dist:{PATH}', 'VOLUME': volume, 'X400_HOST': '127.0.0.1',
                   'ENTRYPOINT': ROOT / 'dist/container/entrypoint',
                   'X400_DOMAIN': 'O=London; P=ACME; A= ; C=GB', **dict(variables)}
    unshare = 'unshare', '--mount', '--net', '--pid', '--kill-child', '--mount-proc'
    done = subprocess.run([*unshare, 'sh', '-ec', CONTAINER + script], env=environment, input=data,
                          stdout=subprocess.PIPE, timeout=HANGS, check=True)
    return done.stdout


@pytest.mark.needs('namespaces')
@pytest.mark.parametrize('own, port, name', [
    ({'X400_MTA_NAME': '/web/x400-mta'}, 10102, 'LONDON'),
    ({'X400_PORT': '10202', 'X400_MTA_NAME': 'HUB'}, 10202, 'HUB')], ids=['defaults', 'own-variables'])
def test_the_variables_of_services_are_not_taken_for_ours(tmp_path, own, port, name):
    variables = {}
    for service in 'x400', 'x400d', 'x400-mta', 'x400-admin', 'x400-host', 'x400ua', 'mta':
        variables |= service_variables(service)
    status = in_container(tmp_path / 'volume', 'start; x400ctl --json status', variables | own).decode()
    assert f':{port}"' in status and re.search(f'"mta-name": *"{name}"', status)


@pytest.mark.needs('namespaces')
def test_the_guides_backup_and_restore_need_only_the_volume(tmp_path):
    guide = (ROOT / 'docs/guide/container.md').read_text()
    save, restore = re.findall(r'(x400-backup .* -) [<>]site\.tar', guide)
    archive = in_container(tmp_path / 'old', f"start; x400ctl add mailbox 'Ann Smith' >&2; {save}")
    listed = in_container(tmp_path / 'new', f'{restore} >&2; start; x400ctl export', data=archive)
    assert b'Ann Smith' in listed
    assert not list(tmp_path.glob('*/.x400-backup.*'))
