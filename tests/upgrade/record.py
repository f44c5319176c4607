#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""record.py CHECKOUT: writes down what a release promises to those who used it.

CHECKOUT is a checkout of that release, built in its directory "build". A directory named after the
release's version, beside this program, gets

    store.tar.xz    the store of an MTA that was stopped in order, with something of every kind in it
    answers.json    what the release's own x400ctl said of that store
    interface.json  its commands, options, API routes, attributes and events

tests/system/test_upgrade.py opens the store with today's programs and compares. Made once for each
release, and not changed afterwards."""
from __future__ import annotations

import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tarfile
import tempfile
import time
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from harness.mta import Mta
    from harness.site import Place

HERE = pathlib.Path(__file__).resolve().parent
ANSWERS = ('status', 'connector list', 'queue list', 'mailbox list', 'events')
LARGE = 'A line of a text that fills several chunks.\r\n' * 2500

Json = dict[str, Any]


# ---- the interface ---------------------------------------------------------------------------------

def routes(openapi: Json) -> Json:
    return {f'{method.upper()} {path}': sorted(p['name'] for p in operation['parameters'])
            for path, operations in openapi['paths'].items()
            for method, operation in operations.items()}


def classes(openapi: Json) -> Json:
    kept = ('type', 'x-type', 'enum', 'minimum', 'maximum', 'minLength', 'maxLength')
    return {name: {'required': schema.get('required', []),
                   'attributes': {attribute: {key: facts[key] for key in kept if key in facts}
                                  for attribute, facts in schema['properties'].items()}}
            for name, schema in openapi['components']['schemas'].items() if 'x-name' in schema}


def help_of(program: pathlib.Path, *words: str) -> str:
    return subprocess.run([program, *words, '--help'], capture_output=True, text=True,
                          check=True).stdout


def options(text: str) -> list[str]:
    return sorted(set(re.findall(r'^ +(?:-\w, )?(--[a-z][a-z-]*)', text, re.M)))


def commands(x400ctl: pathlib.Path) -> Json:
    overview = help_of(x400ctl).split('commands:')[1].split('options of every command')[0]
    names = re.findall(r'^  ([a-z]+(?: [a-z]+)*)', overview, re.M)
    return {name: options(help_of(x400ctl, *name.split())) for name in names}


def given(source: pathlib.Path) -> dict[str, set[str]]:
    """The fields that every call gives an event, whether its sentence names them or not."""
    fields_of: dict[str, set[str]] = {}
    for path in source.rglob('*.c'):
        for call in path.read_text().split('LOG_EVENT(')[1:]:
            call = call.split(');')[0]
            found = set(re.findall(r'EV_\w+\(\s*"([a-z0-9-]+)"', call))
            for name in re.findall(r'\bEVENT_(\w+)', call):
                fields_of[name] = fields_of.get(name, found) & found
    return fields_of


def events(source: pathlib.Path) -> Json:
    """{number: [severity, its fields]}"""
    found = re.findall(r'EVENT\((\w+), (\d+), (\w+), \w+,\s*"((?:[^"\\]|\\.)*)"',
                       (source / 'log/catalogue.inc').read_text())
    extra = given(source)
    return {number: [severity.lower(),
                     sorted(set(re.findall(r'\{([a-z0-9-]+)\}', text)) | extra.get(name, set()))]
            for name, number, severity, text in found}


def fields(answer: Any) -> Any:
    """The names in an answer; of a list, those of its first element."""
    if isinstance(answer, list):
        return [fields(answer[0])] if answer else []
    if isinstance(answer, dict):
        return {name: fields(value) for name, value in answer.items()}
    return None


def interface(mta: Mta, checkout: pathlib.Path) -> Json:
    done = subprocess.run(['curl', '-sS', '--fail', '--unix-socket', mta.socket,
                           'http://x400d/v1/openapi.json'], capture_output=True, check=True)
    openapi = json.loads(done.stdout)
    from harness.mta import X400CTL, X400D, X400DUMP, X400LOAD
    return {'routes': routes(openapi), 'classes': classes(openapi),
            'answers': {command: fields(mta.ctl(*command.split())) for command in ANSWERS},
            'commands': commands(X400CTL),
            'options': {path.name: options(help_of(path)) for path in (X400CTL, X400D, X400DUMP, X400LOAD)},
            'events': events(checkout / 'src')}


# ---- the store -------------------------------------------------------------------------------------

def fill(mta: Mta, here: Place, other: Place) -> Json:
    """Something of every kind; gives the identifiers, by what they are examples of."""
    ann, bob, carl = here.user('ann'), here.user('bob'), other.user('carl')
    sent = {
        'read': mta.send(ann, [bob], 'read'),
        'unread': mta.send(ann, [bob], 'unread and large', LARGE),
        'ready': mta.send(ann, [carl, other.user('dora')], 'ready'),
        'large': mta.send(ann, [carl], 'ready and large', LARGE),
        'held': mta.send(ann, [carl], 'held', 'x', '--priority', 'urgent'),
        'deferred': mta.send(ann, [bob], 'deferred', 'x', '--deferred', '+2d'),
        'returned': mta.send(ann, [here.user('nobody')], 'to nobody'),
    }
    mta.ctl('queue', 'hold', *(i['item'] for i in mta.queue() if i['mts-id'] == sent['held']))
    first = next(e['entry'] for e in mta.messages('bob') if e['mts-id'] == sent['read'])
    mta.ctl('mailbox', 'read', here.mailbox('bob'), first)
    return sent


def receive(mta: Mta, here: Place, other: Place) -> str:
    """A message from the neighbour, and one that cannot be decoded; gives the first one's octets."""
    from harness import apdu
    from harness.p1client import P1Client
    bob, carl = here.user('bob'), other.user('carl')
    taken = apdu.message(carl, [bob], 'from afar', apdu.ipm(carl, [bob], 'from afar', b'x'))
    with P1Client(here.address, mta.listening_port(), source=other.address) as client:
        client.bind(other.name, other.password)
        client.transfer(taken)
        client.transfer(b'\xa0\x05\x31\x03\x02\x01\x07')
        client.release()
    mta.wait_messages('bob', 3)
    return taken.hex()


