# SPDX-License-Identifier: Apache-2.0
"""A property test of the backup routes in the routing diff. For each version of a random site, it lets
each connector of a running MTA fail in turn, with probes in its queue, and looks where they are queued
afterwards. Every line must be true, every changed backup route must have a line, and the last backup route
must not go without a warning."""
import collections
import copy
import itertools
import random
import socket

import pytest
from configuration.random_sites import (
    HERE, KINDS, SEEDS, Message, RandomSite, destinations, explain, is_relayed)
from harness.api import Api
from harness.mta import Mta, wait_for
from harness.pki import Certificate
from harness.site import fresh_address, site

CHANGES, ADDRESSES = 10, 25
OUTAGES = itertools.count()

# `diverted` has the connector that took the mail when each of `main` failed, or None if there was none.
# `costs` has the costs of the main and backup routes.
Observed = collections.namedtuple('Observed', 'main diverted costs')


class SiteWithBackups(RandomSite):
    """It has no restrictions, so the sender and the size do not matter."""
    attributes = {name: RandomSite.attributes[name] for name in ('enabled', 'keep-order', 'tls')}

    def edits(self):
        return super().edits() + [self.add_backup] * 5


def request(mta, method, path, body=None, **query):
    """Unlike Api.call(), this does not check the type of the response, which is slow."""
    answer = Api(mta).exchange(method, path, body, {}, query)
    assert answer.status < 300, answer.body
    return answer.body


def apply(mta, objects):
    return request(mta, 'POST', '/v1/apply', {'objects': objects}, replace=1)


def connected_to(objects, listener_of, suffix):
    """Gives the connectors new names as well, so that they have no memory of earlier failures."""
    result = {dn: attributes for dn, attributes in objects.items() if not is_relayed([dn])}
    for dn in objects.keys() - result.keys():
        host, port = listener_of(dn).getsockname()
        result[dn + suffix] = {**objects[dn], 'remote-hosts': [host], 'remote-port': port,
                               'max-open-retries': 0,
                               'remote-mta-name': objects[dn]['remote-mta-name'] + suffix}
    return result


def divert(mta, objects, failed, addresses):
    """Returns the connector that gets the mail for each address when one connector fails. No listener
    answers, so diverted mail remains queued. The rest bounces, because no retries are allowed."""
    suffix = f'-{next(OUTAGES)}'

    def settled_queue():
        page = mta.look('/v1/queue', 'queue', 'list')
        is_whole = len(page['items']) == page['total']
        return is_whole and all(item['connector'] != failed + suffix for item in page['items']) and page

    host = fresh_address()
    with socket.create_server((host, 0)) as healthy, socket.create_server((host, 0)) as doomed:
        apply(mta, connected_to(objects, lambda dn: doomed if dn == failed else healthy, suffix))
        for address in addresses:
            request(mta, 'POST', '/v1/probes', {
                'originator': objects[HERE.mailbox('ann')]['addresses'][0], 'content-type': 'p2',
                'recipients': [{'address': address}]})
        doomed.close()
        items = wait_for(settled_queue, 'the connector has failed')['items']
        wait_for(lambda: request(mta, 'DELETE', '/v1/queue', all=1) and not mta.queue(), 'the queue is empty')
    return {item['to'][0]: item['connector'].removesuffix(suffix) for item in items}


def costs_of(explained):
    return {row['connector']: row['cost'] for row in explained['candidates']
            if row['usable'] and (row.get('backup') or row['connector'] == explained['chosen'])}


def observe(mta, objects, addresses):
    apply(mta, objects)
    explained = {address: explain(mta, Message(address, None, None)) for address in addresses}
    seen = {address: Observed(destinations(one), {}, costs_of(one)) for address, one in explained.items()}
    for failed, attributes in objects.items():
        affected = {address: explained[address]['normal-form'] for address in addresses
                    if failed in seen[address].main}
        if not affected or not is_relayed([failed]) or attributes.get('enabled') is False:
            continue
        taken = divert(mta, objects, failed, sorted(set(affected.values())))
        for address, normal_form in affected.items():
            seen[address].diverted[failed] = taken.get(normal_form)
    return seen


def backup_of(seen, main):
    """Where the mail went when `main` failed or, if it did not use that connector, when its own did."""
    return seen.diverted.get(main, next(iter(seen.diverted.values()), None))


def agrees(listed, taken):
    """If several backup routes share the mail, a message takes one of them."""
    return taken in listed if listed else taken is None


def is_true(line, before, after):
    main = line['main']
    return (after.main == [main] and agrees(line['before'], backup_of(before, main))
            and agrees(line['after'], after.diverted[main]))


def lines_of(answer):
    return answer.get('routing', {}).get('backups', [])


def check_line(line, before, after):
    assert is_true(line, before, after), f'{line} {before} {after}'
    assert line['before'] != line['after'] and not (line['after'] and 'warning' in line), line


def check_address(lines, before, after, address):
    if len(after.diverted) != 1:  # The mail is not relayed, or several connectors share it.
        return
    [(main, backup)] = after.diverted.items()
    old = backup_of(before, main)
    # Backup routes with one cost take turns, depending on the lengths of their queues.
    take_turns = all(old in seen.costs and seen.costs[old] == seen.costs.get(backup)
                     for seen in (before, after))
    if backup != old and not take_turns:
        assert any(is_true(line, before, after) for line in lines), f'{address} {before} {after} {lines}'


def loses_last_backup(before, after):
    """False if the main route changes too."""
    if before.main != after.main or list(after.diverted.values()) != [None]:
        return False
    [main] = after.main
    return backup_of(before, main) is not None


@pytest.fixture(scope='module', name='mta')
def mta_fixture(tmp_path_factory):
    mta = Mta(HERE, tmp_path_factory.mktemp('outages') / 'london', site(HERE), debug=False).start()
    yield mta
    mta.stop()


@pytest.mark.parametrize('seed', SEEDS)
@pytest.mark.parametrize('kind', KINDS)
def test_the_diff_says_what_happens_when_a_connector_fails(mta, tmp_path, kind, seed):
    dice = random.Random(seed)
    names = kind(dice)
    made = SiteWithBackups(dice, names, Certificate(tmp_path, 'london'))
    versions, answers = [copy.deepcopy(made.objects)], []
    apply(mta, made.objects)
    while len(answers) < CHANGES or not any(map(lines_of, answers)):
        assert len(answers) < 10 * CHANGES, 'no change has affected a backup route'
        versions.append(made.next_version())
        answers.append(apply(mta, versions[-1]))

    addresses = {names.address() for _ in range(ADDRESSES)}
    examples = {line['example'] for answer in answers for line in lines_of(answer)}
    seen = [observe(mta, objects, addresses | examples) for objects in versions]
    for n, answer in enumerate(answers):
        print('checking change', n + 1)
        before, after = seen[n:n + 2]
        for line in lines_of(answer):
            check_line(line, before[line['example']], after[line['example']])
        for address in sorted(addresses):
            covering = [line for line in lines_of(answer) if names.covers(line, address)]
            check_address(covering, before[address], after[address], address)
            if loses_last_backup(before[address], after[address]):
                assert 'backup-lost' in [warning['kind'] for warning in answer.get('harms', [])], address
