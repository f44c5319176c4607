# SPDX-License-Identifier: Apache-2.0
"""A new site connects from its public address, and a refused source address is reported as such."""
import pytest

from harness import netns
from harness.api import Api
from harness.mta import wait_for
from harness.site import Place, site

NAME, PUBLIC, NODE, PARTNER = 'mta.acme.example', '192.0.2.10', '192.0.2.11', '192.0.2.20'
PUBLIC6, NODE6, PARTNER6 = '2001:db8::8000', '2001:db8::21', '2001:db8::20'
UNKNOWN_CALLER, NO_RETRY = 9301, {'open-interval': 3600}


def ping(mta, partner):
    return Api(mta).post('/v1/ping', {'connector': mta.place.connector(partner.place)})


def source_of(answer):
    return answer['local'].rsplit(':', 1)[0].strip('[]')


def alert(mta, rule):
    return ''.join(item['text'] for item in Api(mta).get('/v1/attention')
                   if item['rule'] == rule and 'solved-ms' not in item)


def send(mta, partner):
    mta.send(mta.place.user('ann'), [partner.place.user('bob')])


def pair_on_loopback(world):
    """Unless they are bound, connections come from 127.0.0.1, which paris does not accept."""
    here, there = Place('london'), Place('paris', country='FR')
    stack = {'local-addresses': [], 'port': 0, 'public-hosts': [here.address]}
    return (world.mta(here, site(here, [there], stack=stack, **NO_RETRY)).start(),
            world.mta(there, site(there, [here])).start())


def test_a_site_from_a_site_file_keeps_the_public_address(world):
    london, paris = pair_on_loopback(world)
    assert ping(london, paris)['ok']
    london.ctl('apply', '--replace', london.seed)
    assert ping(london.restart(), paris)['ok']

    second = f'{london.place.server}/cn=Second'
    london.write_site({'objects': {second: {'port': 0}}})
    london.ctl('apply', london.seed)
    london.ctl('set', london.place.connector(paris.place), f'stack={second}')
    assert ping(london, paris)['ok']


def test_a_site_with_the_former_default_keeps_its_source_and_is_shown_the_fix(world):
    london, paris = pair_on_loopback(world)
    change = london.ctl('set', london.place.stack, 'connect-from=system')
    assert 'may no longer come from' in change['warnings'][0]
    london.restart().ctl('apply', london.seed)

    refused = ping(london, paris)['refused']
    assert f'from 127.0.0.1, which is not our public address {london.place.address}' in refused['summary']
    assert refused['fields'] == ['local-address', 'local-mta-password', 'local-mta-name']
    assert refused['peer-fields'] == ['remote-hosts', 'remote-mta-password', 'remote-mta-name']
    assert 'connect-from=public-address' in london.run('--brief', 'ping', 'to paris')[1]
    send(london, paris)
    assert wait_for(lambda: alert(london, 'cannot-open'), 'the alert').startswith(
        f'{refused["summary"]}. {refused["fix"]}')

    change = london.ctl('set', london.place.stack, 'connect-from=public-address')
    assert not change.get('warnings')
    paris.wait_messages('bob', 1)
    wait_for(lambda: not alert(london, 'source-address'), 'the alert is resolved')
    london.ctl('revision', 'revert', change['revision'])
    assert source_of(ping(london, paris)) == '127.0.0.1'


class Hosts:
    """london, which "x400ctl init" has set up with NAME, and paris, which accepts only PUBLIC."""

    def __init__(self, world, network):
        self.network = network
        here, there = Place('LONDON', PUBLIC, 102), Place('paris', PARTNER, 102, 'FR')
        hosts = world.directory / 'hosts'
        hosts.write_text(f'{PUBLIC} {NAME}\n{PUBLIC6} {NAME}\n')
        with_hosts = ['unshare', '-m', 'sh', '-ec', 'mount --bind "$0" /etc/hosts; exec "$@"', hosts]
        self.london = world.mta(here, {}, prefix=[*network.on('london'), *with_hosts])
        self.london.seed.unlink()
        self.london.ctl('init', here.space, '--directory', world.directory / 'init', '--host', NAME)
        (world.directory / 'init/site.yaml').rename(self.london.seed)
        self.paris = world.mta(there, site(there, [here], stack={'local-addresses': []}),
                               prefix=network.on('paris'))

    def start(self):
        self.paris.start()
        self.london.start()
        self.london.ctl('add', 'connector', 'paris', '--host', PARTNER, '--mta-name', 'paris',
                        '--space', self.paris.place.space, 'local-mta-password=secret',
                        'remote-mta-password=secret', 'open-interval=3600')

    def ip(self, host, *commands):
        for command in commands:
            netns.ip('-n', self.network.namespace(host), *command.split())

    def ping(self, address, port=102):
        return Api(self.london).post('/v1/ping', {'host': address, 'port': port})

    def send(self):
        self.london.send('postmaster', [self.paris.place.user('bob')])


