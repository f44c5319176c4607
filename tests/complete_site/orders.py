# SPDX-License-Identifier: Apache-2.0
"""The operator who recovers the inbound files of the drop folders after a disaster, as
docs/guide/second-site.md describes. The application's records are the arrivals in the ledger."""
import datetime
import email
import json

from harness.mta import wait_for
from harness.pacemaker import PATIENCE, edited

from . import guide
from .ledger import tokens_in
from .two_sites import PAGE

HEADING = 'Recovering orders'
MARGIN_SECONDS = 60  # The guide's search of the archive starts so long before the copy.


def files_in(site, folder):
    """Returns {token: path} for this folder of all partners."""
    files = [(token, path) for path, data in site.traffic['folders'].files(f'*/{folder}/*')
             for token in tokens_in(data) if path.suffix != '.json']
    assert len(dict(files)) == len(files), f'{folder} has an order twice: {files}'
    return dict(files)


def with_description(path):
    return [file for file in (path.with_name(f'{path.name}.json'), path) if file.exists()]


def move_to_in(path):
    for file in with_description(path):
        file.rename(file.parent.with_name('in') / file.name)


def delete(path):
    for file in with_description(path):
        file.unlink()


def mailbox_of_folders(site):
    """The messages that x400drop has not yet fetched."""
    [items] = wait_for(lambda: [found for found in [site.main_host.get(f'/v1/mailboxes{site.dn_of("EDI")}')]
                                if found is not None], 'x400d lists the mailbox', PATIENCE)
    return [item for item in items if item['kind'] == 'message']


def time_text(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).strftime('%FT%TZ')


class OrderReview:
    """The operator touches only the orders that the guide's steps list."""

    def __init__(self, site, copied, promoted):
        self.site, self.copied, self.promoted = site, copied, promoted
        self.list_command, self.export_command, self.resend_command = guide.block(PAGE, HEADING).splitlines()
        self.listed, self.moved, self.resent = set(), set(), set()  # tokens

    def is_missing(self, token):
        return not self.site.ledger.entries[token].arrivals

    def archived_orders(self):
        """Returns {token: number in the archive}."""
        command = edited(self.list_command, {'START': time_text(self.copied - MARGIN_SECONDS),
                                             'END': time_text(self.promoted)})
        orders = {}
        for entry in json.loads(self.site.shell(f'{command} --json --limit 10000')):
            exported = self.site.main_host.shell(edited(self.export_command, {'NUMBER': entry['id']}), b'')
            parts = email.message_from_bytes(exported).walk()
            [token] = tokens_in(b''.join(part.get_payload(decode=True) or b'' for part in parts))
            orders[token] = entry['id']
        return orders

    def carry_out(self):
        wait_for(lambda: not mailbox_of_folders(self.site), 'the mailbox is empty', PATIENCE, every=1)
        self.site.traffic.collect('folders')
        for token, path in files_in(self.site, 'restored-in').items():
            self.listed.add(token)
            if self.is_missing(token):
                self.moved.add(token)
                move_to_in(path)
            else:
                delete(path)
        self.site.traffic.collect('folders')
        for token, number in self.archived_orders().items():
            self.listed.add(token)
            if self.is_missing(token):
                self.resent.add(token)
                self.site.shell(edited(self.resend_command, {'NUMBER': number}))

    def check(self):
        """Call this when the ledger has been checked. An order in the list counts as accepted by x400d even
        if its sender is in doubt, so the ledger's exemptions do not apply."""
        orders = [entry for entry in self.site.ledger.all() if entry.path.destination == 'folders']
        print(f'of {len(orders)} orders, {len(self.listed)} were listed, {len(self.moved)} moved to "in", '
              f'and {len(self.resent)} resent from the archive')
        assert 'START is a minute before the copy' in guide.section(PAGE, HEADING)
        for order in (order for order in orders if order.token in self.listed):
            assert len(order.arrivals) == 1, order
            assert order.arrivals[0].time >= self.copied - MARGIN_SECONDS, order
            assert order.submitted < self.promoted, order
