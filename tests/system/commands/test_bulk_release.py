# SPDX-License-Identifier: Apache-2.0
"""A bulk release leaves the mail that a rule holds, unless it names the mail or the rule."""
import pytest
from harness.api import Api
from harness.mta import wait_for

pytestmark = pytest.mark.unrecorded('the tests are about commands')
REASON = 'held by a mail rule; release such mail by its number, or with the filter rule=NAME'


@pytest.fixture
def mta(office):
    """A rule holds a message for Bob, and a message for Paris is queued."""
    mta = office.start().mta
    mta.ctl('connector', 'pause', 'to paris')
    mta.ctl('add', 'rule', 'Scan', 'to:bob', '--hold')
    mta.send(office.user('ann'), [office.user('bob')])
    mta.send(office.user('ann'), [office.peer.place.user('karl')])
    return mta


def held(mta):
    return [item['item'] for item in mta.ctl('queue', 'list', '--state', 'held')['items']]


def test_only_the_mail_that_an_operator_holds_is_released(mta):
    by_rule = held(mta)
    for options in (['--all'], ['--all', '--now'], ['--state', 'held'], ['--filter', 'from=ann'],
                    ['--filter', '-rule=other'], ['--all', '--comment', 'as a job']):
        mta.ctl('queue', 'hold', '--all')
        status, out, _ = mta.run('queue', 'release', *options)
        assert status == 0 and out.startswith('1 released') and f'1 skipped: {REASON}' in out, options
        assert held(mta) == by_rule
    api = Api(mta)
    assert api.post('/v1/queue/release', all=1) == {'done': 1, 'refused': 0, 'skipped': {REASON: 1}}
    order = {'action': 'release', 'filter': ''}
    assert api.post('/v1/queue/orders', order, dry_run=1)['skipped'] == {REASON: 1}
    job = api.post('/v1/queue/orders', order)
    assert (job['of'], job['skipped']) == (1, {REASON: 1})
    wait_for(lambda: api.get(f'/v1/jobs/{job["job"]}')['state'] == 'done', 'the job')
    assert held(mta) == by_rule and not mta.entries('bob')


@pytest.mark.parametrize('options', ['--filter rule=Scan', '--filter rule:scan --comment why', '{item}',
                                     '{item} --comment why'])
def test_the_number_or_the_rule_releases_it(mta, options):
    status, out, _ = mta.run('queue', 'release', *options.format(item=held(mta)[0]).split())
    assert status == 0 and 'skipped' not in out
    mta.wait_messages('bob', 1)


def test_other_bulk_commands_include_it(mta):
    assert mta.ctl('queue', 'delete', '--all') == {'done': 2, 'refused': 0}
