# SPDX-License-Identifier: Apache-2.0
"""User agents find the same mailbox at every node, also after the death of one."""
import contextlib
import itertools
import json
import signal
import time

import pytest

from harness import apdu, p3client as p3, p7client as p7
from harness.api import Api
from harness.ber import printable
from harness.lab import FENCED, FROZEN, GONE, Passive
from harness.mta import wait_for
from harness.office import ADMITTED, PASSWORD, Terminals, failure, refusal, text_of
from harness.received import Received
from harness.rose import RESOURCE_LIMITATION, Aborted

PORT = 3001
USERS = [f'user{n}' for n in range(30)]


class Users(Terminals):
    """Terminals on the caller's host. A step that is repeated, because a node was starved, needs an untouched
    mailbox, so each takes a fresh() one."""

    def __init__(self, lab):
        super().__init__(lab.place, None, PORT)
        self.lab, self.fresh, self.local_ids = lab, iter(USERS).__next__, map(str, itertools.count())
        objects = {lab.place.mailbox(user): {'addresses': [self.user(user)], 'max-associations': 50,
                                             **ADMITTED}
                   for user in USERS}
        objects[f'{lab.place.server}/cn=Users'] = {
            'local-addresses': lab.addresses, 'freebind': True, 'port': PORT, 'serves': 'users', 'tls': 'off'}
        for node in lab.nodes:
            node.write_site({'objects': json.loads(node.seed.read_text())['objects'] | objects})
        lab.push(self)
        lab.open()

    def at(self, node):
        self.address = self.lab.addresses_of(node)[0]
        return self

    def connect(self, *arguments, **options):
        with self.lab.network.inside('caller'):
            return super().connect(*arguments, **options)

    def arrive(self, node, user):
        """Gives the identifier. The cluster recognises a repetition."""
        def transfer():
            with self.lab.call(self.lab.addresses_of(node)[0]) as client:
                client.transfer(message)
                client.release()
        message = apdu.message(self.lab.caller.user('carol'), [self.user(user)], next(self.local_ids),
                               text_of(100))
        self.lab.undisturbed(transfer)
        return Received(message).identifier

    def listing(self, node, user):
        def look():
            with self.at(node).p7(user) as store:
                return {entry.number: entry[p7.IDENTIFIER].encoded() for entry in store.list(p7.IDENTIFIER)}
        return self.lab.undisturbed(look)


@pytest.fixture
def users(replicated):
    return Users(replicated)


@pytest.fixture(params=['passive', 'active'])
def either(request, build):
    is_active = request.param == 'active'
    return request.getfixturevalue('users') if is_active else Users(build(Passive).with_store())


def test_users_go_on_at_another_node(either):
    """The node dies with a delivery that is not confirmed, and a submission whose result was not read."""
    users, lab = either, either.lab
    dying, heir = lab.nodes[:2]

    def before():
        reader, sender = users.fresh(), users.fresh()
        sent = [users.arrive(node, reader) for node in (dying, lab.up[-1]) * 3]
        assert all(users.listing(node, reader) == dict(enumerate(sent, 1)) for node in lab.up)
        terminal = users.at(dying).p3(reader)
        assert (terminal.take().identifier, terminal.offered()[1].identifier) == tuple(sent[:2])
        wait_for(lambda: 1 not in users.listing(dying, reader), 'the first is deleted')
        writer = users.at(dying).p7(sender)
        writer.change_credentials(PASSWORD, 'a password of my own')
        writer.invoke(p3.SUBMISSION, p3.MESSAGE_SUBMISSION, writer.submission([users.user(reader)]))
        sent.append(wait_for(lambda: users.listing(dying, reader).get(7), 'the submission is committed'))
        return reader, sender, sent

    def repeat():
        return users.at(heir).p7(sender, password='a password of my own').submit([users.user(reader)])

    def take_the_rest():
        with users.at(heir).p3(reader) as terminal:
            while sent[-1] not in taken:
                taken.append(terminal.take().identifier)
            terminal.release()

    (reader, sender, sent), taken = lab.undisturbed(before), []
    with lab.without(dying, signal.SIGKILL):
        assert lab.undisturbed(repeat).identifier == sent[-1]
        sent.append(users.arrive(heir, reader))
        assert all(users.listing(node, reader) == dict(enumerate(sent[1:], 2)) for node in lab.up)
        lab.undisturbed(take_the_rest)
        assert list(dict.fromkeys(taken)) == sent[1:]
        assert len(taken) - len(sent[1:]) <= len(lab.events(FROZEN, FENCED))