@pytest.fixture
def hosts(world):
    with netns.Network(london=NODE, paris=PARTNER) as network:
        yield Hosts(world, network)


@pytest.mark.needs('namespaces')
def test_a_virtual_address_that_arrives_and_leaves(hosts):
    hosts.start()
    hosts.send()
    hosts.paris.wait_event(UNKNOWN_CALLER)
    wait_for(lambda: f'This host does not have {PUBLIC}' in alert(hosts.london, 'cannot-open'), 'the alert')
    hosts.network.take_address('london', PUBLIC)
    hosts.paris.wait_messages('bob', 1)
    [resolved] = wait_for(lambda: [line for line in hosts.london.run('health')[1].splitlines()
                                   if 'resolved: ' in line], 'the failure is shown as resolved')
    assert f'not our public address {PUBLIC}' in resolved and 'password' not in resolved

    hosts.network.drop_address('london', PUBLIC)
    wait_for(lambda: 'address is no longer assigned' in str(hosts.london.events()),
             'the association is aborted')
    hosts.send()
    hosts.paris.wait_event(UNKNOWN_CALLER, 2)
    hosts.network.take_address('london', PUBLIC)
    assert len(hosts.paris.wait_messages('bob', 2)) == 2


@pytest.mark.needs('namespaces')
def test_a_host_that_never_has_its_public_address_as_behind_nat(hosts):
    hosts.start()
    hosts.paris.ctl('set', 'to LONDON', f'remote-hosts={NODE}')
    hosts.send()
    hosts.paris.wait_messages('bob', 1)
    wait_for(lambda: 'behind-nat=true' in alert(hosts.london, 'source-address'), 'the alert')
    hosts.london.ctl('set', 'TCP', 'behind-nat=true')
    wait_for(lambda: not alert(hosts.london, 'source-address'), 'the alert is resolved')


@pytest.mark.needs('namespaces')
def test_each_network_of_a_multi_homed_host(hosts):
    hosts.ip('london', f'addr add {PUBLIC}/32 dev eth0 label eth0:vip',
             f'addr add {PUBLIC6}/64 dev eth0 nodad',
             f'addr add {NODE6}/64 dev eth0 nodad', 'addr add 10.1.0.1/24 dev eth0',
             f'link add eth1 up type veth peer name eth1 netns {hosts.network.namespace("paris")}',
             'addr add 10.2.0.1/24 dev eth1')
    hosts.ip('paris', f'addr add {PARTNER6}/64 dev eth0 nodad', 'addr add 10.1.0.2/24 dev eth0',
             'link set eth1 up', 'addr add 10.2.0.2/24 dev eth1',
             *(f'addr add 198.51.100.{n}/32 dev lo' for n in (1, 2, 3)))
    hosts.ip('london', f'route add default via {PARTNER}', 'route add 198.51.100.2 via 10.2.0.2',
             'route add 198.51.100.3 via 10.1.0.2')
    hosts.start()
    expected = {PARTNER: PUBLIC, PARTNER6: PUBLIC6,
                '198.51.100.1': PUBLIC,  # behind the default router
                '198.51.100.3': PUBLIC,  # behind another router on the same interface
                '10.1.0.2': '10.1.0.1',  # in another subnet of the same interface
                '10.2.0.2': '10.2.0.1', '198.51.100.2': '10.2.0.1'}  # on and behind a private line
    assert {remote: source_of(hosts.ping(remote)) for remote in expected} == expected
    assert 'on another network' in hosts.ping('10.2.0.2')['refused']['fix']
    gateway = hosts.ping('127.0.0.1', 10102)
    assert source_of(gateway) == '127.0.0.1' and 'fix' not in gateway['refused']

    hosts.london.ctl('set', 'TCP', f'local-addresses={NODE},{PUBLIC}')
    assert source_of(hosts.ping(PARTNER)) == PUBLIC
    hosts.london.ctl('set', 'TCP', 'local-addresses=', 'connect-from=system')
    assert [source_of(hosts.ping(remote)) for remote in (PARTNER, PARTNER6)] == [NODE, NODE6]


@pytest.mark.needs('namespaces')
def test_a_routed_service_address_on_the_loopback_interface(hosts):
    hosts.ip('london', 'addr add 203.0.113.1/32 dev lo', f'route add default via {PARTNER}')
    hosts.ip('paris', 'addr add 198.51.100.1/32 dev lo', f'route add 203.0.113.1 via {NODE}')
    hosts.start()
    hosts.london.ctl('set', 'TCP', 'public-hosts=203.0.113.1')
    assert source_of(hosts.ping('198.51.100.1')) == '203.0.113.1'
