# SPDX-License-Identifier: Apache-2.0
"""Starting, limiting, saving and deleting the protocol traces of x400d."""
import json
import os
import pathlib
import socket
import time

import pytest

from harness import traces
from harness.api import Api
from harness.disk import MIB, Disk
from harness.mta import wait_for
from harness.p1client import P1Client, P1Error
from harness.secured import Link
from harness.site import Place, fresh_address, site
from harness.traces import TraceFile, recording

REFUSED, USAGE = 1, 2


def send(london, paris, size=10):
    before = len(paris.messages('bob'))
    attachment = london.directory / 'attachment'
    attachment.write_bytes(os.urandom(size))
    london.send(london.place.user('ann'), [paris.place.user('bob')], 'test', 'text', '--attach', attachment)
    paris.wait_messages('bob', before + 1)


def test_the_life_of_a_trace_is_audited(world):
    london, paris = world.pair()
    code, out, _ = london.run('trace', 'start', 'to-paris')
    name = out.strip()
    assert code == 0 and name.startswith('to-paris-')
    send(london, paris, MIB)
    [stopped] = london.ctl('trace', 'stop', name)
    on_server = pathlib.Path(stopped['file'])
    assert (stopped['state'], stopped['connections']) == ('stopped', 1)
    assert [path.stat().st_mode & 0o777 for path in (on_server, on_server.parent)] == [0o600, 0o700]
    assert name in london.run('trace', 'list')[1]

    saved = traces.save(london, name)
    assert saved.octets == on_server.read_bytes() == london.run('trace', 'save', name, '-', binary=True)[1]
    assert '1 messages' in saved.dump() and f'to {paris.place.address}:{paris.place.port}' in saved.dump()
    london.ctl('trace', 'delete', name)
    assert not on_server.exists() and Api(london).get('/v1/traces') == []

    events = london.events(traces.STARTED, traces.ENDED, traces.READ, traces.DELETED)
    assert [event['number'] for event in events] == [traces.STARTED, traces.ENDED, traces.READ, traces.READ,
                                                     traces.DELETED]
    assert events[0]['fields']['user'] and 'to paris' in events[0]['fields']['subject']


def test_only_the_chosen_connections_are_recorded(world):
    """Paris and Rome share a host. A caller that fails is recorded if it has the name or the address."""
    here, paris = Place('london'), Place('paris', country='FR')
    rome, elsewhere = Place('rome', paris.address, country='IT'), fresh_address()
    london = world.mta(here, site(here, [paris, rome], server={'bind-failures': 0})).start()

    def call(name, source, password='secret'):
        with P1Client(here.address, here.port, source=source) as client:
            try:
                client.bind(name, password)
                client.release()
            except P1Error:
                pass

    def callers(trace):
        return [bind['fields']['MTA-name'].strip('"') for bind in trace.records('MTABindArgument')]

    with recording(london, 'to paris', name='connector') as of_connector, \
            recording(london, '--address', elsewhere, name='address') as of_address:
        call('rome', paris.address)
        call('oslo', elsewhere)
        call('paris', paris.address)
        call('paris', elsewhere)
        call('parris', paris.address)
        wait_for(lambda: traces.entry(london, 'connector')['connections'] == 3, 'the last call has ended')
    assert (callers(of_connector), callers(of_address)) == (['paris', 'paris', 'parris'], ['oslo', 'paris'])


@pytest.mark.unrecorded('TLS')
def test_a_connection_test_with_a_trace(world):
    link = Link(world)
    london, trace = link.mta.start(), TraceFile(world.directory / 'ping.pcapng')
    code, _, said = london.run('ping', 'to paris', '--trace', trace.path)
    assert code == 0 and 'trace is saved' in said
    assert 'MTABindResult' in trace.dump() and london.ctl('trace', 'list') == []
    trace.assert_hides('secret')

    link.show(link.ca.issue('rome'))
    assert london.run('ping', 'to paris', '--trace', trace.path)[0] == REFUSED
    assert 'TLS failed: the certificate is for rome' in trace.dump(status=1)

    link.peer.server.close()
    code, _, said = london.run('ping', '127.0.0.1', '--port', link.peer.place.port, '--trace', trace.path)
    assert code == REFUSED and 'no TCP connection' in said


