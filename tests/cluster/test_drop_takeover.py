# SPDX-License-Identifier: Apache-2.0
"""Which orders the restored drop folders of a second site set aside."""
import shutil
import time

from harness import apdu
from harness.backup import backup
from harness.drop import Drop
from harness.mta import wait_for
from test_promotions import LOST_COMMITS, Sites


class DropSites(Sites):
    def __init__(self, lab, is_synchronous):
        super().__init__(lab)
        if is_synchronous:
            self.old.set('synchronous_standby_names', '*')
        lab.move(lab.addresses[0], self.first)
        lab.start(self.first)
        self.file = lab.directory / 'site.tar'
        self.drop = Drop(self.first, 'ann', {'carol': lab.caller.user('carol')})
        self.drop.folders = self.drop.folders.rename(lab.directory / 'folders')
        self.drop.configure(folders=str(self.drop.folders))
        for node in self.first, self.second:
            shutil.copy(self.drop.config, node.directory / 'drop.yaml')
        self.drop.once()

    def order(self, subject, submitted=None):
        """Returns the time of submission, with which the partner can send the same message again."""
        submitted = submitted or time.time()
        sender, to = self.lab.caller.user('carol'), [self.lab.place.user('ann')]
        with self.lab.call(self.lab.addresses[0]) as client:
            client.transfer(
                apdu.message(sender, to, subject, apdu.ipm(sender, to, subject, b'pay'), when=submitted))
            client.release()
        return submitted

    def save(self):
        backup(self.first, 'save', self.file, prefix=self.first.prefix)

    def start_second_site(self):
        second = int(time.time())
        wait_for(lambda: int(time.time()) > second, 'the next second')
        self.promote()
        self.lab.hand_over(self.first, self.second)
        self.lab.start(self.second)

    def lose_first_site(self):
        """The operator acknowledges the loss before the folders are restored."""
        self.kill(self.first)
        self.start_second_site()
        wait_for(lambda: self.second.ask('status').get('lost-span'), 'the loss is reported', every=0.2)
        self.second.ask('events', 'ack', LOST_COMMITS)
        wait_for(lambda: self.new.sql("SELECT 1 FROM x400.notes WHERE topic = 'lost-commits'"
                                      ' AND until_ms < 1e15'), 'the loss is closed')
        self.stop(self.second)
        self.lab.start(self.second)

    def restore(self):
        shutil.rmtree(self.drop.folders)
        backup(self.second, 'restore', self.file, 'x400drop', prefix=self.second.prefix)
        self.drop.configure(control=str(self.second.socket))

    def restore_and_fetch(self):
        """Returns the subjects in "in" and in "restored-in"."""
        self.restore()
        return self.drop.once().subjects('*/in'), self.drop.subjects('*/restored-in')


def test_a_planned_switch_sets_nothing_aside(cold):
    sites = DropSites(cold, is_synchronous=False)
    sites.save()
    sites.order('before')
    sites.stop(sites.first)
    sites.old.stop()
    sites.start_second_site()
    sites.order('after')
    assert sites.restore_and_fetch() == (['before', 'after'], [])


def test_after_a_synchronous_takeover_the_partners_backlog_is_new(cold):
    sites = DropSites(cold, is_synchronous=True)
    sites.save()
    collected = sites.order('collected')
    assert sites.drop.once().take('carol')
    sites.order('in-flight')
    sites.drop.publish_without_deleting(*sites.first.ask('mailbox', 'list', 'ann'))
    sites.lose_first_site()
    sites.order('collected', collected)
    sites.order('backlog', collected)
    sites.order('new')
    assert sites.restore_and_fetch() == (['backlog', 'new'], ['in-flight'])


def test_a_lagging_standby_repeats_no_order(cold):
    """The standby has not seen that the first order was fetched, and lacks the second."""
    sites = DropSites(cold, is_synchronous=False)
    sites.save()
    sites.order('replicated')
    sites.cut_replication()
    lost = sites.order('lost')
    assert len(sites.drop.once().take('carol')) == 2
    sites.lose_first_site()
    sites.order('lost', lost)
    sites.order('new')
    assert sites.restore_and_fetch() == (['new'], ['replicated', 'lost'])


def test_folders_that_move_to_a_running_node_set_nothing_aside(cold):
    """That node rereads the reports of other nodes only from time to time."""
    sites = DropSites(cold, is_synchronous=False)
    cold.start(sites.second)
    with sites.drop:  # Unlike --once, the service reports its stop, which lets another copy take over.
        sites.order('collected')
        wait_for(lambda: sites.drop.subjects('*/in'), 'the first order')
    assert sites.drop.take('carol')
    sites.save()
    sites.order('waiting')
    sites.restore()
    with sites.drop:
        wait_for(lambda: sites.drop.subjects('*/*in'), 'the second order')
    assert (sites.drop.subjects('*/in'), sites.drop.subjects('*/restored-in')) == (['waiting'], [])
