# SPDX-License-Identifier: Apache-2.0
"""A replaced store stays out of service, and a revoked token stays revoked. tests/upgrade/replaced.py
describes the store."""
import pytest

from upgrade import recording, replaced

CONFIG = 78  # exit status

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture(params=recording.releases('replaced.json'), ids=lambda path: path.name)
def unpacked(world, request):
    with replaced.unpacked(world, request.param) as made:
        yield made


def token_names(mta):
    return [token['name'] for token in mta.ctl('token', 'list')]


def test_the_store_is_refused_until_it_is_reinstated(unpacked):
    mta, _ = unpacked
    status, said = mta.tool()
    assert status == CONFIG and '--reinstate' in said, said
    assert mta.tool('--reinstate')[0] == 0
    assert token_names(mta.start()) == ['good']


@pytest.mark.parametrize('keeps_store, tokens', [(True, ['good']), (False, ['good', 'leaked'])])
def test_a_restore_takes_the_revocation_from_the_store(unpacked, keeps_store, tokens):
    """x400-backup sets the store aside in the same way."""
    mta, file = unpacked
    aside = mta.store.rename(mta.store.with_name('aside'))
    mta.store.mkdir()
    if keeps_store:
        aside.rename(mta.store / '.before-restore')
    status, said = mta.tool('--restore', file)
    assert status == 0, said
    assert token_names(mta.start()) == tokens
