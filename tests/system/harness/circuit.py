# SPDX-License-Identifier: Apache-2.0
"""A communication centre under test, with the names of tests/interop/aftn:

    AFTN centre (BA..., BC...) -- x400aftn G1 -- x400d (IU...) -- three testers (AA..., AB..., AC...)"""
import contextlib

from upgrade.clock import Calendar

from . import aftn
from .amc import TABLES
from .amhs import AtsTester, Land, address, outward
from .api import Api
from .gateway import Gateway
from .kit import Kit
from .mta import BUILD, wait_for
from .site import Place, connector, site
from .steps import Tap

CHANNEL_UP = 20542
AFTNLANDS = [f'C=XX; A=ICAO; P=AFTNLAND-{n}' for n in (1, 2, 3)]


class AftnGateway(Gateway):
    program, started = BUILD / 'src/prog/x400aftn/x400aftn', 20540


def channel_keys(centre):
    """What the gateway's node file must say to reach that centre."""
    keys = {'circuit-in': centre.our_letters, 'circuit-out': centre.their_letters, 'digits': centre.digits,
            'centre-address': aftn.CENTRE, 'format': 'ita-2' if centre.form == aftn.ITA2 else 'ia-5'}
    if isinstance(centre, aftn.FileCentre):
        return {**keys, 'files-in': str(centre.to_gateway), 'files-out': str(centre.from_gateway)}
    return {**keys, 'ack': centre.ack, 'listen' if centre.calls else 'call': '{}:{}'.format(*centre.address)}


def centre_objects(here, testers, **options):
    """The MTA of a centre with its neighbours, mailboxes and address tables, but without a gateway."""
    objects = site(here, [tester.place for tester in testers], ['control'], **options,
                   **{'max-associations': 1})['objects']
    objects[here.base] = {'gdi': {'country': 'XX', 'admd': 'ICAO', 'prmd': here.prmd}}
    objects[here.mailbox('IUTAMHAA')] = {'addresses': [address('IUTAMHAA')]}
    objects[f'{here.base}/cn=Configuration/cn=AFTN Tables/cn=first'] = {
        name: (TABLES / f'{file}.csv').read_text().splitlines() for name, file in (
            ('domains', 'AmhsMdRegister'), ('locations', 'AmhsCaasTables'), ('users', 'UserAddresses'))}
    return objects


