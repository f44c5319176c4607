# SPDX-License-Identifier: Apache-2.0
"""The server's backup-routes: which sites get it, what it does in an outage, and what operators see."""
import shlex

import pytest
from configuration.test_setup import new_site
from harness.api import Api
from harness.mta import wait_for
from harness.pki import Certificate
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

    def choose(self, value):
        self.london.ctl('set', self.london.place.server, f'backup-routes={value}')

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


def notices(mta):
    return [alert for alert in Api(mta).get('/v1/attention')
            if alert['rule'] == 'backup-routes' and alert['level'] != 'solved']


def test_a_new_site_keeps_mail_for_a_partner_that_is_down(sites):
    sites.send()
    sites.london.wait_event(OPEN_FAILED, 2)
    sites.assert_queued_for_paris()
    assert sites.route()['outage'].endswith('mail remains queued') and not notices(sites.london)
    assert 'not used in an outage' in sites.london.run('route', sites.bob)[1]
    sites.paris.start().wait_messages('bob', 1)


@pytest.mark.parametrize('value', ['', 'equally-specific'])
def test_queued_mail_takes_a_backup_route_once_there_is_one(sites, value):
    sites.send()
    sites.london.wait_event(OPEN_FAILED)
    sites.choose(value)
    if value:
        backup = f'{{space: "{sites.paris.place.space}", cost: 50}}'
        sites.london.ctl('set', 'to berne', f'address-spaces+={backup}')
    sites.london.wait_reports('ann', 1)
    route = sites.route()
    assert route['chosen' if value else 'diverted-to'].endswith('to berne')
    if value:
        sites.london.ctl('connector', 'pause', 'to paris')
        assert sites.route()['outage'].endswith('through to paris once that route works again')


@pytest.mark.parametrize('value', ['', 'equally-specific'])
@pytest.mark.parametrize('stop', [('connector', 'pause', 'to paris'), ('set', 'to paris', 'enabled=false')],
                         ids=['paused', 'disabled'])
def test_only_an_operator_who_names_the_provider_moves_held_mail_there(sites, stop, value):
    sites.choose(value)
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
    sites.choose('all-matching')
    assert sites.route(size=5000)['chosen'].endswith('to berne')
    assert [c.get('backup') for c in sites.route()['candidates']] == [None, True]
    assert 'Backup      to berne' in sites.london.run('--brief', 'route', sites.bob)[1]


def test_route_shows_that_an_existing_site_does_not_drop_tls(sites, tmp_path):
    london, own = sites.london, Certificate(tmp_path, 'london')
    sites.choose('')
    london.ctl('set', 'TCP', 'tls=optional', f'certificate={own.path}', f'private-key={own.key}',
               f'trust-anchors={own.path}')
    london.ctl('set', 'to paris', 'tls=required')
    sites.paris.start()  # It does not offer TLS.
    sites.send()
    london.wait_event(OPEN_FAILED, 2)
    sites.assert_queued_for_paris()
    route = sites.route()
    assert route['outage'].endswith('remains queued')
    assert 'weaker TLS' in route['candidates'][1]['passed-over']


def test_an_existing_site_has_a_notice_while_its_routes_overlap_and_it_has_not_chosen(sites):
    london, partner = sites.london, sites.paris.place.space
    sites.choose('')
    london.restart()
    many = ', '.join(f'"C=IT; P=P{n}"' for n in range(999))
    for spaces, overlaps in [('"*"', True), ('"C=CH", "DDA:RFC-822=*"', False), ('"C=*; O=Sales"', True),
                             (f'"*", {{space: "{partner}", cost: 50}}', False), (f'{many}, "C=FR"', True)]:
        london.ctl('set', 'to berne', f'address-spaces=[{spaces}]')
        wait_for(lambda overlaps=overlaps: bool(notices(london)) == overlaps, f'the notice for {spaces[:50]}')
    [notice] = notices(london)
    assert notice['severity'] == 'notice' and 'If paris fails' in notice['text']
    assert london.run('health')[0] == 0
    for choice in ['set', london.place.server, 'backup-routes=all-matching'], \
            shlex.split(notice['offers'][0]['with'])[1:]:
        sites.choose('')
        wait_for(lambda: notices(london), 'the notice')
        london.ctl(*choice)
        wait_for(lambda: not notices(london), 'the notice ends')


def test_init_writes_the_attribute(tmp_path):
    new_site(tmp_path / 'site', 'P=ACME; A= ; C=GB')
    assert 'backup-routes: equally-specific' in (tmp_path / 'site/site.yaml').read_text()


@pytest.mark.parametrize('value', [None, 'all-matching', 'equally-specific'])
def test_a_file_without_the_attribute_keeps_the_choice_of_the_site(world, value):
    here = Place('london')
    london = world.mta(here, site(here)).start()

    def stored():
        return london.ctl('export')['objects'][here.server].get('backup-routes')

    assert stored() == 'equally-specific'
    london.ctl('set', here.server, f'backup-routes={value or ""}')
    for mode in [], ['--replace']:
        london.ctl('apply', london.seed, *mode)
        assert stored() == value
