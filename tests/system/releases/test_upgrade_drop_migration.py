# SPDX-License-Identifier: Apache-2.0
"""x400drop converts old records once, wherever it is killed. The other tests in this directory show that the
converted records deliver each file once."""
import itertools
import json
import os
import pathlib
import shutil

import pytest

import harness.drop
from harness.drop import FAULTY, X400DROP, edifact
from harness.mta import BUILD, wait_for
from upgrade import drop as recorded, drop_history, provider, recording
from upgrade.drop import killed, put, recorded_content

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
LAST_RELEASE = recording.releases('drop.json')[-1]


def records(drop):
    patterns = '.work/due/*', '.work/followed/*', '.work/submitted/*', '.work/repeats/*', '*/failed/*'
    paths = [path for pattern in (*patterns, '.work/previously-fetched', '.work/version')
             for path in drop.folders.glob(pattern)]
    return {str(path.relative_to(drop.folders)): path.read_bytes() for path in paths}


def assert_one_result_after_any_kill(mta, drop):
    """Returns the records before and after. The MTA is stopped, so only the migration changes them."""
    def start_from_original():
        shutil.rmtree(drop.folders)
        shutil.copytree(original, drop.folders)

    mta.stop()
    original = shutil.copytree(drop.folders, drop.directory / 'original')
    before = records(drop)
    drop.run('--once')
    after = records(drop)
    assert json.loads(after['.work/version']) == {'version': 1}
    for step in itertools.count(1):
        start_from_original()
        assert killed(drop, FAULTY, KILL_AT=str(step))
        was_complete = records(drop) == after
        drop.run('--once')
        assert records(drop) == after, step
        if was_complete:
            mta.start()
            return before, after


def in_folder(files, folder):
    return {name: json.loads(octets) for name, octets in files.items() if name.startswith(f'.work/{folder}')}


def test_notes_and_index_files_of_release_0_6(world):
    with drop_history.opened(world, recording.HERE / '0.6.0') as (mta, drop, _):
        before, after = assert_one_result_after_any_kill(mta, drop)
    old_index, index = in_folder(before, 'submitted'), in_folder(after, 'submitted')
    assert sorted(map(str, old_index.values())) == sorted(map(str, index.values()))
    assert index and index.keys().isdisjoint(old_index)
    assert any('id' in note for note in in_folder(before, 'repeats/note').values())
    assert not any('id' in note for note in in_folder(after, 'repeats/note').values())


def test_results_and_second_index_files_of_release_0_7(world):
    with recorded.opened(world, recording.HERE / '0.7.0') as (mta, drop_of, _):
        before, after = assert_one_result_after_any_kill(mta, drop_of('edi'))
    assert len(in_folder(before, 'submitted')) == 2 * len(in_folder(after, 'submitted')) > 0
    assert any('not-delivered-to' in record for record in in_folder(after, 'followed').values())
    for name, record in in_folder(after, 'followed').items():
        results = record['own'].pop('results', [])
        assert record == json.loads(before[name])
        assert [result['address'] for result in results] == \
            [*record.get('delivered-to', []), *record.get('not-delivered-to', [])]


def test_fetches_of_release_0_5(world):
    with provider.opened(world, recording.HERE / '0.5.0') as (mta, drop_of, _):
        drop = drop_of('inherited')
        last_run_ms = json.loads((drop.folders / '.health').read_text())['time-ms']
        _, after = assert_one_result_after_any_kill(mta, drop)
    assert json.loads(after['.work/previously-fetched'])['claimed-until-ms'] == last_run_ms + 3600_000


def test_a_damaged_record_does_not_stop_the_other_files(world):
    with recorded.opened(world, recording.HERE / '0.7.0') as (_, drop_of, _):
        drop = drop_of('edi')
        [status] = drop.statuses('bob', 'delivered')
        (drop.folders / '.work/followed' / status['id']).write_text('{')
        wait_for(lambda: drop.run('--once') and drop.states('bob', 'behind') == ['delivered'], 'the delivery')


def test_records_of_a_later_release_are_left_alone(world):
    with recorded.opened(world, LAST_RELEASE) as (_, drop_of, _):
        drop = drop_of('edi')
        (drop.folders / '.work/version').write_text('{"version": 2}')
        before = records(drop)
        for options in ['--once'], ['-t'], ['--check-state', drop.folders]:
            status, said = drop.run(*options)
            assert status and 'have version 2, but this release supports version 1' in said, said
        assert records(drop) == before


@pytest.mark.mixed_versions
def test_the_last_release_takes_over_converted_folders_and_hands_them_back(world, monkeypatch):
    if not os.environ.get('X400D_OLD'):
        pytest.skip('needs a build of the last release in X400D_OLD')
    old = pathlib.Path(os.environ['X400D_OLD']).resolve() / X400DROP.relative_to(BUILD)
    with recorded.opened(world, LAST_RELEASE) as (mta, drop_of, was):
        drop = drop_of('edi')
        sent = {'sent': recorded_content(was, 'sent')}
        for reference, (sender, successor) in enumerate([(X400DROP, old), (old, X400DROP)], 100):
            name = f'order{reference}'
            sent[name] = edifact(reference)
            monkeypatch.setattr(harness.drop, 'X400DROP', sender)
            put(drop, 'carl', name, sent[name])
            assert not drop.once().names('carl/out')
            monkeypatch.setattr(harness.drop, 'X400DROP', successor)
            mta.ctl('queue', 'return', '--connector', 'to paris')
            wait_for(lambda: set(drop.once().states('carl')) == {'not-delivered'}, 'the report is applied')
        assert {path.name: path.read_bytes() for path in drop.folders.glob('carl/failed/*')} == sent
        assert len(drop.statuses('carl')) == len(sent)
        for record in drop.folders.glob('.work/followed/*'):
            os.utime(record, (1, 1))
        drop.once()
        assert len(drop.names('.work/submitted')) == len(drop.names('.work/followed')) < len(sent)
