# SPDX-License-Identifier: Apache-2.0
"""The default quota, its exemptions, and the notice before a mailbox is full."""
import json

import pytest

from harness.api import Api
from harness.mta import wait_for
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

MINUTE = 60


@pytest.fixture
def calendar(tmp_path):
    return Calendar(tmp_path / 'calendar')


def send_kib(mta, user, kib):
    attachment = mta.directory / 'attachment'
    attachment.write_bytes(bytes(kib * 1024))
    mta.send(mta.place.user('ann'), [mta.place.user(user)], 'large', 'x', '--attach', attachment)


def limited(mta):
    return {box['name']: box['size-quota'] for box in Api(mta).get('/v1/mailboxes') if 'size-quota' in box}


def notices(mta):
    return [a for a in Api(mta).get('/v1/attention') if a['rule'] == 'quota' and a['level'] != 'solved']


def wait_notice(mta, headline):
    return wait_for(lambda: [n for n in notices(mta) if n['headline'] == headline], headline, every=0.2)[0]


def test_the_default_applies_unless_a_mailbox_overrides_it_or_is_exempt(office):
    mta = office.start({office.here.server: {'default-size-quota': 1,
                                             'dead-letter-mailbox': office.mailbox('dead')}},
                       users=('ann', 'bob', 'cy', 'di', 'dead')).mta
    mta.ctl('set', 'cy', 'size-quota=0')
    mta.ctl('set', 'di', 'size-quota=5')
    for user in 'bob', 'cy', 'di', 'dead':
        send_kib(mta, user, 1024)
        mta.wait_messages(user, 1)
        send_kib(mta, user, 1)
    for user in 'cy', 'di', 'dead':
        mta.wait_messages(user, 2)
    mta.wait_reports('ann', 1)
    assert len(mta.messages('bob')) == 1
    assert 'the mailbox is full' in mta.run('route', office.user('bob'))[1]
    mta.ctl('set', office.here.server, 'default-size-quota=0')
    send_kib(mta, 'bob', 1)
    mta.wait_messages('bob', 2)


def test_air_traffic_mailboxes_are_exempt(office):
    mta = office.start({office.here.server: {'default-size-quota': 1}}).mta
    for name, address in {'caas': 'CN=EGLLZTZX; OU1=EGLL; O=EGTT; P=EG; A=ICAO; C=XX',
                          'xf': 'OU1=EGKKZTZX; O=AFTN; P=EG; A=ICAO; C=XX',
                          'accounts': 'CN=Accounts; OU1=Head; O=Test; P=ACME; A= ; C=GB'}.items():
        mta.ctl('add', 'mailbox', name, '--address', office.user(name), '--address', address)
    mta.ctl('add', 'list', 'shift', '--address', office.user('shift'), '--member', 'cy')
    assert limited(mta).keys() == {'ann', 'bob', 'cy', 'accounts'}

    configuration = office.here.server.split('/cn=Servers')[0]
    gateway = f'{configuration}/cn=AFTN Gateways/cn=AFTN'
    mta.ctl('apply', '-', text_input=json.dumps({'objects': {
        f'{configuration}/cn=AFTN Users/cn=EGLLYMYX': {'or-address': office.user('ann')},
        gateway: {'aftn-address': 'EGLLYFYX', 'control-position': office.user('bob')}}}).encode())
    assert limited(mta).keys() == {'cy', 'accounts'}
    mta.ctl('set', gateway, f'control-position={office.user("shift")}')
    mta.ctl('set', 'xf', 'size-quota=7')
    assert limited(mta) == {'bob': 1, 'accounts': 1, 'xf': 7}


def test_the_exemption_follows_lists_and_forwarding(office):
    mta = office.start({office.here.server: {'default-size-quota': 1}},
                       users=('ann', 'bob', 'cy', 'di', 'ed')).mta
    mta.ctl('add', 'list', 'tower', '--address', 'OU1=EGKKZTZX; O=AFTN; P=EG; A=ICAO; C=XX',
            '--member', 'ann')
    mta.ctl('add', 'list', 'night', '--address', office.user('night'), '--member', 'bob')
    for user, deputy in ('ann', 'night'), ('bob', 'cy'), ('cy', 'bob'), ('di', 'ann'):
        mta.ctl('set', user, f'deputy={deputy}')
    assert limited(mta).keys() == {'di', 'ed'}


def test_a_mailbox_shows_the_default_that_applies(office):
    server = office.here.server
    mta = office.start({server: {'default-size-quota': 7, 'dead-letter-mailbox': office.mailbox('cy')},
                        office.mailbox('bob'): {'size-quota': 0}}).mta
    ann, bob, cy = (Api(mta).get('/v1/objects' + office.mailbox(user), effective=1)['effective']['size-quota']
                    for user in ('ann', 'bob', 'cy'))
    assert ann == bob['otherwise'] == {'value': 7, 'from': server} and bob['value'] == cy['value'] == 0
    for limit, warns in (6, True), (8, False), (0, False):
        shown = ''.join(mta.run('set', server, f'default-size-quota={limit}', '--dry-run')[1:])
        assert ('1 mailbox will be limited' in shown) == warns


def test_a_notice_comes_before_a_mailbox_is_full(office, calendar):
    mta = office.start({office.here.server: {'default-size-quota': 1}, office.mailbox('cy'): {'quota': 10},
                        office.mailbox('ann'): {'quota': 1, 'deputy': 'bob', 'deputy-when': ['full']}},
                       prefix=calendar.prefix).mta
    office.fill('ann', 1)
    office.fill('cy', 8)
    send_kib(mta, 'bob', 975)
    calendar.advance(MINUTE)
    notice = wait_notice(mta, 'Mailbox bob is nearly full')
    assert notice['severity'] == 'notice' and 'bob (95 % of 1 MiB)' in notice['text']
    assert mta.run('health')[0] == 0

    send_kib(mta, 'cy', 1)
    calendar.advance(MINUTE)
    notice = wait_notice(mta, '2 mailboxes are nearly full')
    assert 'bob (95 % of 1 MiB), cy (90 % of 10 entries)' in notice['text']

    mta.ctl('set', 'bob', 'size-quota=2')
    mta.ctl('mailbox', 'delete', 'cy', 'first')
    wait_for(lambda: not notices(mta), 'the notice ends', every=0.2)


def test_many_and_large_mailboxes_are_measured_in_batches(office, calendar):
    users = [f'u{n:03}' for n in range(150)]
    mta = office.start({office.here.server: {'default-size-quota': 100, 'collect-alarm': 0},
                        office.mailbox('u010'): {'quota': 5000},
                        **{office.mailbox(user): {'quota': 1} for user in ('u011', 'u149')}},
                       users=('ann', *users), prefix=calendar.prefix).mta
    office.flood('u010', 4600)
    office.fill('u011', 1)
    office.fill('u149', 1)
    calendar.advance(MINUTE)
    assert 'u010 (92 % of 5000 entries)' in wait_notice(mta, '3 mailboxes are full or nearly full')['text']


def test_an_import_names_the_unit_and_keeps_an_exemption(office, tmp_path):
    mta = office.start({office.here.server: {'default-size-quota': 1}}).mta
    sheet = tmp_path / 'people.csv'
    sheet.write_text('name,Quota\nann,2048\n')
    assert 'a number of messages, not a size' in ''.join(mta.run('import', '--dry-run', sheet)[1:])
    sheet.write_text('name,size-quota\nann,2G\nbob,0\ncy,\n')
    assert 'not a size' not in ''.join(mta.run('import', sheet)[1:])
    assert limited(mta) == {'ann': 2048, 'cy': 1}