def test_all_nodes_serve_one_mailbox(users, form):
    lab = users.lab
    one, two, three = lab.nodes

    def numbers_and_alerts():
        user = users.fresh()
        users.at(one).p7(user).register_alert(p7.IDENTIFIER)
        stores = [users.at(node).p7(user) for node in lab.nodes]
        with form.within(1, 'until all nodes have sent the alert'):
            users.arrive(three, user)
            assert [store.alert()[1].number for store in stores] == [1, 1, 1]
        submissions = [(store, store.invoke(p3.SUBMISSION, p3.MESSAGE_SUBMISSION, store.submission(
            [store.address], printable(str(n), 0x4a)))) for n, store in enumerate(stores * 5)]
        sent = {p3.Submitted(store.outcome(invoked).value).identifier for store, invoked in submissions}
        told = [{entry.number: entry[p7.IDENTIFIER].encoded() for _, entry in (store.alert() for _ in sent)}
                for store in stores]
        assert told[0] == told[1] == told[2]
        assert (list(told[0]), set(told[0].values())) == ([*range(2, 17)], sent)
        assert stores[1].summarize(where=p7.IS_NEW).count == 16
        stores[0].fetch(1, p7.CONTENT)
        wait_for(lambda: stores[1].summarize(where=p7.IS_NEW).count == 15, 'the status is known everywhere')
        stores[2].delete(2)
        assert failure(stores[1].fetch, 2).code == p7.SEQUENCE_NUMBER_ERROR
        wait_for(lambda: stores[1].summarize(where=p7.IS_NEW).count == 14, 'the deletion is known everywhere')
        bound = Api(two).get('/v1/users', mailbox=lab.place.mailbox(user))
        assert {row['node'] for row in bound} == set(lab.names)

    def one_terminal_gets_the_mail():
        user = users.fresh()
        first = users.at(one).p3(user)
        assert users.arrive(three, user) == first.take().identifier
        second, sent = users.at(two).p3(user), users.arrive(two, user)
        assert first.offered()[1].identifier == sent
        second.control()
        assert second.unread == []
        first.close()
        assert second.take().identifier == sent

    def a_silent_terminal_gives_way():
        user = users.fresh()
        silent, sent = users.at(one).p3(user), users.arrive(two, user)
        silent.offered()
        one.ctl('set', lab.place.server, 'answer-timeout=8')  # ROSE keeps the timeout of the bind.
        assert users.at(two).p3(user).take().identifier == sent
        one.ctl('set', lab.place.server, 'answer-timeout=120')

    def passwords_and_cancelling():
        user = users.fresh()
        terminals = [users.at(node).p3(user) for node in lab.nodes]
        for n, terminal in enumerate(terminals):  # one of them is at the home of the deferred messages
            sent = terminals[n - 1].submit([terminal.address], apdu.utc(time.time() + 3600 + n, 0x80))
            terminal.cancel(sent)
            assert failure(terminals[n - 2].cancel, sent).code == p3.IDENTIFIER_INVALID
            assert sent.local_id not in str(lab.ask('queue', 'list'))
        terminals[0].change_credentials(PASSWORD, 'a password of my own')
        assert refusal(users.at(two).p7, user).error == p7.AUTHENTICATION_ERROR
        users.at(three).p7(user, password='a password of my own')
        two.ctl('set', user, 'access=none')
        for terminal in terminals:
            with pytest.raises(Aborted):
                terminal.receive()

    for step in (numbers_and_alerts, one_terminal_gets_the_mail, a_silent_terminal_gives_way,
                 passwords_and_cancelling):
        lab.undisturbed(step)


def test_users_are_told_that_the_database_is_away(users):
    lab, node = users.lab, users.lab.nodes[0]

    def step():
        user = users.fresh()
        store, sent = users.at(node).p7(user), users.arrive(node, user)
        with contextlib.ExitStack() as afterwards:
            afterwards.callback(lab.wait_ready)
            afterwards.callback(lab.database.start)
            lab.database.crash()
            wait_for(lambda: not node.is_ready(), 'the node has noticed')
            assert failure(store.submit, [store.address]).code == RESOURCE_LIMITATION
            error = failure(store.delete, 1)
            assert (error.code, p7.number_in(error.parameter, 0)) == (p7.SERVICE_ERROR, 0), 'busy'
            assert (refusal(users.p3, user).error, refusal(users.p7, user).error) == (p3.BUSY, p7.BUSY)
        assert users.listing(node, user) == {1: sent}
    lab.undisturbed(step, signs=(GONE, FENCED))
