# SPDX-License-Identifier: Apache-2.0
"""The command lines of the programs: options, exit statuses, and the fields of --json."""
import json
import re
import subprocess

from harness.circuit import AftnGateway
from harness.console import X400ADMIN
from harness.drop import X400DROP
from harness.gateway import X400GW, gateway_objects
from harness.mta import HANGS, X400CTL, X400D, X400DUMP, X400LOAD, wait_for
from harness.p1server import P1Server
from harness.site import Place, connector
from harness.swim import X400SWIM
from agents.test_x400ua import X400UA
from upgrade import recording
from upgrade.compare import fields

PROGRAMS = {path.name: path for path in (X400D, X400CTL, X400DUMP, X400LOAD, X400GW, X400ADMIN, X400UA,
                                         X400DROP, AftnGateway.program, X400SWIM)}
CARL = Place('paris', port=1, country='FR').user('carl')
# The first shows a screen, three write octets, and the last needs a damaged store.
UNTOURED = ('top', 'mailbox export', 'orphans export', 'queue export', 'archive delete')
# These speak snmpd's protocol, need an LDAP server, and need an alert that takes minutes to appear.
UNTOURED += ('snmp', 'sync', 'dismiss')
# Of the commands of x400drop only "find" has --json, and drop_history.py records its output.
UNTOURED += tuple(f'x400drop {verb}' for verb in 'find resend withdraw status password setup'.split())


def run(*command):
    return subprocess.run(list(map(str, command)), stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          errors='replace', timeout=HANGS, check=False)


def options(program, *words):
    """Each as "--name", with "-n --name" if it has a letter, and "--name=" if it takes a value."""
    found = set()
    for letter, name, value in re.findall(r'^ +(?:(-\w), )?(--[a-z][a-z-]*)( [A-Z]+\b)?',
                                          run(program, *words, '--help').stdout, re.M):
        found.update([name, f'{letter} {name}'.strip(), name + '=' * bool(value)])
    return sorted(found)


def command_names(program):
    overview = run(program, '--help').stdout.split('commands:')[1].split('options of every command')[0]
    return re.findall(r'^  ([a-z][a-z-]*(?: [a-z][a-z-]*)*)', overview, re.M)


def drop_commands():
    """x400drop has one help text for all commands, whose synopses name the options."""
    text = run(X400DROP, '--help').stdout
    synopses, criteria = text.split('\n\n')[0], re.search(r'^CRITERIA.*?\n\n', text, re.M | re.S)[0]
    found = {}
    for synopsis in synopses.replace('CRITERIA', criteria).split('x400drop ')[1:]:
        if name := re.match(r'[a-z]+', synopsis):
            found[f'x400drop {name[0]}'] = sorted(set(re.findall(r'--[a-z][a-z-]*', synopsis)))
    return found


def usage():
    commands = {name: options(X400CTL, *name.split()) for name in command_names(X400CTL)}
    commands |= {f'x400ua {name}': options(X400UA, name) for name in command_names(X400UA)}
    commands |= drop_commands()
    return {'options': {name: options(program) for name, program in PROGRAMS.items()}, 'commands': commands}


def documented_statuses(manuals):
    found = {}
    for name in PROGRAMS:
        [page] = manuals.glob(f'{name}.[18]')
        section = page.read_text().split('.Sh EXIT STATUS\n')[1].split('.Sh ')[0]
        numbers = re.findall(r'^\.It (\d+)$' if '.It' in section else r'\b(\d+) ', section, re.M)
        found[name] = sorted(map(int, numbers))
    return found


