# SPDX-License-Identifier: Apache-2.0
"""The folders of x400drop, together with the store of the MTA that has their mailboxes.

Those of the mailbox "edi" have files in every state that a user can see. The stages between these last only
for a moment, so each has a mailbox and folders of its own, in which x400drop was killed at that moment."""
import contextlib
import itertools
import json
import os
import re
import shutil
import zlib

from harness import apdu
from harness.drop import ORDER, Drop, order
from harness.mta import wait_for
from harness.p1client import P1Client
from harness.site import site
from upgrade import clock, instances, recording, store

# The build of a release has no tests, so the library that kills x400drop comes from this tree's build.
FAULTY = recording.ROOT / 'build/tests/system/faulty-steps.so'
LONDON, PARIS, _ = store.places()
PARTNERS = {'bob': {'addresses': [LONDON.user('bob')], 'receipt': True, 'send-as': 'file'},
            'quiet': {'addresses': [LONDON.user('cy')], 'report': 'non-delivery', 'send-as': 'binary'},
            'carl': PARIS.user('carl'), 'gone': LONDON.user('nobody'), 'all': LONDON.user('all')}


def content(name):
    """Each name gives another interchange, because x400drop holds a repeated one."""
    return order(zlib.crc32(name.encode())) + name.encode()


def recorded_content(was, name):
    """In the recordings up to 0.8.0, all files have the same interchange."""
    return content(name) if was.get('distinct-interchanges') else ORDER + name.encode()


def put(drop, partner, name, octets=None):
    """x400drop remembers a file's time to the nanosecond, but the archive is exact only in whole seconds."""
    path = drop.put(partner, name, content(name) if octets is None else octets)
    os.utime(path, (int(clock.now()),) * 2)


def killed(drop, library=FAULTY, **fault):
    return drop.run('--once', LD_PRELOAD=f'{os.environ["LD_PRELOAD"]} {library}', **fault)[0] == -9


def states(drop):
    return sorted([status['file'], status['state']] for status in drop.statuses('*'))


def visible(drop):
    """The files that are for the user's programs to read."""
    return {str(path.relative_to(drop.folders)): path.read_bytes()
            for path in drop.folders.glob('[!.]*/*/*') if path.parent.name != 'out'}


def from_carl(mta, octets):
    with P1Client(LONDON.address, mta.listening_port(), source=PARIS.address) as client:
        client.bind(PARIS.name, PARIS.password)
        client.transfer(octets)
        client.release()


def entry_at_bob(drop, mta, name):
    [status] = drop.statuses('bob', name)
    return store.entry_of(mta, 'bob', status['mts-id'])


# ---- the states that a user sees; each file is named after its own ---------------------------------

def leave_uncertain(drop, octets=None):
    """The answer to a submission is lost, and x400drop is back only a day later."""
    with clock.set_to(clock.now_ms() - store.DAY_MS):
        put(drop, 'quiet', 'uncertain', octets)
        assert killed(drop, KILL_ON='"mts-id"')
    drop.once()


def send(mta, drop):
    mta.ctl('set', 'bob', 'non-receipts=true')
    mta.ctl('add', 'list', 'all', '--address', LONDON.user('all'), '--member', 'ann',
            '--member', LONDON.user('nobody'))
    for partner, name in (('bob', 'delivered'), ('bob', 'read'), ('bob', 'not-read'), ('carl', 'sent'),
                          ('gone', 'not-delivered'), ('all', 'member-failed')):
        put(drop, partner, name)
    put(drop, 'bob', 'refused', b'')
    drop.once()
    mta.ctl('mailbox', 'confirm', 'bob', entry_at_bob(drop, mta, 'read'))
    mta.ctl('mailbox', 'delete', 'bob', entry_at_bob(drop, mta, 'not-read'))
    wait_for(lambda: all(name == state.replace('pending', 'sent') for name, state in states(drop.once())),
             'each file has its state')


def receive(mta, drop):
    """Gives the APDU of Carl's file."""
    carl, edi = PARIS.user('carl'), LONDON.user('edi')
    octets = apdu.message(carl, [edi], 'invoice', apdu.ipm(carl, [edi], 'invoice', b'x'), when=clock.now())
    from_carl(mta, octets)
    mta.send(LONDON.user('ann'), [edi], 'from a stranger')
    drop.once()
    return octets.hex()


