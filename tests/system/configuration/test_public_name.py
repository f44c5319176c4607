# SPDX-License-Identifier: Apache-2.0
"""Partners, users and browsers are given one name, and our calls are held to it."""
import ssl

from harness.api import Api
from harness.console import Client, Console, trust
from harness.mta import wait_for
from harness.site import Place, site

NAME, NEW_NAME = 'mta.acme.example', 'x400.acme.example'


def test_users_and_the_console_have_the_name_of_the_site(world):
    here = Place('london')
    stack = {'local-addresses': ['192.0.2.10'], 'freebind': True}
    mta = trust(world.mta(here, site(here, stack={**stack, 'public-hosts': [NAME]}))).start()
    mta.ctl('user', 'listen', '--address', '192.0.2.10', 'port=0', 'freebind=true', 'tls=off')
    assert f'{NAME}:' in mta.run('user', 'password', 'ann', text_input=b'some secret words\n')[1]

    def status(host):
        return Client(console).ask('GET', '/session', headers={'Host': host}).status

    console = Console(mta).start()
    try:
        made = console.certificate.read_text()
        assert NAME.encode() in ssl.PEM_cert_to_DER_cert(made)
        assert (status(NAME), status(NEW_NAME)) == (200, 421)
        warning = mta.ctl('set', here.stack, f'public-hosts={NEW_NAME}')['warnings'][0]
        assert 'anyone who has the old' in warning
        assert mta.wait_event(20950)[0]['text'].endswith(NEW_NAME)
        assert status(NEW_NAME) == 200 and len(mta.events(20950)) == 1
        console.stop()
        mta.stop()
        console.start()
        assert status(NEW_NAME) == 200 and console.certificate.read_text() == made
    finally:
        console.stop()


def test_calls_that_would_leave_from_another_address(world):
    here, paris = Place('london'), Place('paris')
    stack = {'local-addresses': [], 'port': 0, 'public-hosts': [here.address], 'connect-from': 'system'}
    mta = world.mta(here, site(here, [paris], stack=stack)).start()

    def sheet():
        return Api(mta).get('/v1/partner', connector=here.connector(paris))['sheet']

    wait_for(lambda: 'unexpected address' in mta.run('health')[1], 'the warning')
    assert f'local-address={here.address} on this connector' in str(Api(mta).get('/v1/attention'))
    assert 'gateways connect to 127.0.0.1' in mta.ctl('set', here.stack, f'local-addresses={here.address}',
                                                      '--dry-run')['warnings'][0]
    for dn, name, value in ((here.stack, 'behind-nat', 'true'), (here.stack, 'local-addresses', here.address),
                            (here.stack, 'connect-from', 'public-address'),
                            (here.connector(paris), 'local-address', here.address),
                            (here.connector(paris), 'schedule', 'remote-initiated')):
        assert 'currently connect from 127.0.0.1' in sheet()
        mta.ctl('set', dn, f'{name}={value}', *(['two-way-alternate=true'] if name == 'schedule' else []))
        assert '127.0.0.1' not in sheet()
        mta.ctl('set', dn, 'connect-from=system' if name == 'connect-from' else f'{name}=')
    mta.ctl('set', here.connector(paris), 'local-address=127.0.0.1')
    assert '127.0.0.1' in sheet() and 'currently connect from' not in sheet()
    wait_for(lambda: mta.run('health')[0] == 0, 'the end of the warning')


def test_a_single_host_with_several_addresses_names_only_the_one_in_use(world):
    here, other, paris = Place('london'), Place('other'), Place('paris')
    stack = {'local-addresses': [here.address, other.address], 'freebind': True}
    mta = world.mta(here, site(here, [paris], stack=stack)).start()
    assert 'local-address' not in mta.ctl('show', 'to paris')
    sheet = Api(mta).get('/v1/partner', connector=here.connector(paris))['sheet']
    details, _, note = sheet.partition('# Note')
    assert f'"{here.address}"' in details and other.address not in details
    assert note == f': we also accept connections at {other.address}.\n'

    mta.ctl('set', 'to paris', f'local-address={here.address}', 'remote-hosts=::1')
    assert 'not in the same family' in mta.run('ping', 'to paris')[1]
