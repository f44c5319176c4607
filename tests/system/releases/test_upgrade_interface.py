# SPDX-License-Identifier: Apache-2.0
"""Programs that use the last release's interfaces keep working, apart from the breaks that
tests/upgrade/breaks.py lists. The configuration files of every release still load."""
import copy
import re

import pytest

from harness.mta import wait_for
from upgrade import aftn, commands, console, interface, openapi, recording, settings, store, swim, tours
from upgrade.breaks import BREAKS, STORED, disagreements, unintended
from upgrade.compare import narrowed

LAST = recording.releases('interface.json')[-1]
PROMISED = recording.read(LAST / 'interface.json')

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


def check(today):
    """Compares the parts of the interface that today has."""
    assert not [line for part in today
                for line in disagreements(narrowed(PROMISED[part], today[part], f'/{part}'), part)]


def wait_for_recorded_alerts(mta):
    """The metrics name only open alerts, and some of those need a failed connection attempt first."""
    def rules(metrics):
        return set(metrics.get('x400d_rule_matters', {}).get('labels', []))

    recorded = set(unintended(rules(PROMISED['metrics']), 'metrics'))
    wait_for(lambda: recorded <= rules(interface.metrics(mta)), f'the alerts {sorted(recorded)}')


def new_attributes(mta):
    """The classes and attributes that the last release lacks."""
    old = interface.classes(recording.read(LAST / 'openapi.json'))
    new = interface.classes(interface.description(mta))
    return {(name, '') for name in new.keys() - old.keys()} | {
        (name, attribute) for name in old for attribute in new[name]['attributes']
        if attribute not in old[name]['attributes']}


def test_commands_and_options():
    check(commands.usage())


def test_routes_fields_attributes_filters_events_and_metrics(world):
    with store.opened(world, LAST / 'store.tar.xz') as (mta, _):
        wait_for_recorded_alerts(mta)
        check(interface.of_the_mta(mta, recording.ROOT / 'src'))
        found = openapi.breaks(recording.read(LAST / 'openapi.json'), interface.description(mta))
        assert not disagreements(found, 'api')
        source = (recording.ROOT / 'src/management/common/new_attributes.c').read_text()
        listed = {(name, attribute) for since, name, attribute
                  in re.findall(r'\{"([\d.]+)", "([\w-]+)"(?:, "([\w-]+)")?\}', source)
                  if recording.version(since) > recording.version(LAST.name)}
        assert new_attributes(mta) == {(name, attribute) for name, attribute in listed
                                       if not attribute or (name, '') not in listed}


def test_the_mail_api(world):
    today = interface.description_of_the_mail_api(console.new_mta(world, 'london').start())
    assert not disagreements(openapi.breaks(recording.read(LAST / 'mail-openapi.json'), today), 'mail-api')


@pytest.mark.needs('postgresql')
def test_metrics_and_commands_of_nodes_that_share_a_database(world):
    with store.opened(world, LAST / 'database.dump.xz') as (mta, _):
        wait_for_recorded_alerts(mta)
        check({'database': interface.of_a_database(world, mta)})


def test_exit_statuses(world):
    with store.opened(world, LAST / 'store.tar.xz') as (mta, was):
        check({'statuses': commands.statuses(mta, was)})


def test_the_fields_of_json_output(world):
    with store.opened(world, LAST / 'store.tar.xz') as (mta, was):
        check({'json': commands.json_answers(mta, was)})


def test_the_fields_of_json_output_about_people_users_and_the_aftn(world):
    check({'json-of-a-site': tours.of_a_site(world)})
    with aftn.opened(world, LAST) as (x, _):
        check({'aftn': interface.of_the_aftn(x)})


def test_the_fields_of_json_output_and_the_metrics_of_a_swim_gateway(world):
    with swim.opened(world, LAST) as (x, _):
        check({'swim': interface.of_swim(x)})


def test_the_routes_of_the_console(world):
    check({'console': console.routes(world)})


def test_the_settings_and_exit_statuses_in_the_manual_pages():
    check(interface.of_the_manuals(recording.ROOT / 'man'))


@pytest.mark.parametrize('release', recording.releases('settings.json'), ids=lambda path: path.name)
def test_the_configuration_files_of_every_release_load(world, release):
    assert not settings.refused(recording.read(release / 'settings.json'), world)


# ---- the list of breaks ----------------------------------------------------------------------------