def leave_waiting(mta, drop):
    """One file is taken while the store is full, the next stays in "out", and mail is not fetched yet."""
    mta.ctl('set', LONDON.server, 'minimum-free-disk=1000000')
    put(drop, 'bob', 'waiting')
    assert drop.run('--once')[0] == 1
    put(drop, 'bob', 'behind')
    mta.ctl('set', LONDON.server, 'minimum-free-disk=1')
    mta.send(LONDON.user('bob'), [LONDON.user('edi')], 'not fetched', 'not fetched')


# ---- the stages between them -----------------------------------------------------------------------

def to_itself(mta, mailbox, settings):
    """So one file passes all stages of both directions."""
    return Drop(mta, mailbox, {'self': LONDON.user(mailbox)}, **settings)


def stage(mta, drop, mailbox):
    """What tells one stage from another: the files without their numbers, the states, and the mailbox."""
    names = (str(path.relative_to(drop.folders)) for path in drop.folders.glob('*/*/**/*'))
    due = [json.loads(path.read_text()) for path in drop.folders.glob('.work/due/*')]
    return {'files': sorted(re.sub(r'\w*\d[\w-]*', 'N', name) for name in names),
            'due': [record['state'] for record in due],
            'in-doubt': any('doubt-ms' in record['own'] for record in due),
            'states': drop.states('self'),
            'mailbox': [[entry['kind'], entry['read']] for entry in mta.entries(mailbox)]}


def crash_everywhere(mta, drop_of):
    """Kills x400drop at each of its steps, and keeps the folders if their stage is new. Gives the stages, by
    mailbox."""
    stages = {}
    for step in itertools.count(1):
        mailbox = f'step{step:03}'
        mta.ctl('add', 'mailbox', mailbox, '--address', LONDON.user(mailbox))
        drop = drop_of(mailbox).once()
        put(drop, 'self', 'order', content(mailbox))
        if not killed(drop, KILL_AT=str(step)):
            assert stages, f'x400drop was not killed; is {FAULTY} built?'
            return stages
        if (found := stage(mta, drop, mailbox)) in stages.values():
            mta.ctl('leave', mailbox, '--delete-mail')
        else:
            stages[mailbox] = found


def lose_answer(mta):
    """No report will tell that x400d has this file, so only the key of the submission can."""
    drop = Drop(mta, 'unanswered', PARTNERS)
    put(drop, 'quiet', 'order')
    assert killed(drop, KILL_ON='"mts-id"')


def record(world, out):
    mta = world.mta(LONDON, site(LONDON, [PARIS], ('ann', 'bob', 'cy', 'edi', 'unanswered'),
                                 stack={'port': 0}, **{'open-interval': 600})).start()
    stages = crash_everywhere(mta, lambda mailbox: to_itself(mta, mailbox, {}))
    lose_answer(mta)
    drop = Drop(mta, 'edi', PARTNERS)
    leave_uncertain(drop)
    send(mta, drop)
    received = receive(mta, drop)
    leave_waiting(mta, drop)
    mta.stop()
    kept = world.directory / 'drop'
    shutil.copytree(mta.store, kept / 'store')
    for mailbox in 'edi', 'unanswered', *stages:
        shutil.copytree(mta.directory / f'drop-{mailbox}/folders', kept / mailbox)
    recording.pack(kept, out / 'drop.tar.xz')
    recording.write(out / 'drop.json', {'stages': stages, 'stage-settings': {}, 'states': states(drop),
                                        'distinct-interchanges': True, 'received': received,
                                        'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """(the running MTA, a function that gives the Drop of a mailbox, what the release said of them)"""
    def drop_of(mailbox):
        if mailbox in was['stages']:
            drop = to_itself(mta, mailbox, was.get('stage-settings', {}))
        else:
            drop = Drop(mta, mailbox, PARTNERS)
        (kept / mailbox).rename(drop.folders)
        return drop

    was, kept = recording.read(release / 'drop.json'), world.directory / 'drop'
    recording.unpack(release / 'drop.tar.xz', world.directory)
    instances.keep(kept / 'store', world.directory,
                   lambda folders: kept / folders.parent.name.removeprefix('drop-'))
    with clock.set_to(was['made-ms']):
        mta = world.mta(LONDON, site(LONDON), store=kept / 'store').start()
        yield mta, drop_of, was