class Circuit(contextlib.ExitStack):
    """x400d has the mailboxes "control" and IUTAMHAA. here is its place; the others get addresses of their
    own, unless one is given for all."""

    def __init__(self, directory, here, **where):
        super().__init__()
        self.directory, self.here, self.where = directory, here, where
        self.testers = [AtsTester(Land(f'amhsland-{n}', **where), here) for n in (1, 2, 3)]
        self.tester = self.testers[0]
        for tester in self.testers:
            self.callback(tester.server.close)
        # No test must meet midnight or a channel check by chance, so it is a minute past an hour. That hour
        # is not the last of the day, because some tests let more than an hour pass.
        self.calendar = Calendar(directory / 'calendar')
        time_of_day = self.calendar.now() % 86400
        hour = min(max(time_of_day // 3600, 1), 22)
        self.calendar.advance(hour * 3600 + 60 - time_of_day)
        self.mta = self.gateway = self.centre = self.to_mta = self.to_gateway = None
        self.gate = Place('G1', **where)

    def site(self, **options):
        objects = centre_objects(self.here, self.testers, **options)
        return {'objects': objects | self.objects_of(self.gate, aftn.GATEWAY, AFTNLANDS)}

    def dn(self, gate):
        return f'{self.here.base}/cn=Configuration/cn=AFTN Gateways/cn={gate.name}'

    def objects_of(self, gate, letters, spaces):
        return {self.dn(gate): {'aftn-address': letters, 'control-position': self.here.user('control')},
                self.here.connector(gate): connector(self.here, gate, **{
                    'address-spaces': spaces, 'max-associations': 2, 'max-transfer-retries': 1000,
                    'keep-order': True, 'extensions': 'all', 'reroute-deferred': True})}

    def attach(self, gate, kind, node, **options):
        """A centre, and its gateway, which does not run yet. kind is "plain", "ack" or "files"."""
        centre = (aftn.FileCentre(self.directory / f'{gate.name}-files', **options) if kind == 'files' else
                  aftn.TcpCentre(kind == 'ack', **options))
        self.callback(centre.close)
        node = {'lmtp': None, 'gateway': self.dn(gate), 'check-interval': 0, 'compact-part-marks': False,
                **channel_keys(centre), **node}
        gateway = AftnGateway(gate, self.directory / gate.name, self.mta, node, self.calendar.prefix)
        self.callback(gateway.kill)
        return centre, gateway

    def kit_as_centre(self, centre, to, *options):
        """x400load takes the place of that centre."""
        centre.close()
        line = 'listen={}:{}'.format(*centre.address) + ',ack' * centre.ack
        return self.enter_context(Kit(
            '--circuit', line, '-O', 'BAAAFTAA', '-R', to, '--hold', '1d', *options))

    def kit_as_tester(self, *options):
        """x400load sends to the AFTN in the name of the first tester."""
        place = self.tester.place
        return self.enter_context(Kit(
            '--ats', '--to', f'{self.here.address}:{self.here.port}', '--from', place.address,
            '-n', place.name, '-w', place.password, '-O', address('AAAAMHAA'), '-R', address('BAAAFTAA'),
            *options))

    def tap(self):
        """P1 goes through to_mta and to_gateway. Gives the keys for the gateway's node file."""
        gate, listener = self.gate, Place(self.gate.name, port=self.gate.port)
        self.to_mta = self.enter_context(contextlib.closing(Tap(gate, self.here, (listener.address, 0))))
        self.to_gateway = self.enter_context(contextlib.closing(
            Tap(listener, listener, (gate.address, gate.port))))
        return {'mta': str(self.to_mta), 'p1-listen': f'{listener.address}:{gate.port}'}

    def wait_connected(self):
        wait_for(lambda: getattr(self.centre, 'connection', True), 'the channel is up')

    def cut(self, centre, name):
        """Stops the centre, and waits until the gateway with that name has aborted the MTA's associations.
        A message that crossed the abort would be in doubt, and would wait for that gateway."""
        centre.close()
        wait_for(lambda: any(gateway['name'] == name and gateway['state'] == 'blocked'
                             for gateway in self.mta.ctl('aftn', 'status')), f'{name} notices the outage')
        wait_for(lambda: not self.mta.ctl('connector', 'show', f'to {name}')['associations'],
                 f'{name} aborts its associations')

    def nothing_more(self):
        """A last message in each direction would come behind anything that is still on its way."""
        self.centre.send(aftn.Message('LAST', 'KK'))
        assert self.tester.messages() == [aftn.Message('LAST', 'KK')]
        self.tester.file(outward('LAST', 'KK', filed='010101'))
        assert self.centre.texts() == ['LAST']
        self.mta.wait_idle()
        assert not self.centre.received and not any(tester.received for tester in self.testers)

    def ask(self, path, **parameters):
        def answer():
            got = Api(self.mta).exchange('GET', path, None, {}, parameters)
            return got.status == 200 and got
        return wait_for(answer, f'{path} is answered').body

    def cases(self):
        return self.ask('/v1/aftn/cases')['items']

    def journal(self, words, **parameters):
        """All matches. A page ends after 0.2 s of searching, even if it is still empty."""
        found, cursor = [], None
        while True:
            page = self.ask('/v1/aftn/journal', filter=words, cursor=cursor, **parameters)
            found, cursor = found + page['items'], page['next']
            if not cursor:
                return found

    @contextlib.contextmanager
    def new_case(self, words=''):
        before = {case['case'] for case in self.cases()}
        yield
        wait_for(lambda: any(words in str(case) for case in self.cases() if case['case'] not in before),
                 f'a new case that says "{words}"')

    def wait_attention(self, rule):
        wait_for(lambda: f"'{rule}'" in str(self.ask('/v1/attention')), f'{rule} needs attention')


def circuits(world):
    """Starts all. node: further keys of the gateway's node file; second: the address spaces of a gateway G2,
    which is then x.second with x.second_centre; options: those of the centre."""
    def start(kind='ack', node=(), tapped=False, second=None, **options):
        ours, other = x.site(), Place('G2')
        if second:
            ours['objects'] |= x.objects_of(other, 'IUTAYFYH', second)
        x.mta = world.mta(x.here, ours, prefix=x.calendar.prefix, debug=False).start()
        x.centre, x.gateway = x.attach(x.gate, kind, dict(node) | (x.tap() if tapped else {}), **options)
        world.mtas.insert(0, x.gateway)
        x.gateway.start()
        if second:
            x.second_centre, x.second = x.attach(other, kind, dict(node), letters=('CIA', 'ICA'))
            world.mtas.insert(0, x.second)
            x.second.start()
        x.wait_connected()
        # A centre sees the connection before its gateway accepts mail for the channel.
        for gateway in [x.gateway, x.second] if second else [x.gateway]:
            gateway.wait_event(CHANNEL_UP)
        return x

    with Circuit(world.directory, Land('iutland')) as x:
        yield start
        for daemon in world.mtas:
            daemon.stop()
        assert not (x.centre and x.centre.faults), x.centre.faults
