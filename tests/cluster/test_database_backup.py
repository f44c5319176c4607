# SPDX-License-Identifier: Apache-2.0
"""x400-backup with a store in PostgreSQL."""
import json
import os
import re
import subprocess
import tarfile
import tempfile
import time

from harness import postgresql
from harness.api import Api
from harness.backup import backup, holding, path_with, repack
from harness.mta import wait_for
from harness.pki import Certificate
from harness.site import Place, site
from test_restored import ask
from upgrade.clock import Calendar

FORGETFUL = 20601


def test_the_database_is_saved_and_set_back_only_if_named_or_lost(database, world, tmp_path):
    """The role owns only its schema, and has its password in the address."""
    def send():
        ask(node, 'send', '--from', 'ann', '--to', 'bob', '--text', 'hello')

    def with_tool(name, script):
        return path_with(tmp_path, name, f'$real "$@" {script}')

    (database.data / 'pg_hba.conf').write_text(postgresql.ACCESS + 'local all guest scram-sha-256\n')
    database.sql('SELECT pg_reload_conf()', "CREATE USER guest PASSWORD 'p@ss'",
                 'CREATE SCHEMA mail AUTHORIZATION guest', 'REVOKE TEMPORARY ON DATABASE x400d FROM PUBLIC')
    london, file = Place('london'), tmp_path / 'site.tar'
    store = f'postgresql://guest:p%40ss@/x400d?schema=mail&host={database.data}'
    node, other = (world.mta(london, site(london, []), name, store=store) for name in ('node', 'other'))
    node.start()
    send()
    database.sql("INSERT INTO mail.notes VALUES ('backup', 'due-since', 1e18,"
                 f""" '{{"time-ms": {int(time.time() - 8 * 86400) * 1000}}}')"""
                 ' ON CONFLICT (topic, name) DO UPDATE SET json = excluded.json')
    node.restart()
    wait_for(lambda: holding(node, 'backup'), 'the warning')
    said = backup(node, 'save', file, status=1, path=with_tool('pg_dump', '; echo "$@" >&2; false'))
    assert 'x400d could not be saved' in said and '//guest@/' in said and holding(node, 'backup')
    assert backup(node, 'save', file) == '' and not holding(node, 'backup')
    send()
    node.stop()

    other.start()
    assert 'x400d: kept' in backup(node, 'restore', file)
    assert 'stop x400d on other first' in backup(node, 'restore', file, 'x400d', status=1)
    assert Api(other).get('/v1/backup/state')['last'] and not holding(other, 'backup')
    other.stop()
    said = backup(node, 'restore', file, 'x400d', status=1, path=with_tool('pg_restore', '; false'))
    assert 'the store and the files are unchanged' in said
    entries = "SELECT COUNT(*) FROM mail.deliveries WHERE mailbox LIKE '%bob'"
    assert database.sql(entries) == '2'
    former = re.search('previous store is in (.*)', backup(node, 'restore', file, 'x400d'))[1]
    assert database.sql(entries) == '1' and 'deliveries' in postgresql.run('pg_restore', '-l', former)

    database.sql('DROP SCHEMA mail CASCADE', 'GRANT CREATE ON DATABASE x400d TO guest')
    node.config.unlink()
    assert 'x400d: restored' in backup(node, 'restore', file)
    assert len(ask(node.start(), 'mailbox', 'list', 'bob')) == 1
    wait_for(lambda: 'lost-span' in Api(node).get('/v1/status'), 'the side programs are told')
    wait_for(lambda: node.events(FORGETFUL) and node.run('health')[0] == 2, 'the alarm', every=0.2)


def test_a_bad_dump_or_a_damaged_database_does_not_count(database, world, tmp_path):
    london, file = Place('london'), tmp_path / 'site.tar'
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, []), 'node', store=store).start()
    ask(node, 'send', '--from', 'ann', '--to', 'bob', '--text', 'hello')
    cut_short = path_with(tmp_path, 'pg_dump', '$real "$@" | head -c -200')
    assert 'x400d failed verification' in backup(node, 'save', file, status=1, path=cut_short)
    assert not file.exists() and holding(node, 'backup-failed')
    # This reader fails only after the archive has been written.
    late = path_with(tmp_path, 'pg_restore', f'''[ "$1" = -f ] || exec $real "$@"
        until [ -e {tmp_path}/.x400-backup.*/.archive ]; do sleep 0.05; done; exit 1''')
    assert 'x400d failed verification' in backup(node, 'save', file, status=1, path=late)
    assert not file.exists()
    assert backup(node, 'save', file) == '' and not holding(node, 'backup-failed')

    good = file.read_bytes()
    database.sql('UPDATE x400.objects SET content = set_byte(content, 0, 0)')
    assert 'with a damaged content: 1' in backup(node, 'save', file, status=1)
    assert file.read_bytes() == good
    node.restart()
    wait_for(lambda: holding(node, 'backup-failed'), 'the alert survives a restart')
    node.stop()
    assert 'fails its check' in backup(node, 'restore', file, status=1)
    assert 'x400d: restored' in backup(node, 'restore', file, 'x400d')


