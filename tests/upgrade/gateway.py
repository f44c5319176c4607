# SPDX-License-Identifier: Apache-2.0
"""The state of x400gw, after mail has crossed in both directions and some has been interrupted."""
import contextlib
import email
import email.utils
import re
import uuid

from harness import apdu
from harness.crossing import SENDER, Crossing
from harness.gateway import DOMAIN
from harness.mta import wait_for
from harness.p1client import P1Error
from harness.p1server import P1Server
from harness.site import Place, connector
from harness.steps import hang_up
from upgrade import clock, instances, recording, results

DEFERRED = 20522  # event number
ZOE = 'zoe@example.org'
LONG_NAME = '/G=Maximiliane/S=Featherstonehaugh/OU1=Purchasing/O=Test/PRMD=LONDON/ADMD= /C=GB/'
SPACED_NAME = '/G=Jan/S=van Dijk/O=Test/PRMD=LONDON/ADMD= /C=GB/'
LONG_ID = f'<{"a-long-identifier." * 5}1@example.org>'  # an IPM identifier has 64 characters
ROOT_ID, WAITING_ID, ENVID = '<first@example.org>', '<waiting@example.org>', 'order-17'


def letter(subject, fields='', body='hello\r\n'):
    date = email.utils.formatdate(clock.now())
    return (f'Received: by mail.example.org; {date}\r\nDate: {date}\r\nFrom: {SENDER}\r\n'
            f'Subject: {subject}\r\n{fields}\r\n{body}')


def post(x, sender, recipient, mail, options=()):
    with contextlib.closing(x.lmtp()) as client:
        client.sendmail(sender, [recipient], mail, options)


def notice(sent, text='It has failed.', action='failed'):
    """Of the mail server, about what to_internet() gave."""
    status = '5.1.1' if action == 'failed' else '2.0.0'
    parts = {'text/plain': text + '\r\n',
             'message/delivery-status': 'Reporting-MTA: dns; mail.example.org\r\n\r\n'
             f'Final-Recipient: rfc822; {SENDER}\r\nAction: {action}\r\nStatus: {status}\r\n',
             'text/rfc822-headers': sent['header'] + '\r\n'}
    body = ''.join(f'--b\r\nContent-Type: {kind}\r\n\r\n{text}\r\n' for kind, text in parts.items())
    kind = 'Content-Type: multipart/report; report-type=delivery-status; boundary=b\r\n'
    return letter('undelivered', kind, body + '--b--\r\n')


def prepare(x):
    """Mailboxes whose addresses are too long for the Internet, or would need quotes there; and nothing is
    repeated by itself."""
    file = x.mta.directory / 'max.yaml'
    recording.write(file, {'objects': {x.here.mailbox('max'): {'addresses': [LONG_NAME]},
                                       x.here.mailbox('jan'): {'addresses': [SPACED_NAME]}}})
    x.mta.ctl('apply', file)
    x.mta.ctl('set', 'to gate', 'transfer-interval=3600', 'open-interval=3600', 'recovery-timeout=3600')
    return x


def on_the_wire(x, name):
    """The O/R address of name@example.org, as harness.apdu takes it."""
    return x.x400(name).replace('/RFC-822=', '/DD.RFC-822=')


def message(x, subject, names):
    ann = x.here.user('ann')
    to = [on_the_wire(x, name) for name in names]
    return apdu.message(ann, to, subject, apdu.ipm(ann, [ann], subject, b'x'), when=clock.now())


def transfer(x, octets):
    """As x400d would; raises P1Error if the gateway does not take it."""
    with x.call() as client:
        client.bind(x.here.name, x.here.password)
        client.transfer(octets)
        client.release()


def to_internet(x, sender=LONG_NAME):
    """The mail server takes a message, and may still report on it."""
    mts_id = x.mta.send(sender, [x.x400('eve')], 'from a long name', 'hello\r\n', '--report', 'delivery')
    x.mta.wait_idle()
    mail = x.server.mails[-1]
    header = bytes(mail.data).partition(b'\r\n\r\n')[0].decode()
    return {'mts-id': mts_id, 'short-address': mail.sender, 'header': header,
            'message-id': email.message_from_string(header)['Message-ID']}


def reported(x):
    """A message on which the mail server has reported already."""
    sent = to_internet(x)
    post(x, '', sent['short-address'], notice(sent))
    x.mta.wait_reports('max', 1)
    return sent


def handed_over(x):
    """The mail server has relayed a message from Jan to a system that confirms nothing."""
    sent = to_internet(x, SPACED_NAME)
    post(x, '', sent['short-address'], notice(sent, 'It was relayed.', 'relayed'))
    x.mta.wait_reports('jan', 1)
    return sent


def send_content(x, content):
    """Returns the mail that the gateway makes of a new message with this content."""
    eve = on_the_wire(x, 'eve')
    transfer(x, apdu.message(SPACED_NAME, [eve], uuid.uuid4().hex, content, when=clock.now()))
    return email.message_from_bytes(x.server.mails[-1].data)


def order(text):
    """All these contents have the same IPM identifier."""
    return apdu.ipm(SPACED_NAME, [SPACED_NAME], 'order', text)


