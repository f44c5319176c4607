# SPDX-License-Identifier: Apache-2.0
"""What the users and programs of an earlier release called is still there."""
import copy
import re

import pytest

from harness.mta import wait_for
from upgrade import aftn, commands, console, interface, openapi, recording, settings, store, swim, tours
from upgrade.compare import fields, narrowed

FIRST = recording.HERE / '0.1.0'  # its recording has no description, and a part of the rest

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
each_release = pytest.mark.parametrize('release', recording.releases('openapi.json'), ids=lambda p: p.name)
# The first release enforced the bounds of lists and selectors and the parts of a domain, but its schema did
# not show them.
UNSHOWN_BY_THE_FIRST = ('/minItems is new', '/maxItems is new', '/x-max-octets is new', 'gdi/required is new')
# The upgrade notes tell of these. A limit that nobody had set returned mail after passing trouble, and the
# optional end of a guess cannot appear where nothing is guessed.
CORRECTED = ('/max-transfer-retries/default is gone', '.learned.tried-again-ms number is gone',
             *(f'/aftn setup: .changes[].attributes.max-transfer-retries{part} is gone'
               for part in (' object', '.from null', '.to number', '.reload string')))
# This setting has two defaults. The recording of 0.4.0 took the word after "the default" for its value.
MISREAD = ('/documented-settings/x400drop/overtake: None instead of beside',)
# These parameters were always required, but the document marked them as optional until 0.5.0.
ALWAYS_REQUIRED = {f'{route} parameters: {name} must now be given' for route, name in (
    ('GET /v1/route', 'address'), ('GET /v1/address', 'text'), ('GET /v1/aftn/map', 'address'),
    ('GET /v1/aftn/rows', 'version'), ('POST /v1/backup/failed', 'reason'),
    ('POST /v1/traces/stop', 'name'), ('DELETE /v1/traces', 'name'), ('GET /v1/traces/data', 'name'))}


def check(release, today):
    """Compares the parts of the interface that today has."""
    promised = recording.read(release / 'interface.json')
    found = narrowed({part: promised[part] for part in today}, today)
    unshown = UNSHOWN_BY_THE_FIRST if release == FIRST else ()
    assert not [line for line in found if not line.endswith(unshown + CORRECTED + MISREAD)]


def wait_for_recorded_alerts(release, mta):
    """The metrics name only open alerts, and some of those need a failed connection attempt first."""
    def rules(metrics):
        return set(metrics.get('x400d_rule_matters', {}).get('labels', []))

    recorded = rules(recording.read(release / 'interface.json')['metrics'])
    wait_for(lambda: recorded <= rules(interface.metrics(mta)), f'the alerts {sorted(recorded)}')


def fields_named(names):
    """The first recording has each answer with null in the place of its values."""
    return {field.split()[0] for field in fields(names)}


def new_attributes(release, mta):
    """The classes and attributes that the release lacks."""
    old = interface.classes(recording.read(release / 'openapi.json'))
    new = interface.classes(interface.description(mta))
    return {(name, '') for name in new.keys() - old.keys()} | {
        (name, attribute) for name in old for attribute in new[name]['attributes']
        if attribute not in old[name]['attributes']}


def test_what_the_first_release_had(world):
    promised = recording.read(FIRST / 'interface.json')
    with store.opened(world, FIRST / 'store.tar.xz') as (mta, _):
        for command, names in promised['answers'].items():
            assert not fields_named(names) - fields_named(mta.ctl(*command.split())), command
        today = interface.of_the_mta(mta, recording.ROOT / 'src')
    check(FIRST, {part: today[part] for part in ('routes', 'classes', 'events')})


def test_commands_and_options():
    today = commands.usage()
    for release in recording.releases('interface.json'):
        check(release, today)


@each_release
def test_routes_fields_attributes_filters_events_and_metrics(world, release):
    with store.opened(world, release / 'store.tar.xz') as (mta, _):
        wait_for_recorded_alerts(release, mta)
        check(release, interface.of_the_mta(mta, recording.ROOT / 'src'))
        breaks = openapi.breaks(recording.read(release / 'openapi.json'), interface.description(mta))
        assert not set(breaks) - ALWAYS_REQUIRED
        source = (recording.ROOT / 'src/management/common/new_attributes.c').read_text()
        listed = {(name, attribute) for since, name, attribute
                  in re.findall(r'\{"([\d.]+)", "([\w-]+)"(?:, "([\w-]+)")?\}', source)
                  if since > release.name}
        assert new_attributes(release, mta) == {(name, attribute) for name, attribute in listed
                                                if not attribute or (name, '') not in listed}


@pytest.mark.parametrize('release', recording.releases('mail-openapi.json'), ids=lambda path: path.name)
def test_the_mail_api(world, release):
    today = interface.description_of_the_mail_api(console.new_mta(world, 'london').start())
    assert not openapi.breaks(recording.read(release / 'mail-openapi.json'), today)


@each_release
@pytest.mark.needs('postgresql')
def test_metrics_and_commands_of_nodes_that_share_a_database(world, release):
    with store.opened(world, release / 'database.dump.xz') as (mta, _):
        wait_for_recorded_alerts(release, mta)
        check(release, {'database': interface.of_a_database(world, mta)})


@each_release
def test_exit_statuses(world, release):
    with store.opened(world, release / 'store.tar.xz') as (mta, was):
        check(release, {'statuses': commands.statuses(mta, was)})


@each_release
def test_the_fields_of_json_output(world, release):
    with store.opened(world, release / 'store.tar.xz') as (mta, was):
        check(release, {'json': commands.json_answers(mta, was)})


@pytest.mark.parametrize('release', recording.releases('aftn.json'), ids=lambda path: path.name)
def test_the_fields_of_json_output_about_people_users_and_the_aftn(world, release):
    check(release, {'json-of-a-site': tours.of_a_site(world)})
    with aftn.opened(world, release) as (x, _):
        check(release, {'aftn': interface.of_the_aftn(x)})


@pytest.mark.parametrize('release', recording.releases('swim.json'), ids=lambda path: path.name)
def test_the_fields_of_json_output_and_the_metrics_of_a_swim_gateway(world, release):
    with swim.opened(world, release) as (x, _):
        check(release, {'swim': interface.of_swim(x)})


@each_release
def test_the_routes_of_the_console(world, release):
    check(release, {'console': console.routes(world)})


@each_release
def test_its_files_of_settings_are_taken_and_the_manuals_keep_their_word(world, release):
    assert not settings.refused(recording.read(release / 'interface.json')['settings'], world)
    check(release, interface.of_the_manuals(recording.ROOT / 'man'))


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
    old = recording.read(recording.HERE / '0.2.0/openapi.json')
    new = copy.deepcopy(old)
    change(new)
    assert any(said in line for line in openapi.breaks(old, new))


def test_a_renamed_operation_is_a_break():
    old = recording.read(recording.HERE / '0.2.0/openapi.json')
    new = copy.deepcopy(old)
    new['paths']['/v1/lists']['get']['operationId'] = 'listLists'
    assert not openapi.breaks(old, new)
    old['paths']['/v1/lists']['get']['operationId'] = 'getLists'
    assert openapi.breaks(old, new) == ['GET /v1/lists is no longer named getLists']


def test_an_addition_or_a_type_under_another_name_is_no_break():
    old = recording.read(recording.HERE / '0.2.0/openapi.json')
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