@pytest.mark.unrecorded('it is not X.400')
def test_another_protocol_is_named_by_its_first_octets(world):
    london = world.single()
    with recording(london, '--address', '127.0.0.0/8') as trace:
        with socket.create_connection((london.place.address, london.place.port)) as client:
            client.sendall(b'GET / HTTP/1.0\r\n\r\n')
            client.recv(1)
    assert f'it begins with {b"GET ".hex()}' in trace.dump(status=1)


def test_limits_end_the_trace_and_not_the_mail(world):
    london, paris = world.pair()
    london.ctl('trace', 'start', 'to paris', '--name', 'small', '--max-size', '100KiB')
    london.ctl('trace', 'start', 'to paris', '--name', 'short', '--duration', '1s')
    send(london, paris, MIB)
    small, short = traces.wait_end(london, 'small'), traces.wait_end(london, 'short')
    assert (small['state'], short['state']) == ('size-limit', 'time-limit')
    assert 0 < os.path.getsize(small['file']) == small['size'] <= 100 * 1024
    assert 'MTABindResult' in traces.save(london, 'small').dump(status=None)
    assert len(london.wait_event(traces.ENDED, 2)) == 2
    send(london, paris)


@pytest.mark.needs('namespaces')
def test_a_trace_leaves_the_rest_of_the_disk_to_the_mail(world, tmp_path):
    here, there = Place('london'), Place('paris', country='FR')
    disk = Disk(tmp_path / 'london' / 'store', 'tmpfs', 100 * MIB)
    try:
        london = world.mta(here, site(here, [there]), prefix=disk.prefix).start()
        paris = world.mta(there, site(there, [here])).start()
        london.ctl('trace', 'start', 'to paris', '--name', 'first')
        send(london, paris)
        wait_for(lambda: '1 messages' in traces.save(london, 'first').dump(status=None), 'it is written')
        (disk.path / 'filling').write_bytes(bytes(40 * MIB))
        send(london, paris)
        assert traces.wait_end(london, 'first')['state'] == 'disk-full'
        send(london, paris)
        assert '1 messages' in traces.save(london, 'first').dump()
        assert 'MiB of free disk space' in london.run('trace', 'start', 'to paris')[2]
        london.stop()
    finally:
        disk.close()


def test_files_survive_a_crash_and_expire(world):
    london, paris = world.pair()
    [old] = london.ctl('trace', 'start', 'to paris', '--name', 'old')
    london.ctl('trace', 'start', 'to paris', '--name', 'recent')
    send(london, paris)
    wait_for(lambda: '1 messages' in traces.save(london, 'recent').dump(status=None), 'it is written')
    london.kill()
    foreign = pathlib.Path(old['file']).with_name('other.pcapng')
    foreign.touch()
    for path in old['file'], foreign:
        os.utime(path, (time.time() - 8 * 86400,) * 2)
    london.start()
    wait_for(lambda: not os.path.exists(old['file']), 'the old file is deleted')
    assert [(one['name'], one['state']) for one in Api(london).get('/v1/traces')] == [('recent', 'stopped')]
    assert '1 messages' in traces.save(london, 'recent').dump() and foreign.exists()


def test_mistakes_are_explained(world):
    here = Place('london')
    london = world.mta(here, site(here, [Place('paris', country='FR')])).start()

    def refusal(*arguments, status=REFUSED):
        code, _, said = london.run('trace', *arguments)
        assert code == status, said
        return said
    assert 'either a connector or' in refusal('start', status=USAGE)
    assert 'with a unit' in refusal('start', 'to paris', '--max-size', '100', status=USAGE)
    assert 'IP address' in refusal('start', '--address', 'mta.example')
    assert '64 letters' in refusal('start', 'to paris', '--name', '../store')
    assert '7 days' in refusal('start', 'to paris', '--duration', '8d')
    for command in ['stop', 'nothing'], ['delete', 'nothing'], ['save', 'nothing', world.directory / 'file']:
        assert 'trace nothing not found' in refusal(*command)
    for name in 'abcd':
        london.ctl('trace', 'start', 'to paris', '--name', name)
    assert 'already exists' in refusal('start', 'to paris', '--name', 'a')
    assert 'stop one first' in refusal('start', 'to paris')
    assert 'not a regular file' in refusal('save', 'a', world.directory, status=USAGE)

    london.stop()
    config = json.loads(london.config.read_text())
    london.config.write_text(json.dumps({**config, 'trace-directory': str(world.directory / 'no/such')}))
    assert 'check trace-directory' in london.start().run('trace', 'start', 'to paris')[2]
