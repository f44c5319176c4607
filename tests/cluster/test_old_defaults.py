# SPDX-License-Identifier: Apache-2.0
"""A site of release 0.8 with the former defaults is upgraded under traffic.

peer1 accepts only the nodes' own addresses, so a change of connect-from would lock the site out. peer1 also
has the default route. The partner "sink" is down, and peer2 is a 1984 MTA."""
import email
import email.policy
import json
import signal

import pytest

from harness.circuit import TABLES
from harness.lab import HOSTS, Active, Passive
from harness.mta import X400D, CtlError, wait_for
from test_rolling_upgrade import NOT_FOLLOWED, install

pytestmark = pytest.mark.mixed_versions

OPEN_FAILED, REJECTED = 289, 9301
GREEK = 'Καλημέρα'


class SingleHost(Passive):
    kind, names = 'single host', ['ex1']


def open_with_old_defaults(lab, program):
    """Returns the traffic, and the file that the old release has exported."""
    for node in lab.nodes:
        node.program = program
    lab.open()
    lab.ask('set', lab.place.server, 'backup-routes=')
    lab.ask('set', lab.place.stack, 'local-addresses=', f'public-hosts={",".join(lab.addresses)}',
            'connect-from=public-address')
    lab.ask('set', lab.place.stack, 'connect-from=')
    lab.ask('set', 'to peer1', 'address-spaces+=*')
    lab.ask('set', 'to peer2', 'conformance=1984', 'body-parts=')
    lab.peers[0].ask('set', 'to cluster', f'remote-hosts={",".join(HOSTS[name] for name in lab.names)}')
    assert 'diverted through to peer1' in outage_of_sink(lab.up[0], lab)
    exported = lab.directory / 'exported.json'
    exported.write_text(json.dumps(lab.ask('export', '--secrets')))
    return lab.traffic(), exported


def outage_of_sink(node, lab):
    return node.ask('route', lab.sink.user('bob'))['outage']


def check_safe_behaviour(lab, traffic, exported):
    assert lab.ask('apply', '--replace', exported)['changes'] == []
    assert lab.ask('show', lab.place.stack)['connect-from'] == 'system'
    for revision, value in (4, 'public-address'), (3, 'system'):
        [change] = lab.ask('revision', 'revert', revision, '--dry-run')['changes']
        assert change['attributes'].get('connect-from', {'to': 'system'})['to'] == value

    failures = len(lab.events(OPEN_FAILED))
    lab.ask('send', '--from', 'bob', '--to', lab.sink.user('bob'), '--text', 'order')
    wait_for(lambda: len(lab.events(OPEN_FAILED)) >= failures + 2, 'two attempts to reach the partner')
    [item] = [item for item in lab.up[0].queue() if item['connector'].endswith('to sink')]
    assert not lab.up[0].reports('bob')
    lab.ask('queue', 'delete', item['id'], '--yes')

    peer2 = lab.peers[1]
    lab.ask('send', '--from', 'bob', '--to', peer2.place.user('bob'), '--text', GREEK)
    [arrived] = peer2.wait_messages('bob', 1)
    text = peer2.run('mailbox', 'export', 'bob', arrived['entry'], '--part', 1, binary=True)[1]
    assert email.message_from_bytes(text, policy=email.policy.default).get_content().strip() == GREEK

    traffic.flows()
    lab.form.figure('deliveries', traffic.finish())
    assert not any(peer.events(REJECTED) for peer in lab.peers) and not lab.events(NOT_FOLLOWED)


def test_the_upgrade_of_a_single_host(last_release, build):
    lab = build(SingleHost).with_store()
    [host] = lab.nodes
    traffic, exported = open_with_old_defaults(lab, last_release)
    host.program = X400D
    for how in signal.SIGTERM, signal.SIGKILL:
        lab.end(host, how)
        lab.start(host)
        traffic.flows()
    check_safe_behaviour(lab, traffic, exported)


def test_the_upgrade_node_by_node(last_release, template, build):
    lab = build(Active).with_store(template)
    first, second, third = lab.nodes
    traffic, exported = open_with_old_defaults(lab, last_release)
    install(lab, traffic, first, X400D)
    assert outage_of_sink(first, lab).endswith('mail remains queued')

    with pytest.raises(CtlError, match='runs an older release.* keep-order'):
        first.ask('set', 'to sink', 'aftn-routes=LF')
    first.ask('set', 'to sink', 'aftn-routes=LF', 'keep-order=true')
    first.ask('set', 'to sink', 'aftn-routes=', 'keep-order=')

    # Each release must read the objects that the other has stored.
    for writer, reader in (first, second), (second, first):
        before = writer.ask('set', lab.place.server, 'alert-grace=21')['revision']
        writer.ask('set', lab.place.stack, 'behind-nat=false')
        writer.ask('set', lab.place.server, 'alert-grace=')
        revision = writer.ask('set', lab.place.stack, 'behind-nat=')['revision']
        assert revision == before + 3
        wait_for(lambda: reader.ask('status')['revision'] == revision, f'{reader.name} follows')
        assert reader.ask('show', lab.place.stack)['connect-from'] == 'system'
        assert outage_of_sink(reader, lab).endswith('mail remains queued')
        traffic.flows()
    for node in second, third:
        install(lab, traffic, node, X400D)
    check_safe_behaviour(lab, traffic, exported)


def test_the_old_release_lists_the_fallback_routes_that_a_site_loses(last_release, build):
    """This is the command of the upgrade step in NEWS.md."""
    lab = build(SingleHost).with_store()
    lab.nodes[0].program = last_release
    lab.open()
    lab.ask('set', lab.place.server, 'backup-routes=')
    lab.ask('set', 'to peer1', 'address-spaces+=C=GB', 'aftn-routes=B')
    lab.ask('set', 'to peer2', 'aftn-routes=BAAA')
    lab.ask('aftn', 'import', TABLES)

    def lost():
        routing = lab.ask('set', '--class', 'server', lab.place.name, 'backup-routes=equally-specific',
                          '--dry-run')['routing']
        assert routing['complete'] and not routing['backups-not-listed']
        return {line['addresses'] for line in routing['backups'] if not line['after']}

    spaces = {place.space for place in (lab.caller, lab.sink, lab.peers[1].place)}
    assert lost() == {'BAAA', *spaces}
    lab.ask('aftn', 'route', 'to peer2', 'BAAA', '--alternate', 'to peer1')
    assert lost() == spaces

    lab.end(lab.nodes[0], signal.SIGTERM)
    lab.nodes[0].program = X400D
    lab.start(lab.nodes[0])
    assert lab.ask('route', 'BAAAZTZX')['outage'].endswith('diverted through to peer1')
    assert outage_of_sink(lab.up[0], lab).endswith('mail remains queued')
