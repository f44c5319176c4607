# SPDX-License-Identifier: Apache-2.0
"""x400-backup verify. tests/cluster/test_database_backup.py tests it with PostgreSQL and on a standby."""
import gzip
import json
import re
import shutil

import pytest

from harness.backup import backup, drop_beside, repack, send_text, zero_page
from harness.pki import Certificate
from upgrade.clock import Calendar

# Each script runs among the members of the archive, whose checksums are then corrected.
DAMAGE_TO_MEMBERS = {
    'a truncated store': 'truncate -s 2000 x400d.backup',
    'an altered store': "sed -i 's/pay 100/pay 900/' x400d.backup",
    'a part that was not saved': 'rm x400gw.*; echo x400gw >unsaved',
    'an inventory without x400d': "sed -i '/^store/d' site",
    'truncated files': 'truncate -s 2000 files.tar',
    'no node file of a gateway': 'tar -f files.tar --wildcards --delete "*/gateway.yaml"',
    'an invalid node file': '''mkdir f; tar -C f -xf files.tar
        find f -name gateway.yaml -exec sed -i '1s/{/{"typo": 1,/' {} +; tar -C f -cf files.tar .; rm -r f''',
    'no passphrase file': 'tar -f files.tar --wildcards --delete "*/passphrase"',
    'an altered gateway database': 'sed -i s/SQLite/SQLotl/ x400gw.backup',
    'a truncated gateway state': 'truncate -s 1100 x400gw.tar',
    'truncated drop folders': 'truncate -s 3000 x400drop.tar',
    'a damaged drop record': '''mkdir d; tar -C d -xf x400drop.tar; echo { >d/.work/followed/1
        tar -C d -cf x400drop.tar .; rm -r d''',
}
DAMAGE_TO_ARCHIVE = {
    'truncation': lambda data: data[:len(data) // 2],
    'an altered byte': lambda data: data.replace(b'pay 100', b'pay 900', 1),
    'a truncated gzip file': lambda data: gzip.compress(data)[:-4],
    'another kind of file': lambda data: b'no backup\n',
    'an empty file': lambda data: b'',
}


@pytest.fixture
def x(crossing, tmp_path):
    """A running site with a gateway and drop folders, and its backup."""
    x = crossing()
    x.archive, x.secret = tmp_path / 'site.tar', tmp_path / 'passphrase'
    x.secret.write_text('secret')
    x.drop = drop_beside(x.mta, x.x400('bob'))
    settings = {**x.gateway.node, 'tls': 'off', 'passphrase-file': str(x.secret)}
    (x.mta.directory / 'gateway.yaml').write_text(json.dumps(settings))
    x.mta.ctl('set', x.mta.place.server, 'archive=true')  # Its entries are not those of a mailbox.
    send_text(x.mta, 'bob', 'pay 100 ' * 20_000)
    x.mta.wait_idle()
    backup(x.mta, 'save', x.archive)
    return x


def test_a_good_backup_is_described_and_the_site_is_not_touched(x, tmp_path):
    def folders():
        return {path: path.stat().st_ctime_ns for path in x.drop.folders.rglob('*')}

    before, names = folders(), set(tmp_path.iterdir())
    said = backup(x.mta, 'verify', x.archive)
    assert re.search(r'^taken: +\S+Z, \d+ (s|min) ago$', said, re.M)
    assert re.search(f'^server: +{x.mta.place.server}$', said, re.M)
    assert re.search('^parts: +x400d files x400gw x400drop$', said, re.M)
    assert 'mailbox entries: 1, queued: 0' in said and said.endswith('site.tar can be restored.\n')
    assert folders() == before and set(tmp_path.iterdir()) == names
    assert x.gateway.process.poll() is None and len(x.mta.messages('bob')) == 1

    calendar = Calendar(tmp_path / 'calendar')
    calendar.advance(3 * 86400 + 60)
    assert '3 d ago' in backup(x.mta, 'verify', x.archive, prefix=calendar.prefix)
    x.mta.ctl('backup', tmp_path / 'store.tar')
    said = backup(x.mta, 'verify', tmp_path / 'store.tar')
    assert 'only the store' in said and ' ago\n' in said and 'mailbox entries: 1' in said
    assert 'use x400-backup verify' in x.mta.tool('--verify', x.archive)[1]


def test_each_kind_of_damage_that_a_restore_rejects_is_rejected(x, tmp_path):
    def lose_site():
        for directory in x.mta.directory, x.gateway.state, x.drop.folders:
            shutil.rmtree(directory, ignore_errors=True)
        x.secret.unlink(missing_ok=True)

    good = x.archive.read_bytes()
    x.gateway.stop()
    x.mta.stop()
    lose_site()
    repack(x.archive, ':')
    backup(x.mta, 'verify', x.archive)
    assert not x.mta.directory.exists()
    for name, damage in {**DAMAGE_TO_MEMBERS, **DAMAGE_TO_ARCHIVE}.items():
        print(name)
        x.archive.write_bytes(damage(good) if callable(damage) else good)
        if not callable(damage):
            repack(x.archive, damage)
        assert 'can be restored' not in backup(x.mta, 'verify', x.archive, status=1)
        backup(x.mta, 'restore', x.archive, status=1, prefix=['sh', '-c', '"$@" || exit 1', 'sh'])
        lose_site()


def test_damage_that_the_store_had_when_it_was_saved_is_rejected(world, tmp_path):
    mta = world.single()
    mta.stop()
    zero_page(mta.store / 'store.db', 'ms_entries_by_time')
    backup(mta.start(), 'save', tmp_path / 'site.tar', status=1)
    said = backup(mta, 'verify', tmp_path / 'site.tar.incomplete', status=1)
    assert 'these parts cannot be restored: x400d' in said


def test_an_expired_certificate_is_only_a_warning(world, tmp_path):
    mta, root = world.single(), Certificate(tmp_path, 'root', 'basicConstraints=CA:TRUE')
    issuer = root.issue('issuer', 'basicConstraints=CA:TRUE')
    own, anchors = issuer.issue('own', days=(-9, -2)), tmp_path / 'anchors.pem'
    former_root = Certificate(tmp_path, 'former', days=(-9, -2))
    anchors.write_text(former_root.path.read_text() + root.path.read_text())
    (mta.directory / 'admin.yaml').write_text(
        f'certificate: {own.path}\nclient-ca: {anchors}\nstate: {tmp_path}/console')
    backup(mta, 'save', tmp_path / 'site.tar')
    assert re.findall('(.*): expired at', backup(mta, 'verify', tmp_path / 'site.tar')) == [str(own.path)]
