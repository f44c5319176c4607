# SPDX-License-Identifier: Apache-2.0
"""A store with tracking records of reports that name their recipients differently than the message did.
x400d matches such reports each time that it reads the records, so the result depends on what they store."""
import contextlib

from harness import apdu
from harness.api import Api
from harness.application import Application
from harness.console import trust
from harness.site import Place, site
from harness.tester import Tester
from console.test_console_reports import Partner
from upgrade import applications, clock, recording, results, store

LONDON, PARIS, _ = store.places()
ANN, FAX = LONDON.user('ann'), PARIS.user('Fax')
NOT_RESPONSIBLE = '00101000'  # per-recipient-indicators
FLAGS = ('handover', 'resend-safe', 'member-failed')


def recipients(mta, local_id):
    [message] = Api(mta).get('/v1/track/search', mts_id=local_id)['items']
    return message['recipients']


def outcomes(mta, local_id):
    """Returns the outcome for each address."""
    return {recipient['address']: recipient['outcome'] for recipient in recipients(mta, local_id)}


def flags(mta, local_id):
    """Returns the flags that are set, for each recipient."""
    return [[flag for flag in FLAGS if recipient.get(flag)] for recipient in recipients(mta, local_id)]


def report_on_a_submission(partner):
    """Only its number matches the first report to a recipient. The second report resembles a recipient and
    has its number, but is about the member of a list."""
    sent = partner.send('S=One', 'S=Team')
    partner.report(sent, 'S=Alias', 1)
    assert partner.report(sent, 'G=Al/S=Team', 2, via_list='S=Team') == ['not-delivered', 'member-failed']
    return sent['id']


def report_on_a_received_message(partner):
    """We are responsible only for the recipients 2 and 3, and the report omits what distinguishes them."""
    users = [LONDON.user('x').replace('S=x', f'DD.ID={n}/S=Desk') for n in (1, 2, 3)]
    local_id = f'{PARIS.name}.relayed'
    partner.tester.transfer(apdu.message(
        PARIS.user('carl'), [apdu.To(users[0], indicators=NOT_RESPONSIBLE), *users[1:]], local_id,
        apdu.ipm(PARIS.user('carl'), users, 'relayed', b'x'), when=clock.now()))
    partner.transfer_report({'id': local_id}, apdu.oraddress(users[1]), 2, True, PARIS.user('carl'))
    assert partner.outcomes(local_id) == ['delivered', 'not-delivered']
    return local_id


def report_with_flags(partner):
    """Each recipient gets another flag. The report on the member has the number of the first recipient, so
    only its history leads to the list."""
    sent = partner.send('S=Fax', 'S=Gone', 'S=Team')
    partner.tester.transfer(results.report(sent['id'], ANN, FAX, results.handed_over()),
                            results.report(sent['id'], ANN, PARIS.user('Gone'), results.UNKNOWN_NAME, 2))
    partner.transfer_report(sent, 'S=Member', 1, via_list='S=Team')
    shown = flags(partner.mta, sent['id'])
    assert shown[:len(FLAGS)] == [[flag] for flag in FLAGS], shown
    return {'id': sent['id'], 'flags': shown}


def record(world, out):
    mta = trust(world.mta(LONDON, site(LONDON, [PARIS], stack={'port': 0}))).start()
    paris = Tester(Place(PARIS.name, PARIS.address, country=PARIS.country),
                   Place(LONDON.name, LONDON.address, mta.listening_port()))
    with contextlib.closing(paris.server), applications.serving(mta) as console:
        mta.ctl('set', 'to paris', f'remote-port={paris.place.port}')
        partner = Partner(Application.create(console, 'ann'), paris)
        submitted, received = report_on_a_submission(partner), report_on_a_received_message(partner)
        flagged = report_with_flags(partner)
        mta.wait_idle()
        mta.ctl('set', 'to paris', f'remote-port={recording.NOWHERE}')
        facts = {'secret': partner.application.token, 'submitted': submitted, 'flagged': flagged,
                 'statuses': partner.application.statuses({'id': submitted}),
                 'outcomes': {local_id: outcomes(mta, local_id) for local_id in (submitted, received)}}
    mta.stop()
    recording.pack(mta.store, out / 'reports.tar.xz')
    recording.write(out / 'reports.json', {**facts, 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """Yields today's MTA over the recorded store, and what the release reported."""
    was = recording.read(release / 'reports.json')
    recording.unpack(release / 'reports.tar.xz', world.directory)
    with clock.set_to(was['made-ms']):
        yield trust(world.mta(LONDON, site(LONDON), store=world.directory / 'reports')).start(), was