def statuses(mta, was):
    """{case: the exit status}. It leaves the MTA drained."""
    here = mta.directory
    (here / 'wrong.yaml').write_text('no-such-key: 1\n')
    (here / 'cut.ber').write_bytes(bytes.fromhex(was['received'])[:-9])
    (here / 'gateway.yaml').write_text(json.dumps({
        'remote-mta-name': 'L', 'remote-password': 'p', 'control': str(here / 'none'),
        'state': str(here / 'none/state'), 'lmtp': str(here / 'none/lmtp'), 'smtp': str(here / 'none/smtp'),
        'p1-listen': f'{mta.place.address}:1', 'mta': f'{mta.place.address}:1'}))
    (here / 'console.yaml').write_text(json.dumps(dict.fromkeys(('control', 'state'), str(here / 'none'))))
    ctl = [X400CTL, '--socket', mta.socket]
    (here / 'ann.yaml').write_text(json.dumps({'server': f'{mta.place.address}:1', 'user': CARL}))
    (here / 'password').write_text('secret\n')
    ua = [X400UA, 'status', '--password-file', here / 'password', '--profile']
    cases = {
        **{f'{name} --version': [program, '--version'] for name, program in PROGRAMS.items()},
        **{f'{name} with an unknown option': [program, '--no-such'] for name, program in PROGRAMS.items()},
        **{f'{name} with a wrong setting': [PROGRAMS[name], '-t', '-c', here / 'wrong.yaml']
           for name in ('x400d', 'x400gw', 'x400-admin', 'x400aftn', 'x400swim', 'x400drop')},
        'x400d on a store that is in use': [X400D, '-c', mta.config],
        'x400gw without a place for its state': [X400GW, '-c', here / 'gateway.yaml'],
        'x400-admin without x400d': [X400ADMIN, '-c', here / 'console.yaml', '--remove-totp', 'ada'],
        'x400ctl about an unknown object': [*ctl, 'show', '/o=Nowhere'],
        'x400ctl without x400d': [X400CTL, '--socket', here / 'none', 'status'],
        'x400ctl with a wrong configuration': [*ctl, 'set', 'to paris', 'window-size=0'],
        'x400ua without a server': [*ua, here / 'ann.yaml'],
        'x400ua with a wrong setting': [*ua, here / 'wrong.yaml'],
        'x400ctl health without x400d': [X400CTL, '--socket', here / 'none', 'health'],
        'x400dump of a cut APDU': [X400DUMP, '-t', 'tree', here / 'cut.ber'],
        'x400dump of no file': [X400DUMP, here / 'none'],
        'x400load that is refused': [X400LOAD, '--to', f'{mta.place.address}:{mta.listening_port()}',
                                     '--recipient', CARL],
        'x400ctl node drain': [*ctl, 'node', 'drain'],
        'x400ctl node ready, of a drained node': [*ctl, 'node', 'ready'],
    }
    return {case: run(*command).returncode for case, command in cases.items()}