def test_dumps_with_and_without_zstd_are_restored(database, world, tmp_path):
    """Without zstd, the dump has the format of release 0.7.0."""
    def beginning_of_dump(file):
        with tarfile.open(file) as archive:
            return archive.extractfile('x400d.backup').read(4)

    london, fast, slow = Place('london'), tmp_path / 'fast.tar', tmp_path / 'slow.tar'
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, []), 'node', store=store).start()
    # x400-backup appends the standard directories to PATH, so the shell itself must not find the program.
    (tmp_path / 'hide').write_text('command() { [ "$2" != zstd ] && builtin command "$@"; }')
    without_zstd = ['env', f'BASH_ENV={tmp_path}/hide']
    ask(node, 'send', '--from', 'ann', '--to', 'bob', '--text', 'first')
    assert 'zstd is not installed' in backup(node, 'save', slow, prefix=without_zstd)
    ask(node, 'send', '--from', 'ann', '--to', 'bob', '--text', 'second')
    backup(node, 'save', fast)
    assert (beginning_of_dump(slow), beginning_of_dump(fast)) == (b'PGDM', b'\x28\xb5\x2f\xfd')
    node.stop()

    assert 'install the package zstd' in backup(node, 'restore', fast, 'x400d', status=1, prefix=without_zstd)
    for file, entries in (slow, '1'), (fast, '2'):
        assert 'x400d: restored' in backup(node, 'restore', file, 'x400d')
        assert database.sql("SELECT COUNT(*) FROM x400.deliveries WHERE mailbox LIKE '%bob'") == entries


def test_the_backup_of_another_node_changes_none_of_this_nodes_files(database, world, tmp_path):
    london, file = Place('london'), tmp_path / 'site.tar'
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, []), 'node', store=store).start()
    key, note, console = (node.directory / name for name in ('key.pem', 'note', 'admin.yaml'))
    for path in key, note, console:
        path.write_text(f'state: {tmp_path}/console')
    backup(node, 'save', file)
    node.stop()
    settings = json.dumps({**json.loads(node.config.read_text()), 'node-name': 'survivor'})
    node.config.write_text(settings)
    key.write_text('its own')
    note.unlink()
    console.unlink()
    for parts in ('files',), (), ('all',):
        assert 'this is the node survivor' in backup(node, 'restore', file, *parts)
        assert node.config.read_text() == settings and key.read_text() == 'its own'
        assert note.exists() and not console.exists()
    node.start()


def test_a_suitable_client_is_chosen_or_asked_for(database, world, tmp_path):
    london, file = Place('london'), tmp_path / 'site.tar'
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, []), 'node', store=store).start()
    too_old = 'echo "${0##*/} (PostgreSQL) 9.6.24"; [ "$1" = --version ]'
    newer_server = path_with(tmp_path, 'psql', 'case $* in *server_version_num*) echo 990001 ;; '
                                               '*) exec $real "$@" ;; esac')
    advice = 'too old to back up PostgreSQL 99; install the client programs of PostgreSQL 99'
    assert advice in backup(node, 'save', file, status=1, path=newer_server)
    assert advice in str(holding(node, 'backup-failed'))
    assert backup(node, 'save', file, path=path_with(tmp_path, 'pg_dump', too_old)) == ''

    node.stop()
    said = backup(node, 'restore', file, 'x400d', status=1, path=newer_server)
    assert 'nothing was restored' in said and advice in said
    assert 'x400d: restored' in backup(node, 'restore', file, 'x400d',
                                       path=path_with(tmp_path, 'pg_restore', too_old))

    # The dump gets the format and the program version of a future release.
    postgresql.run('tar', '-C', tmp_path, '--one-top-level=parts', '-xf', file)
    dump = tmp_path / 'parts/x400d.backup'
    plain = subprocess.check_output(['zstd', '-dc', dump])
    future = b'PGDMP\x01\x63' + re.sub(rb'\0\d\d\.', b'\x0099.', plain[7:256]) + plain[256:]
    dump.write_bytes(subprocess.check_output(['zstd', '-c'], input=future))
    postgresql.run('sh', '-c', f'cd {dump.parent}; rm SHA256SUMS; sha256sum * >SHA256SUMS; tar -cf {file} *')
    said = backup(node, 'restore', file, 'x400d', status=1)
    assert 'nothing was restored' in said and 'too old to read a dump of pg_dump 99' in said
    node.start()


