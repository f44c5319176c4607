# SPDX-License-Identifier: Apache-2.0
"""x400d --copy-from. tests/system/releases/test_upgrade.py shows that an MTA goes on with the whole copy."""
import contextlib
import json
import pathlib
import re
import shutil
import sqlite3
import tempfile

import pytest

from harness import postgresql
from harness.mta import wait_for
from harness.site import Place, site
from upgrade.store import database as another_database, use_database, use_store, wait_ready

FAILED, DAMAGED, CONFIG = 1, 4, 78
TABLES = 'objects', 'items', 'deliveries', 'digests', 'track', 'events', 'entries'
LONG = 30_000 * 'pay 100 ' + '\n'

pytestmark = pytest.mark.unrecorded('nothing is transferred')


@pytest.fixture
def mta(world, tmp_path):
    """Runs on SQLite, with short and long mail in a mailbox and in a queue."""
    london, paris = Place('london'), Place('paris', country='FR', port=1)
    made = world.mta(london, site(london, [paris], server={'archive': True})).start()
    made.ctl('connector', 'pause', 'to paris')
    (tmp_path / 'long').write_text(LONG)
    for text in ('--text', 'short'), ('--text-file', tmp_path / 'long'):
        made.ctl('send', '--from', london.user('ann'), '--to', london.user('bob'), '--to', paris.user('bob'),
                 *text)
    return made


def address_of(database):
    return f'postgresql:///x400d?host={database.data}&user=postgres'


def wait_unused(database):
    connections = "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'x400d %'"
    wait_for(lambda: not database.sql(connections), 'the server has noticed that no node is left')


def copy(mta, to):
    status, said = mta.tool('--copy-from', use_store(mta, to))
    assert status == 0 and 'verified' in said, said


def rows_in(directory):
    with contextlib.closing(sqlite3.connect(directory / 'store.db')) as db:
        return [db.execute(f'SELECT COUNT(*) FROM {table}').fetchone()[0] for table in TABLES]


def shown(mta):
    entries = mta.entries('bob')
    return (entries, [mta.run('mailbox', 'export', 'bob', e['entry'], binary=True)[1] for e in entries],
            [item['id'] for item in mta.queue()], mta.ctl('archive', 'list'),
            [mta.ctl('track', entry['mts-id']) for entry in entries])


def gets_later_entry(mta):
    """A client that asks for what follows its last entry must get new mail."""
    before = [entry['entry'] for entry in mta.entries('bob')]
    mts_id = mta.send(mta.place.user('ann'), [mta.place.user('bob')])
    [new] = [entry['entry'] for entry in mta.entries('bob') if entry['mts-id'] == mts_id]
    return new > max(before)


def test_there_and_back_and_there_again(mta, database, tmp_path):
    for directory in tmp_path / 'second', tmp_path / 'third':
        before, original = shown(mta), mta.store
        mta.stop()
        copy(mta, address_of(database))
        assert [int(database.sql(f'SELECT COUNT(*) FROM x400.{t}')) for t in TABLES] == rows_in(original)
        wait_ready(mta.start())
        assert shown(mta) == before and gets_later_entry(mta)

        before = shown(mta)
        mta.stop()
        wait_unused(database)
        copy(mta, directory)
        assert rows_in(directory) == [int(database.sql(f'SELECT COUNT(*) FROM x400.{t}')) for t in TABLES]
        assert database.sql('SELECT COUNT(*) FROM x400.events_new') == '0'
        mta.store = directory
        assert shown(mta.start()) == before and gets_later_entry(mta)
        database.sql('DROP SCHEMA x400 CASCADE')


def test_the_original_is_refused_until_it_is_reinstated(mta, database, tmp_path):
    before = shown(mta)
    mta.stop()
    for to, unused in (address_of(database), tmp_path / 'unused'), (tmp_path / 'second', tmp_path / 'spare'):
        wait_unused(database)
        original = use_store(mta, to)
        assert mta.tool('--copy-from', original)[0] == 0
        wait_unused(database)
        use_store(mta, unused)
        status, said = mta.tool('--copy-from', original)
        assert status == CONFIG and 'has been replaced' in said

        use_store(mta, original)
        for options in ['-t'], []:
            wait_unused(database)
            status, said = mta.tool(*options)
            assert status == CONFIG and 'has been replaced' in said and '--reinstate' in said, said
        wait_unused(database)
        assert len(mta.start('--inquiry').entries('bob')) == 2
        mta.stop()
        wait_unused(database)
        assert mta.tool('--reinstate')[0] == 0
        mta.start()
        if original == address_of(database):
            wait_ready(mta)
        assert shown(mta) == before
        status, said = mta.tool('--reinstate')
        assert status == FAILED and 'stop x400d' in said
        mta.stop()
        use_store(mta, to)