class Tour:
    """Runs commands of x400ctl, and notes the fields of --json. Its own parts need a recorded store."""

    def __init__(self, mta, was):
        self.mta, self.was, self.seen = mta, was, {}

    def ctl(self, command, *arguments, **options):
        code, out, err = self.mta.run('--json', *command.split(), *arguments, **options)
        assert code == 0, f'x400ctl {command}: {out}{err}'
        return self.note(command, out)

    def note(self, command, out):
        answers, rest = [], out.strip()
        while rest:  # some commands print one value after the other
            assert rest[0] in '[{', f'{command} prints no JSON: {out}'
            answer, end = json.JSONDecoder().raw_decode(rest)
            answers, rest = [*answers, answer], rest[end:].lstrip()
        # The members of "skipped" are sentences for people, which may change.
        found = {field for answer in answers for field in fields(answer) if '.skipped.' not in field}
        if command == 'node list':  # After a restore, it takes a moment to report the possible loss.
            found = {field for field in found if '.problems[]' not in field}
        if command.startswith('events'):  # which events there are depends on the moment
            found = {field for field in found if '.fields.' not in field}
        self.seen[command] = sorted(found.union(self.seen.get(command, [])))
        return answers[0] if answers else None

    def look(self):
        wait_for(lambda: sum('failure' in row for row in self.mta.ctl('connector', 'list')) == 2,
                 'the calls to Paris and Rome have failed')
        for command in ('status', 'node list', 'node ready', 'export', 'show', 'revisions', 'connector list',
                        'list', 'mailbox list', 'archive list'):
            self.ctl(command)
        for item in self.ctl('queue list')['items']:
            self.ctl('queue show', item['item'])
        for user in 'ann', 'dan':
            for entry in self.ctl('mailbox list', user):
                self.ctl('mailbox read', user, entry['entry'], '--peek', '--envelope')
        for mts_id in self.was['sent'].values():
            self.ctl('track', mts_id)
        self.ctl('track', '--from', 'ann')
        self.ctl('events', '--limit', 1000)
        self.ctl('events explain', 20030)
        self.ctl('show', 'to paris')
        self.ctl('connector show', 'to berne')
        self.ctl('list', 'team')
        self.ctl('revision show', 2)
        self.ctl('revision compare', 1)
        for address in self.mta.place.user('cy'), CARL:
            self.ctl('route', address)

    def mail(self):
        ann, bob, here = self.mta.place.user('ann'), self.mta.place.user('bob'), self.mta.directory
        self.ctl('send', '--from', ann, '--to', bob, '--subject', 'x', '--text', 'x', '--receipt')
        self.ctl('mailbox confirm', 'bob', 'last')
        self.ctl('mailbox reply', 'bob', 'last', '--text', 'x')
        self.ctl('mailbox delete', 'bob', 'last')
        self.ctl('probe', '--from', ann, '--to', bob)
        self.ctl('archive export', '--filter', 'subject:confirmed', '--directory', here / 'inquiry')
        self.ctl('backup', here / 'backup.tar')
        (here / 'received.ber').write_bytes(bytes.fromhex(self.was['received']))
        self.note('x400dump', run(X400DUMP, '--json', here / 'received.ber').stdout)

    def change(self):
        new = self.mta.send(self.mta.place.user('ann'), [CARL])  # after a start the others are in doubt
        item = {row['mts-id']: row['item'] for row in self.mta.queue()}
        ready, large = item[new], item[self.was['sent']['large']]
        self.ctl('queue hold', ready)
        self.ctl('queue release', ready)
        self.ctl('queue priority', ready, '--priority', 'urgent')
        self.mta.ctl('set', 'to berne', 'address-spaces=C=FR')
        self.ctl('queue reroute', ready, '--to', 'to berne')
        self.ctl('queue return', item[self.was['sent']['held']])
        self.ctl('queue delete', large)
        self.ctl('acknowledge', 'quarantine', '--comment', 'seen')
        self.ctl('events ack', '--filter', 'severity:warning')
        for action in 'pause', 'resume', 'open', 'close', 'disable', 'enable':
            self.ctl(f'connector {action}', 'to paris')
        self.ctl('set', 'bob', 'quota=100')
        self.ctl('revision revert', self.mta.ctl('status')['revision'])
        self.ctl('delete', 'cy')

    def with_a_neighbour(self):
        here, gate, file = self.mta.place, Place('gate'), self.mta.directory / 'more.yaml'
        objects = gateway_objects(here, gate)
        objects[here.connector(gate)]['disconnect-timeout'] = 600
        load = Place('LOAD', port=1)
        objects[here.connector(load)] = connector(here, load, **{'two-way-alternate': True})
        recording.write(file, {'objects': objects})
        self.ctl('apply', file)
        self.ctl('gateway map', 'eve@example.org')
        self.ctl('gateway map', here.user('ann'))
        file.write_text('example.com#PRMD$EXAMPLE.ADMD$ .C$GB#\n')
        self.ctl('gateway import', file)
        self.ctl('connector collect', 'to LOAD')
        server = P1Server(gate, lambda _: None)
        try:
            self.ctl('ping', 'to gate')
            self.ctl('connector open', 'to gate')
            wait_for(lambda: 'open' in [a['state'] for a in self.mta.ctl('associations')], 'an association')
            self.ctl('associations')
        finally:
            server.close()
        self.note('x400load', run(X400LOAD, '--json', '--to', f'{here.address}:{self.mta.listening_port()}',
                                  '--from', load.address, '-w', load.password, '-R', here.user('bob')).stdout)

    def nodes(self):
        self.ctl('node drain')
        self.ctl('node resume')
        # The exit status is the answer, which depends on how long the node has been running.
        self.note('node claim', self.mta.run('--json', 'node', 'claim', self.mta.place.address, 'london')[1])
        self.ctl('node missing', 'node-b', '--planned', 'witness')


def forget_a_node(mta, other):
    """The one command that needs a second node: other, which is not started yet."""
    other.start().stop()
    tour = Tour(mta, {})
    wait_for(lambda: 'stopped' in [node['state'] for node in mta.ctl('node', 'list')], 'the node has left')
    tour.ctl('node list')
    tour.ctl('node forget', other.directory.name)
    return tour.seen


def json_answers(mta, was):
    tour = Tour(mta, was)
    for part in tour.look, tour.mail, tour.change, tour.with_a_neighbour, tour.nodes:
        part()
    return tour.seen
