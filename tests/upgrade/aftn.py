# SPDX-License-Identifier: Apache-2.0
"""The states of two x400aftn in the midst of their work, together with the store of their MTA.

G1 has a line with ACK and most of the traffic, and was stopped in order. G2 has folders for a line, and was
killed, so that its state is partly in SQLite's log. Earlier, it was restored from a backup."""
import contextlib
import itertools
import json
import shutil
import signal

from harness import journal
from harness.aftn import CHECK, Message, service
from harness.amhs import Land, address, outward
from harness.api import Api
from harness.circuit import Circuit
from harness.console import trust
from harness.mta import wait_for
from harness.site import Place
from aftn.test_aftn_link import ignore
from upgrade import clock, instances, recording, results
from upgrade.recording import NOWHERE
from upgrade.store import OPERATOR

TABLES = {'journal', 'channel', 'queue', 'plans', "plans WHERE rejected_addressees != ''", 'parts', 'cases',
          'cases WHERE closed_ms', 'memos', 'distress', 'postponed', 'edition_pages',
          *(f"kept WHERE kind = '{k}'"
            for k in ('settings', 'seal', 'tallies', 'silent', 'counted', 'order', 'clock', 'file-names',
                      'admission'))}
BLOCK = 512  # entries, which are enough to get into the text index

# These have passed, and may still be answered.
INWARD, OUTWARD = Message('INWARD', filed='020901'), outward('OUTWARD', filed='020902', optional='1.ABC')
STRANGER = Message('FROM NOWHERE', originator='QQAAFTAA', filed='020903')
ORDER = {'action': 'write', 'draft': {'text': 'SVC ONLY ONCE'}, 'key': 'order-17'}
# These wait for acknowledgements. BAAAFTAA has given one, and that of BAAAFTAB lies at G2.
DISTRESS_IN = Message('MAYDAY IN', 'SS', filed='021001')
DISTRESS_OUT = outward('MAYDAY OUT', 'SS', ['BAAAFTAA', 'BAAAFTAB', 'BAAAFTAC'], filed='021002')
# These are on their way.
SPLIT = outward('\r\n'.join(f'LINE {n:052}' for n in range(70)), filed='021003')
QUEUED, OWED = outward('QUEUED', filed='021004'), Message('OWED', filed='021005')
WRITTEN = {'SVC OWED TO THE LINE': {}, 'URGENT FOR THE LINE': {'priority': 'SS'},
           'OWED TO THE MTA': {'into': 'amhs', 'addressees': 'AAAAMHAA'}}


class TwoCircuits(Circuit):
    """Nothing runs yet. The calendar is just after that instant. line is the kind of G1's circuit."""

    def __init__(self, world, instant_ms, line='ack'):
        super().__init__(world.directory, Land('iutland'))
        self.calendar.advance(instant_ms / 1000 - self.calendar.now())
        other = Place('G2')
        self.objects = self.site()['objects'] | self.objects_of(other, 'IUTAYFYH', ['C=XX; A=ICAO; P=FAR'])
        self.mta = world.mta(self.here, {'objects': self.objects}, prefix=self.calendar.prefix, debug=False)
        trust(self.mta)
        self.centre, self.gateway = self.attach(self.gate, line, {'ack-timeout': 3600})
        self.second_centre, self.second = self.attach(other, 'files', {}, letters=('CIA', 'ICA'))
        self.centres = {'G1': self.centre, 'G2': self.second_centre}
        self.states = {'store': self.mta.store, 'G1': self.gateway.state, 'G2': self.second.state}
        world.mtas[:0] = self.gateway, self.second

    def ask(self, path, gateway='G1', **parameters):
        return super().ask(path, gateway=gateway, **parameters)

    def order(self, order):
        """An order is a repetition only for the same person, whoever runs the test."""
        return Api(self.mta, OPERATOR).post('/v1/aftn/orders', order, gateway='G1')

    def case(self, kind):
        """Waits for an open case of that kind."""
        return wait_for(lambda: [case for case in self.cases() if case['kind'] == kind], kind)[0]['case']

    def file(self, message, **options):
        return self.tester.file(message, when=self.calendar.now(), **options)

    def apply(self, objects):
        self.mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())

    def entries(self, gateway='G1'):
        """The whole journal, oldest first."""
        found, cursor = [], None
        while cursor or not found:
            page = self.ask('/v1/aftn/journal', gateway, limit=200, cursor=cursor)
            found, cursor = found + page['items'], page['next']
            assert found, 'the journal is empty'
        return found[::-1]


def acknowledgement(message, addressee):
    return Message(f'R {message.origin}', 'SS', originator=addressee)


def stored(answer):
    """Without the titles and the offered actions, which are the running program's own words."""
    if isinstance(answer, dict):
        return {name: stored(value) for name, value in answer.items() if name not in ('title', 'actions')}
    return list(map(stored, answer)) if isinstance(answer, list) else answer


def channel(x):
    """The numbers and counts of G1."""
    shown = wait_for(lambda: x.mta.ctl('gateway', 'show', 'G1').get('channel'), 'G1 tells of its channel')
    return {name: shown[name] for name in ('in', 'out', 'cases', 'alarms', 'oldest-open', 'own-waiting')}


