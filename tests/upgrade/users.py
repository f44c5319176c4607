# SPDX-License-Identifier: Apache-2.0
"""What a store keeps about people: the numbers and settings of P3 and P7, an absence, and the mail of those
who were renamed or have left."""
import contextlib

from harness import apdu, p3client as p3, p7client as p7
from harness.api import Api
from harness.ber import integer, tlv
from harness.office import ADMITTED, PASSWORD, Terminals
from harness.site import free_port
from upgrade import clock

OWN_PASSWORD = 'chosen by the user'
LONGEST = 1000  # octets of a content that Fay's terminal takes
ALERT = 10  # the identifier of Eva's registration


@contextlib.contextmanager
def terminals(mta):
    """Their stack is there only meanwhile, because a recording must not name a port."""
    here, stack = mta.place, f'{mta.place.server}/cn=Users'
    with Terminals(here, here.address, free_port(here.address)) as made:
        Api(mta).call('PUT', f'/v1/objects{stack}',
                      {'local-addresses': [here.address], 'port': made.port, 'serves': 'users'})
        yield made
    mta.ctl('delete', stack)


def send(mta, user, subject, text='x', *more):
    return mta.send(mta.place.user('ann'), [mta.place.user(user)], subject, text, *more)


def use_p7(mta, at):
    """Eva's entries: 1 is fetched, 2 listed, 3 new, 4 a report with its child 5, and 6 is deleted. She is
    not there for the alert about a last, urgent message."""
    for subject in 'fetched', 'listed', 'new':
        send(mta, 'eva', subject)
    eva = at.p7('eva')
    eva.submit([mta.place.user('nobody')], p3.RETURN_CONTENT)
    mta.wait_reports('eva', 1)
    send(mta, 'eva', 'deleted')
    content = eva.fetch(1, p7.CONTENT)[p7.CONTENT].octets()
    eva.list(p7.SUBJECT, numbers=(2, 2))
    eva.delete(6)
    eva.register_ms(p7.tagged(2, tlv(0x31, p7.SUBJECT, p7.STATUS)))
    eva.register_alert(p7.SUBJECT, identifier=ALERT, where=p7.equal(p7.PRIORITY, p3.URGENT))
    eva.register_password(PASSWORD, OWN_PASSWORD)
    eva.release()
    send(mta, 'eva', 'missed', 'x', '--priority', 'urgent')
    return {'fetched': content.hex()}


def use_p3(mta, at):
    """A message that is too long for Fay's registration waits in front of a short one."""
    fay = at.p3('fay')
    fay.register(tlv(0xa1, integer(LONGEST)))
    fay.change_credentials(PASSWORD, OWN_PASSWORD)
    deferred = fay.submit([mta.place.user('eva')], apdu.utc(clock.now() + 86400, 0x80))
    fay.release()
    send(mta, 'fay', 'too long', 'x' * LONGEST)
    send(mta, 'fay', 'short')
    return {'deferred': deferred.identifier.hex()}


def come_and_go(mta):
    """Eva's mailbox becomes "eva jones". Gus leaves his mail behind, and another Gus gets his name."""
    mta.ctl('rename', 'eva', 'eva jones')
    left = send(mta, 'gus', 'left behind')
    mta.ctl('leave', 'gus', '--keep-mail')
    mta.ctl('add', 'mailbox', 'gus', '--address', mta.place.user('gus'))
    mta.ctl('add', 'contact', 'Luc', '/S=Dupont/PRMD=PARIS/ADMD= /C=FR/')
    return {'left': left, 'remains': mta.ctl('orphans', 'list')}


def plan_an_absence(mta):
    """Kim's mail goes to Lee during the absence, and to Max while her mailbox is disabled."""
    for user in 'kim', 'lee', 'max':
        mta.ctl('add', 'mailbox', user, '--address', mta.place.user(user))
    mta.ctl('set', 'kim', 'deputy=max', 'deputy-when=disabled')
    mta.ctl('set', 'kim', 'away-deputy=lee', 'away-until=2025-06-20')


def fill(mta):
    for user in 'eva', 'fay', 'gus':
        Api(mta).call('PUT', f'/v1/objects{mta.place.mailbox(user)}',
                      {'addresses': [mta.place.user(user)], **ADMITTED})
    with terminals(mta) as at:
        facts = {**use_p7(mta, at), **use_p3(mta, at)}
    plan_an_absence(mta)
    return {**facts, **come_and_go(mta)}
