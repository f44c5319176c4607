# SPDX-License-Identifier: Apache-2.0
"""What users and programs call, as the running programs tell it."""
import collections
import json
import re

from harness.api import Api
from harness.console import Client
from upgrade import aftn, applications, commands, console, openapi, recording, settings, store, swim, tours
from upgrade.compare import LOWER_BOUNDS, UPPER_BOUNDS

OF_ATTRIBUTES = ('type', 'x-type', 'x-unit', 'x-reload', 'enum', 'default', *LOWER_BOUNDS, *UPPER_BOUNDS)
TOURS = 3  # a field that one of them lacks depends on the moment, and is not recorded


def description(mta):
    return openapi.without_prose(Api(mta).exchange('GET', '/v1/openapi.json', None, {}, {}).body)


def description_of_the_mail_api(mta):
    with applications.serving(mta) as served:
        return openapi.without_prose(Client(served).get('/api/v1/mail/openapi.json'))


def routes(document):
    return {f'{method.upper()} {path}': sorted(p['name'] for p in operation['parameters'])
            for path, operations in document['paths'].items() for method, operation in operations.items()}


def attribute(schema):
    facts = {key: schema[key] for key in OF_ATTRIBUTES if key in schema}
    if 'items' in schema:
        facts['items'] = attribute(schema['items'])
    if 'properties' in schema:
        facts.update(members(schema))
    return facts


def members(schema):
    return {'required': schema.get('required', []),
            'attributes': {name: attribute(member) for name, member in schema['properties'].items()}}


def classes(document):
    return {name: {**members(schema), 'name': schema['x-name']}
            for name, schema in document['components']['schemas'].items() if 'x-name' in schema}


def filters(mta, document):
    """The fields of each filter language, with their types and words."""
    return {path: {field['name']: {'type': field['type'], 'words': field['words']}
                   for field in Api(mta).get(path)} for path in document['paths'] if path.endswith('/fields')}


def given(source):
    """The fields that every call gives an event. Only the source tells those that its sentence omits."""
    fields_of = {}
    for path in source.rglob('*.c'):
        for call in re.split(r'\b(?:(?:LOG|MTA_WORK|GATEWAY|CONTROL)_EVENT|AUDIT)\(', path.read_text())[1:]:
            call = call.split(');')[0]
            found = set(re.findall(r'EV_\w+\(\s*"([a-z0-9-]+)"', call))
            for name in re.findall(r'\bEVENT_(\w+)', call):
                fields_of[name] = fields_of.get(name, found) & found
    return fields_of


def events(mta, source):
    """{number: [severity, its fields]}, of all daemons."""
    unnamed = given(source)
    return {str(kind['number']): [kind['severity'], sorted({*re.findall(r'\{([a-z0-9-]+)\}', kind['text']),
                                                            *unnamed.get(kind['name'], ())})]
            for kind in Api(mta).get('/v1/events/catalogue')}


def metrics(mta):
    """{name: its type, and each of its sets of labels}. Nodes, queues and versions are left out, and so is
    the short-lived alert about a crash, which a dump of a running node causes."""
    text = Api(mta).get('/metrics').decode()
    labels = collections.defaultdict(set)
    for name, pairs in re.findall(r'^(\w+)(?:\{(.*)\})? ', text, re.M):
        if 'rule="crashed"' not in pairs:
            labels[name].add(re.sub(r'\b(node|queue|version)="[^"]*"', r'\1', pairs))
    return {name: {'type': kind, 'labels': sorted(labels[name])}
            for name, kind in re.findall(r'^# TYPE (\w+) (\w+)$', text, re.M)}


def of_the_mta(mta, source):
    document = description(mta)
    return {'routes': routes(document), 'classes': classes(document), 'filters': filters(mta, document),
            'events': events(mta, source), 'metrics': metrics(mta)}


def of_a_database(world, mta):
    """What only nodes that share a store have."""
    other = world.mta(mta.place, {}, 'ex2')
    other.config.write_text(json.dumps({**json.loads(other.config.read_text()),
                                        'store': json.loads(mta.config.read_text())['store']}))
    return {'metrics': metrics(mta), 'json': commands.forget_a_node(mta, other)}


def gateway_metrics(mta):
    return {name: about for name, about in metrics(mta).items()
            if name.startswith(('x400d_aftn', 'x400d_gateway'))}


def of_the_aftn(x):
    """What only an MTA with a running gateway has. The tour starts that."""
    return {'json': tours.of_the_position(x), 'metrics': gateway_metrics(x.mta)}


def of_swim(x):
    return {'json': tours.of_the_swim_gateway(x), 'metrics': gateway_metrics(x.mta)}


def of_the_manuals(manuals):
    return {'documented-settings': settings.documented(manuals),
            'documented-statuses': commands.documented_statuses(manuals)}


def common(one, other):
    if isinstance(one, dict):
        return {name: common(value, other[name]) for name, value in one.items()}
    if isinstance(one, list):
        return [value for value in one if value in other]
    assert one == other
    return one


def record(world, out, checkout):
    """Needs the recorded store, dump and the states of x400aftn and x400swim."""
    base, toured = world.directory, None
    for n in range(TOURS):
        world.directory = base / str(n)
        with store.opened(world, out / 'store.tar.xz') as (mta, was):
            document, mail_api = description(mta), description_of_the_mail_api(mta)
            promised = {**of_the_mta(mta, checkout / 'src'), 'statuses': commands.statuses(mta, was)}
        world.directory = base / f'{n}-tour'
        with store.opened(world, out / 'store.tar.xz') as (mta, was):
            seen = {'json': commands.json_answers(mta, was), 'console': console.routes(world)}
        seen['json-of-a-site'] = tours.of_a_site(world)
        with aftn.opened(world, out) as (x, _):
            seen['aftn'] = of_the_aftn(x)
        world.directory = base / f'{n}-swim'
        with swim.opened(world, out) as (x, _):
            seen['swim'] = of_swim(x)
        toured = common(toured or seen, seen)
    with store.opened(world, out / 'database.dump.xz') as (mta, _):
        promised['database'] = of_a_database(world, mta)
    usage = commands.usage()
    gaps = [*settings.unsampled(checkout / 'man'), *settings.refused(settings.SAMPLES, world),
            *set(usage['commands']).difference(toured['json'], toured['json-of-a-site'],
                                               toured['aftn']['json'], toured['swim']['json'],
                                               promised['database']['json'], commands.UNTOURED)]
    assert not gaps, f'the recording would lack these: {gaps}'
    recording.write(out / 'openapi.json', document)
    recording.write(out / 'mail-openapi.json', mail_api)
    recording.write(out / 'settings.json', settings.SAMPLES)
    recording.write(out / 'interface.json',
                    {**promised, **toured, **usage, **of_the_manuals(checkout / 'man')})
