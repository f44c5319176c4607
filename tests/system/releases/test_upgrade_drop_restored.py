# SPDX-License-Identifier: Apache-2.0
"""x400drop still knows of a restore or a loss of its records under an earlier release.
tests/upgrade/drop_restored.py describes the folders."""
import pytest

from harness.backup import backup, holding
from upgrade import drop_restored, recording

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture(params=recording.releases('drop-restored.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with drop_restored.opened(world, request.param) as opened:
        yield opened


def check_fetched_orders(drop, was):
    assert (drop.once().subjects('*/in'), drop.subjects('*/restored-in')) == (['new'], ['doubtful'])
    names = [path.stem for path in drop.folders.glob('bob/*in/*.json')]
    assert min(map(int, names)) > was['last-number']


def test_only_the_doubtful_order_is_set_aside_and_no_name_repeats(upgraded):
    _, ann, _, was = upgraded
    check_fetched_orders(ann, was)


def test_a_copy_of_the_stopped_folders_is_known_to_be_complete(upgraded, tmp_path):
    """The end of their last run matches x400d's last report, so a further restore adds no doubt."""
    mta, ann, _, was = upgraded
    backup(mta, 'save', tmp_path / 'site.tar')
    drop_restored.restore(mta, ann, tmp_path / 'site.tar')
    check_fetched_orders(ann, was)


def test_lost_records_raise_an_alert_until_the_marker_is_deleted(upgraded):
    def has_alert():
        cy.once()
        return any(str(marker) in text for text in holding(mta, 'folders'))

    mta, _, cy, _ = upgraded
    marker = cy.folders / '.work/records-lost'
    assert has_alert()
    marker.unlink()
    assert not has_alert()
