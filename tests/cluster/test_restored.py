# SPDX-License-Identifier: Apache-2.0
"""A database that is damaged, or only looked at."""
import pytest

from harness.api import Api
from harness.lab import NO_ANSWER, TEMPORARY
from harness.mta import CtlError, wait_for
from harness.site import Place, site

CONTENT_DAMAGED, FAILED, DAMAGED, CONFIG = 20101, 1, 4, 78


def ask(node, *arguments):
    """A node that is joining, or was starved, refuses for now."""
    def answer():
        try:
            return [node.ctl(*arguments)]
        except CtlError as error:
            if error.code not in (NO_ANSWER, TEMPORARY):
                raise
    return wait_for(answer, f'it answers {arguments}')[0]


def test_a_start_that_is_refused_for_its_socket_does_not_join(database, world):
    london = Place('london')
    store = f'postgresql:///x400d?host={database.data}&user=postgres'
    node = world.mta(london, site(london, []), store=store)
    code, text = node.start().tool()
    assert code == FAILED and 'another process is listening on this socket' in text
    assert database.sql('SELECT COUNT(*) FROM x400.nodes') == '1'


@pytest.mark.unrecorded('tshark joins the segments of a discarded activity to the next one')
def test_damage_is_found_held_and_can_be_looked_at(database, world, tmp_path):
    london, paris = Place('london'), Place('paris', country='FR')
    own = site(london, [paris], server={'archive': True})
    store = f'postgresql:///x400d?host={database.data}&user=postgres'
    node, inquiry = (world.mta(london, own, name, store=store) for name in ('node', 'inquiry'))
    code, text = inquiry.tool('--inquiry')
    assert code == CONFIG and 'no MTA has used' in text

    node.start()
    (tmp_path / 'text').write_text(10_000 * 'pay 100 ' + '\n')
    sent = [ask(node, 'send', '--from', london.user('ann'), '--to', to.user('bob'), '--text-file',
                tmp_path / 'text', *more)['mts-id']
            for to, more in ((paris, ()), (paris, ()),
                             (london, ('--deferred', '+1h', '--return-content')))]
    code, text = inquiry.tool('--inquiry')
    assert code == FAILED and 'run --inquiry on a copy' in text
    assert node.tool('--check')[0] == 0
    node.stop()
    database.sql('SET search_path = x400',
                 "UPDATE chunks SET data = overlay(data PLACING '9' FROM 999) WHERE seq = 1 AND content IN"
                 f" (SELECT chunked FROM objects WHERE mts_id IN ('{sent[0]}', '{sent[2]}'))",
                 'UPDATE items SET next_ms = 1', 'UPDATE deliveries SET delivered_ms = 1e12')
    code, text = node.tool('--check')
    assert code == DAMAGED and f'{sent[0]}, in the queue' in text and 'with a damaged content: 2' in text

    peer = world.mta(paris, site(paris, [london])).start()
    lines = "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'x400d %'"
    wait_for(lambda: not database.sql(lines), 'the server has noticed that no node is left')
    before = database.rows()
    inquiry.start('--inquiry')
    assert len(ask(inquiry, 'archive', 'list')) == len(inquiry.queue()) == 3
    assert database.rows() == before and not peer.entries('bob')

    node.start()  # The inquiry is not a node, so it has no queues to hand over.
    wait_for(lambda: database.sql('SELECT array_agg(state) FROM x400.items') == '{1,1}',
             'one is sent, two held')
    inquiry.stop()
    assert [entry['mts-id'] for entry in peer.wait_messages('bob', 1)] == [sent[1]]
    assert {event['fields']['mts-id'] for event in node.wait_event(CONTENT_DAMAGED, 2)} == {sent[0], sent[2]}
    assert database.sql("SELECT COUNT(*) FROM x400.deliveries WHERE mailbox LIKE '%bob'") == '0'
    assert Api(node).post('/v1/store/check') == {'damaged': 2, 'next': None}
    assert len(ask(node, 'archive', 'list')) == 3  # however old: no retention runs in the first hour
    ask(node, 'archive', 'prune', '--before', '2020-01-01')
    assert not ask(node, 'archive', 'list')

    [item] = [item for item in node.queue() if item['mts-id'] == sent[2]]
    ask(node, 'queue', 'return', item['item'])
    [report] = node.wait_reports('ann', 1)  # without the content that it should return
    assert report['content-length'] == 0 and node.run('mailbox', 'read', 'ann', report['entry'])[0] == 0