def position(x, gateway='G1'):
    """What the control position shows. Of the channel checks, only the numbers."""
    entries = x.entries(gateway)
    cases = [case['case'] for closed in (0, 1)
             for case in x.ask('/v1/aftn/cases', gateway, closed=closed)['items']]
    return {'numbers': [entry.get('number') for entry in entries],
            'entries': {entry['entry']: stored(x.ask(f'/v1/aftn/journal/{entry["entry"]}', gateway))
                        for entry in entries if entry.get('action') != 'channel check'},
            'cases': {case: stored(x.ask(f'/v1/aftn/cases/{case}', gateway)) for case in cases}}


# ---- filling ---------------------------------------------------------------------------------------

def next_file_name(x):
    """Has G2 write a file for its centre."""
    x.mta.ctl('aftn', 'write', '--text', 'SVC WHAT IS MY NAME', '--force', '--gateway', 'G2')
    assert x.second_centre.texts() == ['SVC WHAT IS MY NAME']
    return x.second_centre.collected_names[-1]


def restore_second(x):
    """After a restore, the names of the files jump ahead."""
    backup = x.directory / 'G2.backup'
    assert x.second.run('--backup', backup) == (0, '')
    x.second.stop()
    shutil.rmtree(x.second.state)
    assert x.second.run('--restore', backup)[0] == 0
    x.second.start()
    wait_for(lambda: x.ask('/v1/aftn/cases', 'G2')['items'], 'G2 closes its channel')
    x.mta.ctl('aftn', 'open', '--gateway', 'G2')
    return {'file-name': next_file_name(x)}


def pass_traffic(x):
    """Channel checks then fill the first block of the journal."""
    x.centre.send(INWARD)
    facts = {'inward': x.tester.wait()[0].octets.hex(), 'outward': x.file(OUTWARD).octets.hex()}
    x.order(ORDER)
    facts['outward-number'] = next(sent.number for sent in x.centre.take(2) if sent == OUTWARD)
    x.second_centre.send(Message('BY THE OTHER CIRCUIT'))
    x.tester.wait()
    for _ in range(BLOCK):
        x.centre.send(CHECK)
    x.centre.wait_taken()
    wait_for(lambda: journal.indexed(x.gateway), 'the index')
    return facts


def make_cases(x):
    x.centre.send(STRANGER)
    x.centre.send(Message('GARBLED', filed='02Z904'))
    x.centre.take()
    x.centre.send(service('SVC WHO IS ON DUTY'))
    x.order({'case': x.case('service'), 'action': 'answer', 'draft': {'text': 'SVC ANN'}})
    x.centre.take()
    x.centre.send(Message('TOO LATE', filed='020905'))
    x.tester.report(*x.tester.wait(), (1, 5))
    x.case('not-delivered')
    ignore(x.centre, b'ODD', hangs_up=True)
    x.file(outward('ODD', filed='020906'))
    x.centre.take()
    x.tester.wait()
    x.case('rejected')
    del x.centre.keep
    bounce = results.report('forgotten', address('BAAAFTAA'), address('AAAAMHAA'), results.UNKNOWN_NAME)
    x.tester.transfer(bounce)
    x.case('misrouted')


def let_distress_lapse(x):
    """One addressee acknowledges on the other circuit, and one never."""
    x.file(lapsed := outward('MAYDAY OF OLD', 'SS', ['BAAAFTAA', 'BAAAFTAB'], filed='020907'))
    x.centre.take()
    x.second_centre.send(acknowledgement(lapsed, 'BAAAFTAA'))
    x.tester.wait()
    x.calendar.advance(5 * 60)
    x.order({'case': x.case('unacknowledged'), 'action': 'confirm', 'comment': 'RCC knows'})


def await_acknowledgements(x):
    x.centre.send(DISTRESS_IN)
    [arrived] = x.tester.wait()
    sent = x.file(DISTRESS_OUT)
    x.centre.take()
    x.centre.send(acknowledgement(DISTRESS_OUT, 'BAAAFTAA'))
    x.tester.wait()
    return {'distress-in': arrived.octets.hex(), 'distress-out': sent.octets.hex()}


@contextlib.contextmanager
def hanging(gateway):
    gateway.process.send_signal(signal.SIGSTOP)
    yield
    gateway.process.send_signal(signal.SIGCONT)


def ask_in_vain(x):
    with hanging(x.second):
        x.centre.send(Message('R 010000 AAAAMHAA', 'SS'))
        x.tester.wait()


def interrupt(x):
    """G1 cannot call the MTA any more, and the centre does not confirm the second of three parts."""
    wait_for(lambda: not any(entry['open'] for entry in x.entries()), 'all has been passed on')
    x.mta.wait_idle()
    x.gateway.configure({'mta': f'{x.here.address}:{NOWHERE}'})
    x.gateway.restart()
    unconfirmed = ignore(x.centre, b'END PART 02')
    split = x.file(SPLIT, report=True)
    [first] = x.centre.take()
    wait_for(lambda: unconfirmed, 'the second part')
    x.file(QUEUED)
    x.centre.send(OWED)
    x.centre.wait_taken()
    for text, draft in WRITTEN.items():
        x.order({'action': 'write', 'draft': {'text': text, **draft}})
    return {'split': split.octets.hex(), 'first-part': first.text, 'unconfirmed': unconfirmed[0].hex()}