def test_revoked_tokens_stay_revoked_and_queued_mail_is_in_doubt(database, world, tmp_path):
    london, paris, file = Place('london'), Place('paris'), tmp_path / 'site.tar'
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, [paris], schedule='never'), 'node', store=store).start()
    ask(node, 'send', '--from', 'ann', '--to', paris.user('bob'), '--text', 'order')
    for name in 'leaked', 'good':
        ask(node, 'token', 'create', name, 'ann')
    backup(node, 'save', file)
    ask(node, 'token', 'revoke', 'leaked')
    for _ in range(2):
        node.stop()
        backup(node, 'restore', file, 'x400d')
        assert [token['name'] for token in ask(node.start(), 'token', 'list')] == ['good']
    [item] = wait_for(node.queue, 'the queue is loaded')
    ask(node, '--yes', 'queue', 'return', item['item'])
    [recipient] = Api(node).get('/v1/track/search', mts_id=item['mts-id'])['items'][0]['recipients']
    assert recipient['reason'] == 'transfer-failure' and 'resend-safe' not in recipient


def test_a_dump_is_verified_in_a_temporary_server(database, world, tmp_path):
    def verify(archive, status):
        return backup(node, 'verify', archive, status=status, prefix=['env', f'TMPDIR={scratch}'])

    london, file = Place('london'), tmp_path / 'site.tar'
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, []), 'node', store=store).start()
    ask(node, 'send', '--from', 'ann', '--to', 'bob', '--text', 'hello')
    wait_for(lambda: ask(node, 'mailbox', 'list', 'bob'), 'the delivery')
    backup(node, 'save', file)
    # The server's user must be able to enter the directory.
    with tempfile.TemporaryDirectory(dir='/tmp') as scratch:
        os.chmod(scratch, 0o711)
        said = verify(file, 0)
        assert 'mailbox entries: 1, queued: 0' in said and 'takeover' not in said
        database.sql('UPDATE x400.objects SET content = set_byte(content, 0, 0)')
        backup(node, 'save', file, status=1)
        node.stop()
        repack(file, 'truncate -s -200 x400d.backup')
        for archive in file, tmp_path / 'site.tar.incomplete':
            assert 'these parts cannot be restored: x400d' in verify(archive, 1)
            backup(node, 'restore', archive, 'x400d', status=1)
        assert not os.listdir(scratch)


def test_a_standby_is_told_whether_it_could_take_over(database, world, tmp_path):
    london, file = Place('london'), tmp_path / 'other-services.tar'
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, []), 'node', store=store).start()
    authority = Certificate(tmp_path, 'authority', 'basicConstraints=CA:TRUE')
    own, of_console = authority.issue('own'), authority.issue('console')
    ask(node, 'set', london.stack, f'certificate={own.path}', f'private-key={own.key}')
    (node.directory / 'admin.yaml').write_text(f'certificate: {of_console.path}\nstate: {tmp_path}/console')
    backup(node, 'save', file, 'files', 'services')
    node.stop()
    node.config.write_text(json.dumps({**json.loads(node.config.read_text()), 'node-name': 'standby'}))

    of_console.path.unlink()  # The restore of the services would bring it.
    said = backup(node, 'verify', file)
    assert re.search(r'A takeover would work now.* lose the last \d+ (s|min)', said) and 'is old' not in said
    calendar = Calendar(tmp_path / 'calendar')
    calendar.advance(2 * 3600)
    assert 'This copy is old' in backup(node, 'verify', file, prefix=calendar.prefix)

    key = own.key.rename(tmp_path / 'key')
    assert f'{own.key}: missing on this host' in backup(node, 'verify', file, status=1)
    key.rename(own.key)
    for text, words in (authority.issue('own', days=(-9, -2)).path.read_text(), 'expired'), ('', 'damaged'):
        own.path.write_text(text)
        said = backup(node, 'verify', file, status=1)
        assert f'{own.path}: {words}' in said and 'would NOT work' in said