def upgrade_steps():
    """The headings below "Before you upgrade", for each release in NEWS.md."""
    sections = re.findall(r'^## ([\d.]+).*?^### Before you upgrade$(.*?)(?=^###? |\Z)',
                          (recording.ROOT / 'NEWS.md').read_text(), re.M | re.S)
    return {recording.version(release): set(re.findall(r'^#### (.*)', text, re.M))
            for release, text in sections}


def test_each_break_has_an_upgrade_step_and_each_step_is_listed():
    steps = upgrade_steps()
    new_steps = set().union(*(steps[release] for release in steps if release > recording.version(LAST.name)))
    # The recordings of stored data are kept, so their differences outlive the release that caused them.
    lasting = {step for step in set().union(*steps.values())
               if {part for part, _ in BREAKS.get(step, ())} == {STORED}}
    assert set(BREAKS) == new_steps | lasting


def test_each_listed_difference_belongs_to_a_part_that_is_compared():
    parts = {part for differences in BREAKS.values() for part, _ in differences}
    assert parts <= {*PROMISED, 'api', 'mail-api', STORED}


def test_the_list_excuses_only_what_it_names_and_must_not_name_more():
    breaks = {'A step': [('events', '/20304 is gone')]}
    assert not disagreements(['/events/20304 is gone'], 'events', breaks)
    assert disagreements(['/events/20304 is gone', '/events/9301 is gone'], 'events', breaks) == [
        '/events/9301 is gone']
    assert disagreements(['/metrics/20304 is gone'], 'metrics', breaks) == ['/metrics/20304 is gone']
    assert disagreements([], 'events', breaks) == ['no difference in "events" matches /20304 is gone']


# ---- the comparisons themselves --------------------------------------------------------------------

def types(document):
    return document['components']['schemas']


@pytest.mark.parametrize('change, said', [
    (lambda d: d['paths'].pop('/v1/lists'), 'GET /v1/lists parameters is gone'),
    (lambda d: d['paths']['/v1/queue/orders']['post']['parameters'].pop(), 'parameters.dry-run is gone'),
    (lambda d: d['paths']['/v1/lists']['get']['x-rights'].append('operate'), 'needs more rights'),
    (lambda d: types(d)['Order']['properties'].pop('delay-s'), '.delay-s is gone'),
    (lambda d: types(d)['Order']['required'].append('comment'), 'comment must now be given'),
    (lambda d: types(d)['Order']['properties']['count'].update(maximum=9), 'maximum 9 instead of inf'),
    (lambda d: types(d)['Priority']['enum'].remove('urgent'), 'urgent is gone'),
    (lambda d: types(d)['TraceElement']['properties'].popitem(), 'is gone'),
    (lambda d: types(d)['Pause']['required'].remove('user'), 'user may now be absent'),
    (lambda d: types(d)['Pause']['properties']['user'].update(nullable=True), '.user: may now be null'),
])
def test_a_break_of_the_api_is_found(change, said):
    old = recording.read(LAST / 'openapi.json')
    new = copy.deepcopy(old)
    change(new)
    assert any(said in line for line in openapi.breaks(old, new))


def test_a_renamed_operation_is_a_break():
    old = recording.read(LAST / 'openapi.json')
    new = copy.deepcopy(old)
    new['paths']['/v1/lists']['get']['operationId'] = 'listLists'
    assert openapi.breaks(old, new) == ['GET /v1/lists is no longer named getLists']


def test_an_addition_or_a_type_under_another_name_is_no_break():
    old = recording.read(LAST / 'openapi.json')
    new = copy.deepcopy(old)
    types(new)['Order']['properties']['more'] = {'type': 'string'}
    types(new)['Halt'], types(new)['Pause'] = types(new)['Pause'], {'$ref': '#/components/schemas/Halt'}
    assert not openapi.breaks(old, new)


def test_a_narrower_attribute_is_found_and_a_wider_one_is_not():
    old = {'minimum': 1, 'maximum': 9, 'default': 5, 'required': ['a'], 'enum': ['x']}
    assert not narrowed(old, {'minimum': 0, 'maximum': 10, 'default': 5, 'required': [], 'enum': ['x', 'y']})
    assert len(narrowed(old, {'minimum': 2, 'maximum': 8, 'default': 6, 'required': ['b'], 'enum': []})) == 5
    assert narrowed({'type': 'string'}, {'type': 'string', 'maxLength': 8, 'description': 'x'}) == \
        ['/maxLength is new']