def test_two_databases_may_differ_in_what_their_names_do_not_show(mta, database):
    before = shown(mta)
    mta.stop()
    copy(mta, address_of(database))
    wait_unused(database)
    with another_database(mta.directory / 'other.log') as other:
        status, said = mta.tool('--copy-from', use_database(mta, other) + '&password=secret')
        assert status == 0 and 'secret' not in said and postgresql.PASSWORD not in said, said
        wait_ready(mta.start())
        assert shown(mta) == before
        assert len(mta.ctl('node', 'list')) == 1
        mta.stop()


def test_root_copies_as_the_user_of_the_node_file(mta, database):
    mta.stop()
    with tempfile.TemporaryDirectory(dir='/tmp') as name:
        home = pathlib.Path(name)
        home.chmod(0o755)
        shutil.copytree(mta.store, home / 'first')
        for path in home / 'first', *(home / 'first').iterdir():
            shutil.chown(path, 'nobody')
        mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'user': 'nobody'}))
        use_store(mta, home / 'first')
        copy(mta, address_of(database))
        wait_unused(database)
        copy(mta, home / 'second')
        assert rows_in(home / 'second') == rows_in(mta.store)
        assert {path.owner() for path in (home / 'second', *(home / 'second').iterdir())} == {'nobody'}


def test_nothing_is_copied_from_or_into_what_is_in_use(mta, database, world, tmp_path):
    def refusal(original):
        status, said = other.tool('--copy-from', original)
        return status, said.replace('\n', ' ')

    other = world.mta(mta.place, site(mta.place), 'other', store=address_of(database))
    status, said = refusal(mta.store)
    assert status == FAILED and 'stop x400d' in said
    assert refusal(tmp_path / 'typo')[0] == CONFIG and not (tmp_path / 'typo').exists()
    assert refusal('store')[0] == CONFIG and refusal(address_of(database))[0] == CONFIG

    mta.stop()
    other.start()
    status, said = refusal(mta.store)
    assert status == FAILED and 'stop x400d' in said
    other.stop()
    wait_unused(database)
    status, said = refusal(mta.store)
    assert status == FAILED and 'not empty' in said
    assert database.sql('SELECT COUNT(*) FROM x400.objects') == '0'


def test_damage_gets_no_new_checksum_and_no_mta_starts_on_half_a_copy(mta, database):
    [_, long] = mta.entries('bob')
    mta.stop()
    with open(mta.store / 'contents', 'r+b') as contents:
        contents.seek(100_000)
        contents.write(b'9')
    original = use_store(mta, address_of(database))
    status, said = mta.tool('--copy-from', original)
    assert status == DAMAGED and long['mts-id'] in said and 'DROP SCHEMA' in said and 'CREATE SCHEMA' in said
    wait_unused(database)
    for options in [], ['-t'], ['--copy-from', original]:
        status, said = mta.tool(*options)
        assert status != 0 and re.search('an incomplete (earlier )?copy', said), said


def test_a_copy_that_differs_is_found(mta, database, tmp_path):
    mta.stop()
    original = use_store(mta, address_of(database))
    database.sql("""CREATE FUNCTION spoil() RETURNS trigger LANGUAGE plpgsql
                    AS $$BEGIN NEW.seen = 1 - NEW.seen; RETURN NEW; END$$""",
                 """CREATE FUNCTION plant() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN
                    IF to_regclass('x400.deliveries') IS NOT NULL THEN CREATE OR REPLACE TRIGGER spoil
                    BEFORE INSERT ON x400.deliveries FOR EACH ROW EXECUTE FUNCTION public.spoil(); END IF;
                    END$$""",
                 """CREATE EVENT TRIGGER plant ON ddl_command_end WHEN TAG IN ('CREATE TABLE')
                    EXECUTE FUNCTION plant()""")
    status, said = mta.tool('--copy-from', original)
    assert status == FAILED and 'differs from the original' in said, said
