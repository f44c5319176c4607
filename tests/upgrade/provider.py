# SPDX-License-Identifier: Apache-2.0
"""The folders of x400drop over P7, together with the store of the MTA that acts as the provider.

Each scenario has its own mailbox and folders. As in drop.py, the mailboxes "stepNNN" hold the stages at which
x400drop was killed."""
import contextlib
import shutil

from harness import edim, p7client as p7
from harness.api import Api
from harness.drop import RemoteDrop
from harness.mta import wait_for
from harness.office import ADMITTED, Terminals
from harness.site import site
from harness.wire import Wire
from upgrade import clock, drop, recording, users
from upgrade.drop import LONDON, PARIS, content, put

PARTNERS = {'bob': {'addresses': [LONDON.user('bob')], 'receipt': True, 'send-as': 'file'},
            'x435': {'addresses': [LONDON.user('buyer')], 'receipt': True, 'send-as': 'x435'},
            'carl': PARIS.user('carl'), 'gone': LONDON.user('nobody')}
SCENARIOS = ('edi', 'doubt', 'denied', 'inherited', 'paused')
MINUTE_MS = 60_000


@contextlib.contextmanager
def serving(mta):
    """Yields a connection to the provider, and a function that returns the RemoteDrop of a mailbox."""
    def drop_of(mailbox):
        partners = PARTNERS if mailbox in SCENARIOS else {'self': LONDON.user(mailbox)}
        Api(mta).call('PATCH', f'/v1/objects{LONDON.mailbox(mailbox)}', ADMITTED)
        made = RemoteDrop(mta, mailbox, partners, wire.at)
        made.configure(in_name='{counter}.edi')
        return made

    with users.terminals(mta) as terminals, Wire(terminals.address, terminals.port) as wire:
        yield wire, drop_of


def send_to_edi(mta, text):
    mta.send(LONDON.user('bob'), [LONDON.user('edi')], text, text)


def exchange_files(mta, folders):
    """Three files await a report or a receipt. One file is not yet sent, and one message not yet fetched."""
    for partner, name in ('bob', 'delivered'), ('carl', 'sent'), ('gone', 'not-delivered'):
        put(folders, partner, name)
    put(folders, 'x435', 'delivered', edim.order())
    send_to_edi(mta, 'fetched')
    wait_for(lambda: all(name == state for name, state in drop.states(folders.once())), 'the reports')
    put(folders, 'bob', 'behind')
    send_to_edi(mta, 'not fetched')


def break_a_submission(wire, folders, name='order', text='in doubt'):
    """The provider does not get the file, but x400drop cannot know that."""
    put(folders, 'bob', name, content(text))
    wire.cuts = lambda data: b'in doubt' in data
    assert folders.run('--once')[0] == 1
    wire.cut_at(None)


def break_three_submissions(wire, folders):
    """x400drop pauses for 3 minutes after the second, and for 6 after the third. Returns when that was."""
    with clock.set_to(clock.now_ms() - 4 * MINUTE_MS):
        break_a_submission(wire, folders, 'first', 'first in doubt')
        break_a_submission(wire, folders, 'second', 'second in doubt')
    break_a_submission(wire, folders, 'third', 'third in doubt')
    return clock.now_ms()


def use_a_wrong_password(folders):
    folders.password.write_text('wrong')
    assert folders.run('--once')[0] == 1


def inherit_a_mailbox(mta, wire, folders):
    """x400drop loses the connection while it fetches one entry, and another client has fetched a second. The
    provider marks both as fetched, so only the record of x400drop distinguishes them."""
    for text in 'interrupted', 'of the other client':
        mta.send(LONDON.user('bob'), [LONDON.user('inherited')], 'order', text)
    with Terminals(LONDON, *wire.target) as terminals:
        client = terminals.p7('inherited')
        client.fetch(client.numbers()[-1], p7.ENVELOPE, p7.CONTENT)
        client.release()
    wire.cuts = lambda data: b'interrupted' in data
    assert folders.run('--once')[0] == 1
    wire.cut_at(None)


def record(world, out):
    mta = world.mta(LONDON, site(LONDON, [PARIS], ('bob', 'buyer', *SCENARIOS), stack={'port': 0},
                                 **{'open-interval': 600})).start()
    with serving(mta) as (wire, drop_of):
        stages = drop.crash_everywhere(mta, drop_of)
        exchange_files(mta, drop_of('edi'))
        break_a_submission(wire, drop_of('doubt'))
        use_a_wrong_password(drop_of('denied'))
        inherit_a_mailbox(mta, wire, drop_of('inherited'))
        paused_ms = break_three_submissions(wire, drop_of('paused'))
    mta.stop()
    kept = world.directory / 'provider'
    shutil.copytree(mta.store, kept / 'store')
    for mailbox in *SCENARIOS, *stages:
        shutil.copytree(mta.directory / f'drop-{mailbox}/folders', kept / mailbox)
    recording.pack(kept, out / 'provider.tar.xz')
    recording.write(out / 'provider.json', {'stages': stages, 'paused-ms': paused_ms,
                                            'distinct-interchanges': True, 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """Yields the running provider, a function that returns a mailbox's recorded folders, and the facts."""
    def recorded(mailbox):
        made = drop_of(mailbox)
        (world.directory / 'provider' / mailbox).rename(made.folders)
        return made

    was = recording.read(release / 'provider.json')
    recording.unpack(release / 'provider.tar.xz', world.directory)
    with clock.set_to(was['made-ms']):
        mta = world.mta(LONDON, site(LONDON), store=world.directory / 'provider/store').start()
        with serving(mta) as (_, drop_of):
            yield mta, recorded, was
