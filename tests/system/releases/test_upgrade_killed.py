# SPDX-License-Identifier: Apache-2.0
"""A partner can recognise the duplicate of a message that an earlier release was sending when it was killed.
tests/upgrade/killed.py describes the store."""
import pytest

from upgrade import killed, recording

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.mark.parametrize('extensions', ['auto', 'all'])
@pytest.mark.parametrize('release', recording.releases('killed.json'), ids=lambda path: path.name)
def test_the_message_is_repeated_in_the_same_octets_whatever_is_configured(world, release, extensions):
    with killed.opened(world, release) as (mta, was):
        mta.ctl('set', 'to rome', f'extensions={extensions}')
        taken = []
        with killed.rome(mta, taken.append):
            mta.ctl('connector', 'open', 'to rome')
            mta.wait_idle()
        assert [octets.hex() for octets in taken] == [was['octets']]
