# SPDX-License-Identifier: Apache-2.0
"""Mail of which x400gw does not know whether the MTA has it: the state, and the APDUs as they were sent."""
import contextlib

from harness.crossing import SENDER, Crossing
from harness.p1server import P1Server
from harness.site import free_port
from harness.steps import hang_up
from upgrade import clock, gateway, recording


def prepare(x):
    file = x.mta.directory / 'carl.yaml'
    recording.write(file, {'objects': {x.here.mailbox('carl'): {'addresses': [x.here.user('carl')]}}})
    x.mta.ctl('apply', file)
    return x


def mails(x):
    """name: (sender, users, mail, number of APDUs). Releases differ in how they read the fields."""
    x.mta.send(x.here.user('ann'), [x.x400('eve')], 'will fail', 'hello\r\n')
    header = bytes(x.wait_mails(1)[0].data).partition(b'\r\n\r\n')[0].decode()
    listed = 'Sender: list@example.org\r\nCc: a@example.org; b@example.org\r\n'
    blind = f'Bcc: {x.internet("ann")}, x@example.org; {x.internet("bob")}\r\n'
    return {'listed': (SENDER, ['ann', 'bob'], gateway.letter('listed', listed), 1),
            'blind': (SENDER, ['ann', 'bob', 'carl'], gateway.letter('blind', blind), 2),
            'absent': ('', ['bob'], gateway.letter('absent', listed), 1),
            'notice': ('', ['ann'], gateway.notice({'header': header}), 1)}


def record(world, out):
    """In the place of x400d, a server takes the APDUs and does not acknowledge the last of each mail."""
    def take(octets):
        taken.append(octets.hex())
        if len(taken) == count:
            hang_up()

    with contextlib.ExitStack() as stack:
        x = prepare(Crossing(world, stack, {}, tapped=False))
        wanted, facts = mails(x), {}
        x.mta.wait_idle()
        x.gateway.stop()
        x.here.port = free_port(x.here.address)
        x.gateway.configure({'mta': f'{x.here.address}:{x.here.port}'})
        stack.enter_context(contextlib.closing(P1Server(x.here, take)))
        x.gateway.start()
        for name, (sender, users, mail, count) in wanted.items():
            taken = []
            assert set(x.codes(mail.encode(), users, sender=sender)) == {'451 4.4.1'}
            facts[name] = {'sender': sender, 'users': users, 'mail': mail, 'apdus': taken}
        x.gateway.stop()
        x.mta.kill()
    recording.pack(x.gateway.state, out / 'in-flight.tar.xz')
    recording.write(out / 'in-flight.json', {'mails': facts, 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """(a Crossing whose gateway has the recorded state, the mails). Its x400d has nothing yet."""
    was = recording.read(release / 'in-flight.json')
    recording.unpack(release / 'in-flight.tar.xz', world.directory)
    with clock.set_to(was['made-ms']), contextlib.ExitStack() as stack:
        node = {'state': str(world.directory / 'in-flight')}
        yield prepare(Crossing(world, stack, node, tapped=False)), was['mails']
