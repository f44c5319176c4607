# SPDX-License-Identifier: Apache-2.0
"""A new connector to a 1984 peer gets the body parts of 1984, and an existing connector is left alone."""
import json

import pytest

from harness.api import Api
from harness.site import Place, connector, site

OF_1984 = ['ia5-text', 'teletex', 'bilaterally-defined']


class London:
    def __init__(self, world, **changes):
        self.here, self.there = Place('london'), Place('paris', country='FR')
        self.mta = world.mta(self.here, site(self.here, [self.there], **changes)).start()
        self.dn = self.here.connector(self.there)

    def body_parts(self, dn=None):
        return Api(self.mta).get(f'/v1/objects{dn or self.dn}')['object'].get('body-parts')

    def apply(self, *options, **changes):
        text = json.dumps(site(self.here, [self.there], **changes))
        return self.mta.ctl('apply', '-', *options, text_input=text.encode())


@pytest.fixture(name='london')
def london_fixture(world):
    return London(world)


def test_each_way_of_making_a_1984_connector_sets_its_body_parts(world):
    london = London(world, conformance='1984')
    assert london.body_parts() == OF_1984
    attributes = connector(london.here, london.there, conformance='1984')
    london.mta.ctl('delete', london.dn, '--yes')
    Api(london.mta).call('PUT', f'/v1/objects{london.dn}', attributes)
    assert london.body_parts() == OF_1984
    london.mta.ctl('delete', london.dn, '--yes')
    london.apply(conformance='1984')
    assert london.body_parts() == OF_1984
    london.apply()
    assert london.body_parts() is None
    london.apply('--replace', conformance='1984')
    assert london.body_parts() == OF_1984


@pytest.mark.parametrize('changes, expected', [
    (['conformance=1984'], OF_1984), (['downgrade-content=always'], OF_1984),
    (['conformance=1988-x410'], None), (['conformance=1984', 'downgrade-content=never'], None),
    (['conformance=1984', 'body-parts='], None), (['conformance=1984', 'body-parts=ia5-text'], ['ia5-text'])])
def test_set_adds_the_body_parts_only_if_contents_are_downgraded(london, changes, expected):
    london.mta.ctl('set', london.dn, *changes)
    assert london.body_parts() == expected


def test_applying_the_same_file_again_changes_nothing(london):
    london.apply(conformance='1984')
    assert london.apply(conformance='1984')['changes'] == []
    assert london.body_parts() == OF_1984


def test_an_existing_1984_connector_keeps_the_default(london):
    london.mta.ctl('set', london.dn, 'conformance=1984')
    london.mta.ctl('set', london.dn, 'body-parts=')
    assert london.apply(conformance='1984')['changes'] == []
    london.mta.ctl('set', london.dn, 'open-interval=9')
    london.mta.restart()
    assert london.body_parts() is None
    revision = london.mta.ctl('delete', london.dn, '--yes')['revision']
    london.mta.ctl('revision', 'revert', revision)
    assert london.body_parts() is None
    london.mta.ctl('rename', london.dn, 'renamed')
    assert london.body_parts(london.dn.replace('to paris', 'renamed')) is None


def test_leaving_the_1984_protocol_warns_of_the_body_parts(london):
    def warns(*changes):
        return any('body-parts' in text for text in london.mta.ctl('set', london.dn, *changes)['warnings'])

    assert not warns('conformance=1984')
    assert not warns('conformance=1988-normal', 'body-parts=', '--dry-run')
    assert warns('conformance=1988-normal')
    assert not warns('open-interval=9')


def test_the_warning_does_not_stop_a_file_that_removes_an_object(london):
    mta, mailbox = london.mta, london.here.mailbox('spare')
    mta.ctl('add', 'mailbox', 'spare')
    mta.ctl('set', london.dn, 'conformance=1984')
    connector = {**mta.ctl('export', '--secrets')['objects'][london.dn], 'conformance': '1988-normal'}
    file = json.dumps({'objects': {london.dn: connector, mailbox: None}}).encode()
    assert any('body-parts' in text for text in mta.ctl('apply', '-', text_input=file)['warnings'])


def test_connection_details_with_the_1984_protocol_set_the_body_parts(london, world, tmp_path):
    berne = Place('berne', country='CH')
    partner = world.mta(berne, site(berne, [london.here], conformance='1984')).start()
    details = tmp_path / 'berne.txt'
    details.write_text(partner.run('partner', berne.connector(london.here))[1])
    details.chmod(0o600)
    london.mta.ctl('add', 'connector', 'to berne', '--from', details, 'remote-mta-password=secret')
    assert london.body_parts(london.here.connector(berne)) == OF_1984
