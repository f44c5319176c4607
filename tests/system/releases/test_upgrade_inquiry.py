# SPDX-License-Identifier: Apache-2.0
"""x400d --inquiry shows the store or dump of an earlier release, and does not convert it."""
import pytest

from harness.backup import stored_bytes
from upgrade import recording, store

FILES = [
    *(pytest.param(release / 'store.tar.xz', id=f'{release.name}-store')
      for release in recording.releases('store.tar.xz') if release.name != '0.1.0'),
    *(pytest.param(release / 'database.dump.xz', id=f'{release.name}-database',
                   marks=pytest.mark.needs('postgresql'))
      for release in recording.releases('database.dump.xz'))]


@pytest.mark.parametrize('file', FILES)
def test_an_inquiry_shows_the_mail_and_changes_nothing(world, file):
    with store.unpacked(world, file) as (mta, server, was):
        def contents():
            return server.rows() if server else stored_bytes(mta)

        before = contents()
        mta.start('--inquiry')
        assert {item['item'] for item in mta.queue()} == {item['item'] for item in was['queue']}
        counts = {row['mailbox'].lower(): row['entries'] for row in mta.ctl('mailbox', 'list')}
        for mailbox, entries in was['mailboxes'].items():
            assert counts[mailbox.lower()] == len(entries)
            assert [entry['entry'] for entry in mta.ctl('mailbox', 'list', mailbox)] == \
                [entry['entry'] for entry in entries]
            for entry in entries:
                assert store.content_digest(mta, mailbox, entry['entry']) == entry['sha256']
        for mts_id, steps in was['track'].items():
            assert [step['action'] for step in mta.ctl('track', mts_id)] == [step['action'] for step in steps]
        mta.stop()
        assert contents() == before
        assert not [event for event in mta.events() if event['severity'] == 'error']


def test_a_store_that_needs_a_conversion_is_copied_first(world):
    with store.unpacked(world, recording.HERE / '0.1.0/store.tar.xz') as (mta, _, was):
        status, said = mta.tool('--inquiry')
        assert status != 0 and '--copy-from' in said
        original = store.use_store(mta, mta.directory / 'converted')
        assert mta.tool('--copy-from', original)[0] == 0
        assert len(mta.start('--inquiry').queue()) == len(was['queue'])
