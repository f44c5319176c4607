# SPDX-License-Identifier: Apache-2.0
"""Each kind of object has the same effective values, however it is created.

A site is built with x400ctl's own commands. Its objects are then created again in every other way, from
only the attributes that have no default."""
import json

import pytest

from configuration.test_setup import new_site, say
from harness.api import Api
from harness.circuit import TABLES
from harness.site import Place
from upgrade import interface

pytestmark = pytest.mark.unrecorded('nothing is transferred')

DOMAIN = 'P=IUTLAND; A=ICAO; C=XX'
SITE = '/o=IUTLAND/ou=IUTLAND'
PARTNER = '--host', '127.0.0.1', '--port', '1'
CIRCUIT = 'call=127.0.0.1:1', 'circuit-in=BIA', 'circuit-out=IBA', 'centre-address=BAAAYFYX'
# The commands were given these values, or have derived them from what they were given.
CHOSEN = {'stack': {'local-addresses', 'port', 'freebind', 'serves', 'tls'},
          'connector': {'remote-hosts', 'remote-port', 'address-spaces', 'conformance', 'aftn-routes'},
          'list': {'members'}, 'account': {'role'}, 'rule': {'position'},
          'aftn-tables': {'domains', 'locations', 'users'}, 'swim-gateway': {'targets'},
          # AFTN and SWIM setup raise these to the minimums that ICAO prescribes.
          'server': {'archive', 'message-timeout-urgent'}}


def run_commands(mta):
    folder = '--directory', mta.config.parent
    for command in (
            ('add', 'mailbox', 'Ann Smith'),
            ('add', 'list', 'Sales', '--member', 'Ann Smith'),
            ('add', 'contact', 'Luc', 'S=Luc; P=BISTRO; A= ; C=FR'),
            ('add', 'rule', 'Unknown', 'recipient:unknown', '--redirect', 'postmaster'),
            ('add', 'connector', 'Paris', *PARTNER, '--space', 'P=BISTRO; A= ; C=FR'),
            ('add', 'connector', 'Rome', *PARTNER, '--space', 'P=ROMA; A= ; C=IT', 'conformance=1984'),
            ('add', 'connector', 'Centre', *PARTNER, '--space', 'P=OTHER; A=ICAO; C=XX'),
            ('add', 'gateway', 'example.com', *folder),
            ('add', 'alias', 'info@example.com', 'Ann Smith'),
            ('add', 'mapping', 'Paris', 'domain=paris.example.com', 'or-prefix=P=BISTRO; A= ; C=FR'),
            ('aftn', 'import', TABLES),
            ('aftn', 'setup', 'IUTAYFYG', *folder, *CIRCUIT),
            ('swim', 'setup', 'IUTASWIM', *folder, 'broker=amqp://127.0.0.1:1', '--target',
             'IUTAZ=/queues/fpl'),
            ('user', 'listen', '--address', '127.0.0.1', '--port', '0')):
        say(mta, *command)
    # These classes have no command of their own.
    for dn, attributes in ((f'{SITE}/cn=Configuration/cn=Defaults', {}),
                           ('/o=IUTLAND/cn=Administrators/cn=ada', {'role': 'viewer'}),
                           (f'{SITE}/cn=Configuration/cn=AFTN Users/cn=IUTATWRX',
                            {'or-address': f'S=Tower; {DOMAIN}'})):
        Api(mta).call('PUT', f'/v1/objects{dn}', attributes)


class Reference:
    def __init__(self, mta):
        classes = interface.classes(interface.description(mta))
        self.schema = {name: one['attributes'] for name, one in classes.items()}
        self.effective = self.effective_values(mta)
        exported = mta.ctl('export', '--secrets')['objects']
        # A gateway's setup also creates a connector and a mailbox, and configures them for that gateway.
        self.companions = {one['connector'] for one in exported.values() if 'connector' in one}
        self.companions |= {dn for dn in exported if dn.endswith(' control')}
        self.objects = {dn: one if dn in self.companions else self.without_defaults(one)
                        for dn, one in exported.items()}

    def has_default(self, class_name, attribute):
        return 'default' in self.schema[class_name].get(attribute, {})

    def without_defaults(self, one):
        return {name: value for name, value in one.items()
                if not self.has_default(one['class'], name) or name in CHOSEN.get(one['class'], ())}

    def effective_values(self, mta):
        return {dn: {name: value for name, value in {**one['defaults'], **one}.items()
                     if self.has_default(one['class'], name)}
                for dn, one in Api(mta).get('/v1/objects', effective=1)['objects'].items()}

    def in_order_of_dependence(self):
        classes = ['organization', 'site', 'mailbox', 'server', 'stack', 'connector', 'aftn-tables']
        return sorted(self.objects.items(),
                      key=lambda item: (classes + [item[1]['class']]).index(item[1]['class']))


@pytest.fixture(scope='module', name='reference')
def reference_fixture(tmp_path_factory):
    mta = new_site(tmp_path_factory.mktemp('defaults') / 'centre', DOMAIN)
    try:
        run_commands(mta.start())
        return Reference(mta)
    finally:
        mta.kill()


def by_file(mta, reference, *options):
    mta.ctl('apply', '-', *options, text_input=json.dumps({'objects': reference.objects}).encode())


def by_replacing_file(mta, reference):
    by_file(mta, reference, '--replace')


def by_put(mta, reference):
    for dn, one in reference.in_order_of_dependence():
        Api(mta).call('PUT', f'/v1/objects{dn}', one)


def by_post(mta, reference):
    """The console's forms use this route."""
    existing = Api(mta).get('/v1/objects')['objects']
    for dn, one in reference.in_order_of_dependence():
        attributes = {name: value for name, value in one.items() if name != 'class'}
        if dn not in existing:
            Api(mta).post('/v1/objects', {'class': one['class'], 'name': dn, 'attributes': attributes})


def by_csv(mta, reference):
    """An LDAP sync hands its entries to the same import."""
    by_file(mta, reference)
    for name in 'info@example.com', 'Sales', 'Luc', 'Ann Smith':
        mta.ctl('delete', name, '--yes')
    mta.ctl('import', '-', text_input=CSV.encode())


CSV = '''class,name,addresses,members,target,e-mail
mailbox,Ann Smith,"G=Ann; S=Smith; P=IUTLAND; A=ICAO; C=XX",,,info@example.com
list,Sales,"S=Sales; P=IUTLAND; A=ICAO; C=XX",Ann Smith,,
contact,Luc,,,"S=Luc; P=BISTRO; A= ; C=FR",
'''


def test_every_class_is_covered(reference):
    assert {one['class'] for one in reference.objects.values()} == set(reference.schema)


def test_the_initial_site_file_gives_the_same_values(reference, world):
    mta = world.mta(Place('centre'), {'objects': reference.objects}).start()
    assert reference.effective_values(mta) == reference.effective


@pytest.mark.parametrize('create', [by_file, by_replacing_file, by_put, by_post, by_csv],
                         ids=lambda way: way.__name__)
def test_each_way_gives_the_same_values(reference, world, create):
    needed = {dn: one for dn, one in reference.objects.items()
              if one['class'] in ('organization', 'site', 'server') or dn.endswith('dead-letters')}
    mta = world.mta(Place('centre'), {'objects': needed}).start()
    create(mta, reference)
    assert reference.effective_values(mta) == reference.effective
