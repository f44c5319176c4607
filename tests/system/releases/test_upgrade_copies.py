# SPDX-License-Identifier: Apache-2.0
"""An upgrade does not put a refused copy of a service to work. tests/upgrade/copies.py describes the data."""
import pytest

from upgrade import copies, recording

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.mark.parametrize('release', recording.releases('copies.json'), ids=lambda path: path.name)
def test_the_copy_stays_refused_and_the_original_gets_the_mail(world, release):
    with copies.opened(world, release) as (original, copy):
        assert copies.is_refused(copy)
        assert not copy.take('bob')
        assert [octets for octets, _ in original.once().take('bob')] == [b'hello\r\n']
        assert copies.is_refused(copy)