def answers(mta: Mta, here: Place, sent: Json) -> Json:
    boxes = {}
    for user in ('ann', 'bob'):
        box = here.mailbox(user)
        boxes[box] = [{**entry, 'sha256': hashlib.sha256(
            mta.run('mailbox', 'export', box, entry['entry'], binary=True)[1]).hexdigest()}
            for entry in mta.entries(user)]
    return {'export': mta.ctl('export', '--secrets'),
            'queue': [{**item, **mta.ctl('queue', 'show', item['item'])} for item in mta.queue()],
            'mailboxes': boxes,
            'track': {mts_id: mta.ctl('track', mts_id) for mts_id in sent.values()},
            'events': mta.ctl('events', '--limit', 1000)}


def make(checkout: pathlib.Path) -> None:
    from harness.mta import Mta
    from harness.site import Place, site
    here, other = Place('london', port=1), Place('paris', country='FR')
    with tempfile.TemporaryDirectory() as scratch:
        mta = Mta(here, pathlib.Path(scratch) / 'london',
                  site(here, [other], stack={'port': 0}, **{'open-interval': 600}))
        mta.start()
        try:
            version = mta.ctl('status')['version']
            sent = fill(mta, here, other)
            octets = receive(mta, here, other)
            facts = {'made-ms': int(time.time() * 1000), 'sent': sent, 'received': octets,
                     'address': here.address,
                     'neighbour': other.address, **answers(mta, here, sent)}
            promised = interface(mta, checkout)
            mta.stop()
        finally:
            mta.kill()
        out = HERE / version
        out.mkdir(exist_ok=True)
        with tarfile.open(out / 'store.tar.xz', 'w:xz') as tar:
            tar.add(mta.store, 'store', filter=anonymous)
    for name, what in (('answers', facts), ('interface', promised)):
        (out / f'{name}.json').write_text(json.dumps(what, indent=1, sort_keys=True) + '\n')


def anonymous(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = 'root'
    return member


if __name__ == '__main__':
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    root = pathlib.Path(sys.argv[1]).resolve()
    os.environ['X400D_BUILD'] = str(root / 'build')
    sys.path.insert(0, str(HERE.parent / 'system'))
    make(root)
