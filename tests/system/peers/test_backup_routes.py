# SPDX-License-Identifier: Apache-2.0
"""Which routes take over in an outage, and what operators see."""
import pytest
from harness.api import Api
from harness.site import Place, site

REROUTED, OPEN_FAILED = 287, 289


class Sites:
    """London's partner Paris is down. Berne has the default route, but does not know Paris."""

    def __init__(self, world):
        here, partner, provider = Place('london'), Place('paris', country='FR'), Place('berne', country='CH')
        self.london = world.mta(here, site(here, [partner, (provider, {'address-spaces': ['*']})])).start()
        self.paris = world.mta(partner, site(partner, [here]))
        self.berne = world.mta(provider, site(provider, [here])).start()
        self.bob = partner.user('bob')

    def add_backup(self):
        backup = f'{{space: "{self.paris.place.space}", cost: 50}}'
        self.london.ctl('set', 'to berne', f'address-spaces+={backup}')

    def send(self):
        self.london.send(self.london.place.user('ann'), [self.bob])

    def route(self, **more):
        return Api(self.london).get('/v1/route', address=self.bob, **more)

    def assert_queued_for_paris(self):
        assert [item['connector'].split('=')[-1] for item in self.london.queue()] == ['to paris']
        assert not self.london.events(REROUTED) and not self.london.reports('ann')


@pytest.fixture
def sites(world):
    return Sites(world)


def test_mail_for_a_partner_that_is_down_remains_queued(sites):
    sites.send()
    sites.london.wait_event(OPEN_FAILED, 2)
    sites.assert_queued_for_paris()
    assert sites.route()['outage'].endswith('mail remains queued')
    assert 'not used in an outage' in sites.london.run('route', sites.bob)[1]
    sites.paris.start().wait_messages('bob', 1)


def test_queued_mail_takes_a_backup_route_once_there_is_one(sites):
    sites.send()
    sites.london.wait_event(OPEN_FAILED)
    sites.add_backup()
    sites.london.wait_reports('ann', 1)
    assert sites.route()['chosen'].endswith('to berne')
    sites.london.ctl('connector', 'pause', 'to paris')
    assert sites.route()['outage'].endswith('through to paris once that route works again')


@pytest.mark.parametrize('stop', [('connector', 'pause', 'to paris'), ('set', 'to paris', 'enabled=false')],
                         ids=['paused', 'disabled'])
def test_only_an_operator_who_names_the_provider_moves_held_mail_there(sites, stop):
    sites.london.ctl(*stop)
    sites.send()
    item = sites.london.queue()[0]['id']
    sites.london.run('queue', 'reroute', item)
    sites.assert_queued_for_paris()
    sites.london.ctl('queue', 'reroute', item, '--to', 'to berne')
    sites.london.wait_reports('ann', 1)


def test_route_explains_why_the_default_route_is_not_used(sites):
    sites.london.ctl('set', 'to paris', 'message-size-limit=1')
    route = sites.route(size=5000)
    assert not route['chosen'] and [c['usable'] for c in route['candidates']] == [False, False]
    assert 'not a backup route' in route['candidates'][1]['why'] and 'outage' not in route
    sites.add_backup()
    assert sites.route(size=5000)['chosen'].endswith('to berne')
    assert [c.get('backup') for c in sites.route()['candidates'][:2]] == [None, True]
    assert 'Backup      to berne' in sites.london.run('--brief', 'route', sites.bob)[1]


def test_an_old_site_file_applies_but_no_command_brings_the_fallback_back(sites):
    london, here = sites.london, sites.london.place
    exported = london.ctl('export', '--secrets')
    exported['objects'][here.server]['backup-routes'] = 'all-matching'
    london.write_site(exported)
    assert london.ctl('apply', '--replace', london.seed)['changes'] == []
    assert london.ctl('set', here.server, 'backup-routes=equally-specific')['changes'] == []
    status, _, errors = london.run('set', here.server, 'backup-routes=all-matching')
    assert status and 'backup-routes: removed in release 0.9' in errors
    assert sites.route()['outage'].endswith('mail remains queued')
