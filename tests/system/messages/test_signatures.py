# SPDX-License-Identifier: Apache-2.0
"""Signed mail is shown as unverified, and tracking records where a signature is removed."""
import contextlib

import pytest

from harness.apdu import FOR_DELIVERY, To, extension, extensions, orname, utc
from harness.api import Api
from harness.ber import bits, oid, tlv
from harness.drop import Drop
from harness.gateway import gateway_dn
from harness.mta import wait_for
from harness.site import Place, connector
from harness.tester import Tester
from agents.test_x400ua import Person

TOKEN, INTEGRITY_CHECK, ORIGIN_CHECK = 16, 18, 19
ALGORITHM, BITS = tlv(0x30, oid('2.999.1')), bits('1', 0x03)
LINE = 'Signature:    not checked\n'


def send_signed(sender, address, kind, critical=''):
    value = tlv(0x30, ALGORITHM, BITS)
    if kind == TOKEN:
        token = tlv(0x30, tlv(0x30, ALGORITHM, orname(address), utc()), ALGORITHM, BITS)
        value = tlv(0x30, oid('2.6.3.6.0', 0x80), tlv(0xa1, token))
    if kind is None:
        sender.send([address])
    elif kind == ORIGIN_CHECK:
        sender.send([address], extensions(extension(kind, value, critical)))
    else:
        sender.send([To(address, [extensions(extension(kind, value, critical))])])


def removals(mta):
    """Waits until the newest message has been sent, and returns the steps that removed its signature."""
    api = Api(mta)
    mts_id = api.get('/v1/track/search')['items'][0]['mts-id']

    def records():
        return api.get('/v1/track', **{'mts-id': mts_id})

    wait_for(lambda: any(one['action'] == 'transfer-out' for one in records()), 'the transfer is tracked')
    found = [one for one in records() if one['detail'].get('signature-removed')]
    assert found == [one for one in records() if 'signature removed' in one['text']]
    return [one['action'] for one in found]


@pytest.mark.parametrize('kind', [TOKEN, INTEGRITY_CHECK, ORIGIN_CHECK, None])
def test_every_reader_sees_that_mail_is_signed(office, tmp_path, kind):
    mta = office.start().mta
    for user in 'ann', 'bob', 'cy':
        send_signed(office.peer, office.user(user), kind)
    ann, bob = (Person(tmp_path / name, f'{office.address}:{office.port}', office.user(name))
                for name in ('ann', 'bob'))
    for shown in mta.run('mailbox', 'read', 'ann', 'last', '--peek')[1], ann('fetch', '--all'):
        assert shown.count(LINE) == (1 if kind else 0)
    drop = Drop(mta, 'cy', {'tess': office.peer.user('tess')})
    drop.once()
    for about in (mta.ctl('mailbox', 'read', 'ann', 'last'), bob.json('receive', 'in', '--count', 1)[0],
                  drop.take('tess')[0][1]):
        assert about.get('signature') == ('not checked' if kind else None)


@pytest.mark.parametrize('settings, cases', [
    ({}, [('tess', TOKEN, '', []), ('team', TOKEN, '', ['distributed']), ('team', ORIGIN_CHECK, '', [])]),
    ({'conformance': '1984'}, [('tess', TOKEN, '', ['transfer-out']), ('tess', None, '', []),
                               ('tess', ORIGIN_CHECK, '', ['transfer-out'])]),
    ({'extensions': 'critical'}, [('tess', INTEGRITY_CHECK, '', ['transfer-out']),
                                  ('tess', TOKEN, FOR_DELIVERY, [])])])
def test_tracking_records_exactly_the_removed_signatures(office, settings, cases):
    here, sender = office.here, Tester(Place('rome', country='IT'), office.here)
    addresses = {'tess': office.peer.user('tess'), 'team': office.user('team')}
    team = {'addresses': [addresses['team']], 'members': [addresses['tess']]}
    with contextlib.closing(sender.server):
        mta = office.start({here.connector(office.peer.place): settings,
                            f'{here.base}/cn=Distribution Lists/cn=team': team,
                            here.connector(sender.place): connector(here, sender.place)}).mta
        for name, kind, critical, expected in cases:
            send_signed(sender, addresses[name], kind, critical)
            assert removals(mta) == expected
            [copy] = office.transferred()
            assert (ALGORITHM in copy.octets) == bool(kind and not expected)


def test_tracking_records_that_a_gateway_removes_the_signature(crossing):
    x = crossing()
    x.mta.ctl('set', gateway_dn(x.here), 'relay-from=C=IT')
    x.mta.ctl('set', 'bob', f'deputy={x.x400("eve")}')
    x.gateway.restart()
    sender = Tester(Place('rome', country='IT'), x.here)
    with contextlib.closing(sender.server):
        Api(x.mta).call('PUT', f'/v1/objects{x.here.connector(sender.place)}',
                        connector(x.here, sender.place))
        send_signed(sender, x.here.user('bob'), TOKEN)
        assert b'message-token' in x.wait_mails(1)[0].data
        assert removals(x.mta) == ['transfer-out']
