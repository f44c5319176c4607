# SPDX-License-Identifier: Apache-2.0
"""Tracking has what ICAO Doc 9880 IIB wants logged of messages (3.2.3.2) and reports (3.2.3.3)."""
import time

import pytest
from harness.api import Api
from harness.ber import integer
from harness.received import text


def identifier(received):
    return f'[/PRMD={received.trace[0].prmd}/ADMD= /C=XX/;{text(received.envelope.find(0x64, 0x16))}]'


def last_trace(received):
    step = received.trace[-1]
    return f'/PRMD={step.prmd}/ADMD= /C=XX/ {text(step.supplied.child(0x80))} relayed'


def assert_logged(bed, received, began, *wanted):
    records = bed.iut.ctl('track', identifier(received))
    assert all(began <= record['time-ms'] / 1000 <= time.time() for record in records)
    for action, fields in wanted:
        found = [record['detail'] for record in records if record['action'] == action]
        assert fields in [{name: detail.get(name) for name in fields} for detail in found], action


@pytest.mark.element('A-T11')
def test_every_field_is_logged(bed):
    one, two, _ = bed.start()
    began = int(time.time())
    ann, nobody, tess, bob = bed.user('ann'), bed.user('nobody'), one.user('tess'), two.user('bob')
    sent = one.send([ann, nobody, bob], integer(2, 0x47), report=True)
    [made], [copy], [] = bed.outcome()
    relayed = two.report(copy, (1, 4))
    bed.iut.send(ann, [bob], 'test', 'hello', '--report', 'delivery')
    _, [submitted], [] = bed.outcome()
    delivered = two.report(submitted)
    bed.iut.restart()

    assert_logged(
        bed, sent, began,
        ('transfer-in', {'priority': 'urgent', 'content-type': 'P22', 'originator': tess,
                         'recipients': [ann, nobody, bob], 'content-length': len(sent.content),
                         'last-trace': last_trace(sent)}),
        ('delivered', {'address': ann}), ('not-delivered', {'address': nobody}),
        ('transfer-out', {'connector': bed.connector(2), 'recipients': [bob]}),
        ('reported-failed', {'address': bob, 'report': identifier(relayed)}))
    assert_logged(bed, submitted, began, ('submitted', {'last-trace': last_trace(submitted)}),
                  ('reported-delivered', {'address': bob, 'report': identifier(delivered)}))
    about = {'subject': identifier(sent), 'destination': tess, 'last-trace': last_trace(made)}
    assert_logged(bed, made, began,
                  ('report-made', {**about, 'report-type': 'delivery', 'recipients': [ann]}),
                  ('report-made', {**about, 'report-type': 'non-delivery', 'recipients': [nobody]}),
                  ('transfer-out', {'connector': bed.connector(1)}))
    assert_logged(bed, relayed, began, ('transfer-in', {'subject': identifier(sent), 'recipients': [tess],
                                                        'last-trace': last_trace(relayed)}))
    assert_logged(bed, delivered, began, ('report-delivered', {'mailbox': bed.here.mailbox('ann')}))
    found = Api(bed.iut).get('/v1/track/search', filter='from:tess')
    assert found['retention-days'] == 62
    assert [(m['content-type'], m['last-trace']) for m in found['items']] == [('P22', last_trace(sent))]
