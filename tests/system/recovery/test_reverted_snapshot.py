# SPDX-License-Identifier: Apache-2.0
"""The steps that docs/guide/backup.md gives for a host that was reverted to a snapshot."""
import shutil

from harness import p7client as p7
from harness.api import Api
from harness.backup import backup, holding
from harness.mta import wait_for


def test_saving_and_restoring_a_reverted_store_protects_clients(office, tmp_path):
    def number_of_new_message():
        office.arrive('bob')
        with office.p7('bob') as store:
            return max(entry.number for entry in store.list(p7.IDENTIFIER))

    mta, snapshot, archive = office.start().mta, tmp_path / 'snapshot', tmp_path / 'reverted.tar'
    new_entries = f'/v1/mailboxes{office.mailbox("bob")}/new'
    number_of_new_message()
    mta.kill()
    shutil.copytree(mta.store, snapshot)
    mta.start()
    seen = number_of_new_message()
    cursor = Api(mta).get(new_entries)['next']
    mta.kill()
    shutil.rmtree(mta.store)
    snapshot.rename(mta.store)

    mta.start()
    [alert] = wait_for(lambda: holding(mta, 'crashed'), 'the alert')
    assert 'mail may be missing' in alert
    backup(mta, 'save', archive)
    mta.stop()
    backup(mta, 'restore', archive, 'x400d')
    mta.start()
    assert number_of_new_message() > seen
    assert Api(mta).get(new_entries, after=cursor)['restarted']