def reuse_an_identifier(x):
    plain, tagged = (send_content(x, order(text))['Message-ID'].strip() for text in (b'first', b'second'))
    assert plain != tagged
    return {'plain': plain, 'tagged': tagged}


def report_on_mail(x, mts_id, user, result):
    """The mail is that of half_delivered()."""
    number = ['dora', 'ed'].index(user) + 1
    transfer(x, results.report(mts_id, on_the_wire(x, 'eve'), x.here.user(user), result, number))


def half_delivered(x):
    """Of the two recipients of a mail, only Dora is reported as delivered. Returns the MTS identifier."""
    for user in 'dora', 'ed':
        x.mta.ctl('add', 'mailbox', user, '--address', x.here.user(user))
    assert x.codes(letter('for two users').encode(), ['dora', 'ed']) == ['250 2.0.0'] * 2
    [entry] = x.mta.wait_messages('dora', 1)
    report_on_mail(x, entry['mts-id'], 'dora', results.delivered())
    return entry['mts-id']


def from_internet(x):
    """A mail in the midst of a thread; gives what its X.400 recipient sees of it."""
    mail = letter('in a thread', f'Message-ID: {LONG_ID}\r\nIn-Reply-To: {ROOT_ID}\r\n'
                                 f'References: {ROOT_ID}\r\nDisposition-Notification-To: {SENDER}\r\n')
    assert x.codes(mail.encode()) == ['250 2.0.0']
    [entry] = x.mta.messages('ann')
    shown = x.mta.run('mailbox', 'read', 'ann', entry['entry'])[1]
    return {'ipm-id': re.search(r'^Message: +(.*)', shown, re.M)[1], 'message-id': LONG_ID,
            'references': [ROOT_ID, LONG_ID]}


def half_passed_on(x):
    """The mail server takes a message for Eve and defers Zoe; gives the APDU that will be repeated."""
    octets = message(x, 'for two', ['eve', 'zoe'])
    x.server.deferred = {ZOE}
    with contextlib.suppress(P1Error):
        transfer(x, octets)
    x.gateway.wait_event(DEFERRED)
    assert x.server.mails[-1].recipients == [SENDER]
    return octets.hex()


def unacknowledged(x):
    """x400d has a mail, and the gateway has not heard so; gives the mail that will be repeated."""
    mail = letter('once')
    x.to_mta.at['acknowledgement'] = hang_up
    assert x.codes(mail.encode(), ['bob']) == ['451 4.4.1']
    [entry] = x.mta.wait_messages('bob', 1)
    return {'mail': mail, 'mts-id': entry['mts-id'], 'originator': entry['originator']}


def on_its_way(x):
    """A mail waits in x400d for another MTA."""
    paris, file = Place('paris', port=1, country='FR'), x.mta.directory / 'paris.yaml'
    recording.write(file, {'objects': {x.here.connector(paris): connector(x.here, paris)}})
    x.mta.ctl('apply', file)
    post(x, SENDER, f'/S=carl/O=Test/PRMD=PARIS/C=FR/@{DOMAIN}',
         letter('on its way', f'Message-ID: {WAITING_ID}\r\n'), [f'ENVID={ENVID}'])


def returned(x):
    """The gateway has stopped; gives the report that x400d has for it once that mail is given up."""
    taken = []
    x.to_gateway.close()  # The tap has the gateway's port.
    with contextlib.closing(P1Server(x.gate, taken.append)):
        x.mta.ctl('queue', 'return', '--connector', 'to paris')
        x.mta.ctl('connector', 'open', 'to gate')
        wait_for(lambda: taken, 'the report is sent')
    return {'report': taken[0].hex(), 'message-id': WAITING_ID, 'envid': ENVID}


def record(world, out):
    with contextlib.ExitStack() as stack:
        x = prepare(Crossing(world, stack, {'rate-limit': 100}, tapped=True))
        facts = {'outbound': to_internet(x), 'reported': reported(x), 'handed-over': handed_over(x),
                 'reused': reuse_an_identifier(x), 'half-delivered': half_delivered(x),
                 'inbound': from_internet(x), 'half': half_passed_on(x), 'unacknowledged': unacknowledged(x)}
        transfer(x, b'\xa0\x05\x31\x03\x02\x01\x07')
        wait_for(lambda: list(x.gateway.state.glob('quarantine/*')), 'the APDU is in the quarantine')
        on_its_way(x)
        x.gateway.stop()
        facts['returned'] = returned(x)
        x.mta.kill()
    recording.pack(x.gateway.state, out / 'gateway.tar.xz')
    recording.write(out / 'gateway.json', {**facts, 'made-ms': clock.now_ms()})


def unpack(release, directory):
    recording.unpack(release / 'gateway.tar.xz', directory)
    instances.keep_admission(directory / 'gateway')


@contextlib.contextmanager
def opened(world, release, **node):
    """(a Crossing whose gateway has the recorded state, what the release said of it). Its x400d is new."""
    was = recording.read(release / 'gateway.json')
    unpack(release, world.directory)
    with clock.set_to(was['made-ms']), contextlib.ExitStack() as stack:
        node['state'] = str(world.directory / 'gateway')
        yield prepare(Crossing(world, stack, node, tapped=False)), was