def postpone(x):
    """G2 dies while it asks G1 for the subject of an acknowledgement."""
    with hanging(x.gateway):
        x.second_centre.send(acknowledgement(DISTRESS_OUT, 'BAAAFTAB'))
        x.second_centre.wait_taken()
        x.second.kill()


def park(x):
    """Over the recording the MTA calls nobody and takes nobody's port, until a test says where all are."""
    x.apply({dn: {**attributes, 'remote-port': NOWHERE} for dn, attributes in x.objects.items()
             if 'remote-port' in attributes} | {x.here.stack: {'local-addresses': ['127.4.0.1'], 'port': 0}})


def record(world, out):
    with TwoCircuits(world, clock.now_ms()) as x:
        for daemon in x.mta, x.gateway, x.second:
            daemon.start()
        x.cases()
        facts = restore_second(x)
        facts |= pass_traffic(x)
        make_cases(x)
        let_distress_lapse(x)
        facts |= await_acknowledgements(x)
        ask_in_vain(x)
        facts |= interrupt(x)
        facts['positions'] = {name: position(x, name) for name in x.centres}
        facts['channel'] = channel(x)
        kept = world.directory / 'aftn'
        kept.mkdir()
        assert x.gateway.run('--backup', kept / 'G1.backup') == (0, '')
        postpone(x)
        x.gateway.stop()
        park(x)
        x.mta.stop()
        for name, directory in x.states.items():
            shutil.copytree(directory, kept / name)
        empty = [name for name in TABLES if not any(journal.rows(g, name) for g in (x.gateway, x.second))]
        assert not empty, f'the recording would lack these: {empty}'
        recording.pack(kept, out / 'aftn.tar.xz')
        recording.write(out / 'aftn.json', {
            **facts, 'made-ms': int(x.calendar.now() * 1000),
            'next': {name: [centre.next_number, centre.expected] for name, centre in x.centres.items()}})


def record_one_gateway(x, out, name, facts):
    """Records a further scenario, in which only G1 takes part. G1 must have ended."""
    kept = x.directory / name
    park(x)
    x.mta.stop()
    shutil.copytree(x.mta.store, kept / 'store')
    shutil.copytree(x.gateway.state, kept / 'state')
    recording.pack(kept, out / f'{name}.tar.xz')
    recording.write(out / f'{name}.json', {**facts, 'next': [x.centre.next_number, x.centre.expected],
                                           'made-ms': int(x.calendar.now() * 1000)})


# ---- opening ---------------------------------------------------------------------------------------

def reseal(state):
    """x400aftn knows a copy of its state by the inode and the birth of an empty file, and keeps it from the
    line. An upgrade makes no copy, so the state is told those of the unpacked file."""
    [seal] = state.glob('seal.*')
    inode, birth = instances.identity(seal).split()
    text = f'{seal.name} {inode} {birth[:-10]}.{int(birth[-9:])}'
    instances.update_gateway(state, "UPDATE kept SET value = ? WHERE kind = 'seal'", text.encode())


@contextlib.contextmanager
def opened(world, release):
    """(TwoCircuits over the recording, what the release said of it). x400d runs, the gateways do not."""
    was = recording.read(release / 'aftn.json')
    recording.unpack(release / 'aftn.tar.xz', world.directory)
    with TwoCircuits(world, was['made-ms']) as x:
        for name, directory in x.states.items():
            (world.directory / 'aftn' / name).rename(directory)
        for name, centre in x.centres.items():
            reseal(x.states[name])
            centre.next_number, centre.expected = was['next'][name]
        instances.keep(x.mta.store, x.directory)
        x.tester.local_ids = (f'later.{n}' for n in itertools.count())
        x.mta.start()
        x.apply(x.objects)
        yield x, was
        for daemon in x.gateway, x.second, x.mta:
            daemon.stop()
        assert not x.centre.faults + x.second_centre.faults


@contextlib.contextmanager
def one_gateway_opened(world, release, name, line='ack', state='state'):
    """Yields TwoCircuits over a scenario with only G1, and the facts. x400d runs, and the gateways do not.
    state names the gateway's directory in the archive."""
    was, kept = recording.read(release / f'{name}.json'), world.directory / name
    recording.unpack(release / f'{name}.tar.xz', world.directory)
    with TwoCircuits(world, was['made-ms'], line) as x:
        (kept / 'store').rename(x.mta.store)
        reseal((kept / state).rename(x.gateway.state))
        instances.keep(x.mta.store, x.directory)
        x.centre.next_number, x.centre.expected = was['next']
        x.tester.local_ids = (f'later.{n}' for n in itertools.count())
        x.mta.start()
        x.apply(x.objects)
        yield x, was
        x.gateway.stop()
        x.mta.stop()
        assert not x.centre.faults
