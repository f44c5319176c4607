# SPDX-License-Identifier: Apache-2.0
"""x400-backup brings the files that a gateway needs, and refuses a restore that would fail halfway."""
import json
import shutil

import pytest

from harness.backup import backup, path_with, repack


@pytest.fixture
def x(crossing, tmp_path):
    """A gateway whose node file refers to a file. Its host has been backed up, and the gateway is stopped."""
    x = crossing()
    x.gateway.stop()
    x.archive, x.node_file = tmp_path / 'site.tar', x.mta.directory / 'gateway.yaml'
    x.secret = tmp_path / 'keys/passphrase'
    x.secret.parent.mkdir()
    x.secret.write_text('secret')
    configure(x)
    backup(x.mta, 'save', x.archive)
    return x


def configure(x, **changes):
    settings = {**x.gateway.node, 'tls': 'off', 'passphrase-file': str(x.secret), **changes}
    x.node_file.write_text(json.dumps(settings))


def refusal(x, *parts, **options):
    def files():
        return sorted(x.archive.parent.rglob('*'))

    x.mta.stop()
    before = files()
    said = backup(x.mta, 'restore', x.archive, *parts, status=1, **options)
    assert 'nothing was restored' in said and 'unfinished' not in said and files() == before
    x.mta.start()
    return said


def test_a_gateway_brings_its_own_files_and_no_others(x):
    settings = x.node_file.read_text()
    for directory in x.secret.parent, x.gateway.state:
        shutil.rmtree(directory)
    x.node_file.unlink()
    x.mta.seed.unlink()
    assert 'x400gw: restored' in backup(x.mta, 'restore', x.archive, 'x400gw')
    assert x.node_file.read_text() == settings and x.secret.read_text() == 'secret'
    assert not x.mta.seed.exists()

    configure(x, timeout=17)
    x.secret.write_text('renewed')
    backup(x.mta, 'restore', x.archive, 'x400gw')
    assert '17' in x.node_file.read_text() and x.secret.read_text() == 'renewed'
    x.gateway.start()


def test_a_node_file_that_does_not_fit_is_refused(x, tmp_path):
    for changes, words in (({'mta-name': 'OTHER'}, 'is for x400gw OTHER'),
                           ({'state': str(tmp_path / 'other')}, f'specifies {tmp_path}/other'),
                           ({'from-the-future': 1}, 'x400gw does not accept'),
                           ({'trust-anchors': str(tmp_path / 'ca.pem')}, 'ca.pem, which is neither')):
        configure(x, **changes)
        assert words in refusal(x, 'x400gw')
    assert 'x400gw: restored' in backup(x.mta, 'restore', '--force', x.archive, 'x400gw')
    x.node_file.write_text('{')
    assert 'cannot be read' in refusal(x, 'x400gw')
    x.node_file.unlink()
    repack(x.archive, f'tar -f files.tar --delete .{x.node_file}')
    assert 'create that file first' in refusal(x, 'x400gw')


def test_settings_with_which_x400d_cannot_run_are_refused(x, tmp_path):
    settings = json.loads(x.mta.config.read_text())
    x.mta.config.write_text(json.dumps({**settings, 'store': str(tmp_path / 'moved')}))
    assert f'specifies {tmp_path}/moved' in refusal(x, 'x400d')
    x.mta.config.write_text(json.dumps(settings))
    repack(x.archive, f'''mkdir f; tar -C f -xf files.tar
                  sed -i '1s/{{/{{"user": "departed",/' f{x.mta.config};
                  tar -C f -cf files.tar .; rm -r f''')
    for parts in (), ('files',):
        said = refusal(x, *parts)
        assert 'departed' in said and 'x400d cannot run on this host' in said


def test_a_bad_store_is_refused_on_a_bare_host(x):
    repack(x.archive, 'truncate -s 2000 x400d.backup')
    x.mta.stop()
    shutil.rmtree(x.mta.directory)
    assert 'x400d rejects the saved store' in backup(x.mta, 'restore', x.archive, status=1)
    assert not x.mta.directory.exists()


def test_a_file_in_place_of_a_directory_is_refused(x):
    for directory, parts in (x.secret.parent, ()), (x.gateway.state, ('x400gw',)):
        shutil.rmtree(directory)
        directory.touch()
        assert f'{directory} is not a directory' in refusal(x, *parts)
        directory.unlink()


@pytest.mark.needs('root')
def test_a_missing_account_is_refused(x):
    repack(x.archive,
           'mkdir s; tar -C s -xf x400gw.tar; tar -C s --owner departed:4711 -cf x400gw.tar .; rm -r s')
    assert 'the user departed, which does not exist' in refusal(x, 'x400gw')


@pytest.mark.needs('namespaces')
def test_a_read_only_disk_is_refused(x):
    x.secret.unlink()
    for directory in x.gateway.state, x.secret.parent, x.mta.store:
        prefix = 'unshare', '-m', 'sh', '-ec', 'mount --bind -o ro "$0" "$0"; exec "$@"', directory
        assert f'cannot write to {directory}' in refusal(x, 'all', prefix=prefix)


def test_an_interrupted_restore_of_a_gateway_does_not_stop_x400d(x, tmp_path):
    killing = path_with(tmp_path, 'sync', '[ "$1" != -f ] || kill -KILL $PPID')
    marker = x.mta.directory / 'unfinished-restore'
    backup(x.mta, 'restore', x.archive, 'x400gw', status=-9, path=killing)
    assert marker.exists()
    x.mta.restart()
    x.mta.stop()
    backup(x.mta, 'restore', x.archive, 'all', status=-9, path=killing)
    backup(x.mta, 'restore', x.archive, 'x400gw', status=-9, path=killing)
    assert x.mta.tool()[0] == 78
    backup(x.mta, 'restore', x.archive, 'all')
    assert not list(x.mta.directory.glob('unfinished-restore*'))


def test_the_marker_in_a_backup_is_not_restored(x):
    marker = x.mta.directory / 'unfinished-restore'
    marker.touch()
    repack(x.archive, f'tar -C / -rf files.tar .{marker}')
    marker.unlink()
    backup(x.mta, 'restore', x.archive, 'files')
    assert not marker.exists()
