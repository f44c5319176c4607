# SPDX-License-Identifier: Apache-2.0
"""The fields of --json of the commands that need more than the recorded store: those that set a site up and
look after its people, those of the AFTN and SWIM gateways, and x400ua's."""
import json

from harness.amc import TABLES
from harness.amhs import address
from harness.mta import wait_for
from harness.office import PASSWORD, Terminals
from harness.site import Place, free_port, site
from agents.test_x400ua import Person
from upgrade.aftn import OUTWARD
from upgrade.commands import CARL, Tour
from upgrade.recording import NOWHERE
from upgrade.settings import make_certificate


def set_up(tour):
    here, place = tour.mta.directory, tour.mta.place
    tour.ctl('health')
    tour.ctl('notify test')
    tour.ctl('init', 'O=Rome; P=ROME; A= ; C=IT', '--directory', here / 'rome', '--host', 'rome.example.org')
    (here / 'password').write_text(PASSWORD)
    tour.ctl('add connector', 'Paris', '--host', place.address, '--port', 1, '--space', 'C=FR',
             '--password-file', here / 'password')
    tour.ctl('partner', 'Paris')
    tour.ctl('add gateway', 'x400.example.com', '--directory', here, '--host', place.address)
    tour.ctl('add alias', 'info@x400.example.com', 'ann')
    tour.ctl('add mapping', 'France', 'domain=paris.example.com', 'or-prefix=P=BISTRO; A= ; C=FR')


def people(tour):
    mta, sheet = tour.mta, tour.mta.directory / 'people.csv'
    tour.ctl('add mailbox', 'Cy Smith', '--deputy', 'ann')
    tour.ctl('add contact', 'Carl', CARL)
    tour.ctl('add list', 'Sales', '--member', 'ann', '--owner', 'ann')
    tour.ctl('member add', 'Sales', 'Carl', 'bob')
    tour.ctl('member remove', 'Sales', 'bob')
    tour.ctl('rename', 'Cy Smith', 'Cy Jones')
    sheet.write_text('Surname,Given name\nBrown,Dan\nGreen,Eva\n')
    tour.ctl('import', sheet)
    tour.ctl('people')
    tour.ctl('people', 'ann')
    mta.ctl('set', 'Dan Brown', 'away-deputy=bob', 'away-until=2090-01-01')
    tour.ctl('people', 'Dan Brown')
    mta.ctl('set', 'Dan Brown', 'away-deputy=', 'away-until=')
    for name in 'Dan Brown', 'Eva Green':
        mta.send('ann', [name])
        tour.ctl('leave', name, '--keep-mail')
    first, second = tour.ctl('orphans list')
    tour.ctl('orphans list', first['id'])
    tour.ctl('orphans give', first['id'], 'Cy Jones')
    tour.ctl('orphans delete', second['id'])
    tour.ctl('erase', 'Eva Green')
    tour.ctl('archive prune', '--before', '2020-01-01')


def operate(tour):
    mta = tour.mta
    mta.send('ann', ['bob'], 'resent')
    tour.ctl('mailbox resend', 'bob', 'last')
    tour.ctl('archive resend', mta.ctl('archive', 'list', '--filter', 'subject:resent')[0]['id'])
    tour.ctl('traffic')
    tour.ctl('shift-report')
    tour.ctl('backup', '-', '--copy-alarm', '15m', '--failed', 'the standby host is full')


def in_bulk(tour):
    for more in ['--dry-run'], []:
        tour.ctl('archive resend', '--filter', 'subject:resent', *more)
        tour.ctl('mailbox delete', '--all-mailboxes', '--filter', 'subject:resent', *more)


def mail_rules(tour):
    tour.ctl('add rule', 'Copy', 'from:ann to:bob', '--copy', 'Cy Jones')
    tour.ctl('add rule', 'Inspect', 'from:ann to:bob', '--hold')
    tour.ctl('add rule', 'Block', 'from:bob', '--reject', 'reason=No')
    tour.ctl('add rule', 'Members', 'from-member-of:Sales to:Carl', '--reject')
    tour.ctl('route', 'bob', '--from', 'ann')
    tour.ctl('route', 'Sales', '--from', 'Cy Jones')
    tour.ctl('list', 'Sales', '--source', 'Paris')
    mts_id = tour.mta.send('ann', ['bob'])
    [item] = tour.ctl('queue list', '--filter', 'rule=Inspect')['items']
    tour.ctl('queue show', item['item'])
    tour.ctl('track', mts_id)
    tour.ctl('rules')


def tokens(tour):
    tour.ctl('token create', 'erp', 'ann', '--expires', '30d')
    tour.ctl('token list')
    tour.ctl('people', 'ann')
    tour.ctl('token revoke', 'erp')


def restore_a_mailbox(tour, world):
    mta, backup = tour.mta, tour.mta.directory / 'store.tar'
    mta.send('ann', ['Cy Jones'])
    mta.ctl('backup', '--store-only', backup)
    mta.ctl('mailbox', 'delete', 'Cy Jones', 'last')
    inquiry = world.mta(mta.place, {}, 'on-the-backup').start('--restore', backup, '--inquiry')
    for more in ['--dry-run'], []:
        tour.ctl('mailbox restore', 'Cy Jones', '--from-socket', inquiry.socket, *more)
    inquiry.stop()


def troubleshoot(tour):
    here = tour.mta.directory
    tour.ctl('trace start', 'Paris', '--name', 'paris')
    tour.ctl('trace list')
    tour.ctl('trace stop', 'paris')
    tour.ctl('trace list')
    tour.ctl('trace save', 'paris', here / 'paris.pcapng')
    tour.ctl('trace delete', 'paris')
    tour.ctl('support-bundle', here / 'bundle.tar')


def user_agent(tour, ann):
    def ua(command, *arguments, **options):
        return tour.note(f'x400ua {command}', ann(command, *arguments, '--json', **options))

    ua('setup')
    ua('send', '--to', 'ann', '--bcc', 'bob', '--subject', 'x', '--text', 'x', '--receipt')
    ua('send', '--to', 'ann', '--text', 'x', '--ats', 'GG', '--optional-data', 'A')
    ua('probe', '--to', 'bob')
    ua('cancel', ua('send', '--to', 'bob', '--text', 'x', '--deferred', '+1d')['mts-id'])
    ua('acknowledge', 1)
    wait_for(lambda: len(tour.mta.entries('ann')) == 4, 'the report and the receipt have arrived')
    ua('wait')
    ua('status')
    ua('list', '--ats-fields')
    ua('fetch', '--all', '--into', 'fetched')
    ua('delete', 4)
    ua('receive', 'received', '--count', 3)
    ua('password', typed='another horse\n')


def users(tour):
    mta, host = tour.mta, tour.mta.place.address
    port = free_port(host)
    tour.ctl('user listen', '--address', host, '--port', port)
    tour.ctl('user password', 'ann', text_input=b'a correct horse\n')
    with Terminals(mta.place, host, port) as terminals:
        terminals.p7('ann', password='a correct horse')
        tour.ctl('user list')
    ann = Person(mta.directory / 'ann', f'{host}:{port}', mta.place.user('ann'))
    ann.env['X400UA_PASSWORD'] = 'a correct horse'
    user_agent(tour, ann)
    mta.ctl('set', 'Users', f'certificate={make_certificate(mta.directory)}',
            f'private-key={mta.directory}/key.pem')
    tour.ctl('certificates')


def of_a_site(world):
    place = Place('london')
    mta = world.mta(place, site(place, server={'archive': True}), 'site')
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'notify-command': '/bin/cat'}))
    tour = Tour(mta.start(), {})
    for part in set_up, people, users, operate, in_bulk, mail_rules, tokens, troubleshoot:
        part(tour)
    restore_a_mailbox(tour, world)
    return tour.seen


def of_the_position(x):
    """Over the recorded AFTN states. The line stays down, so that what waits for it is shown."""
    tour, g1 = Tour(x.mta, {}), ('--gateway', 'G1')
    x.centre.close()
    x.gateway.start()
    case = x.case('unknown-originator')
    entry = x.journal(OUTWARD.origin)[0]['entry']

    def has_reported_the_failed_line():
        """The state alone does not show this: a gateway can be blocked before it has tried its line."""
        gateway = x.mta.ctl('gateway', 'show', 'G1')
        return (gateway['state'] == 'blocked' and 'problem' in gateway.get('other-side', {})
                and 'why' in gateway['flows']['out'])

    wait_for(has_reported_the_failed_line, 'G1 reports that its line is down')
    tour.ctl('gateway list')
    tour.ctl('gateway show', 'G1')
    for command, *arguments in (
            ['status'], ['cases'], ['cases', '--closed'], ['case', case], ['find', 'AAAAMHAA'],
            ['show', entry], ['export', 'AAAAMHAA', '--directory', x.directory / 'inquiry'],
            ['act', case, 'confirm'], ['again', entry], ['again', entry],
            ['again', '--filter', 'text:outward', '--dry-run'],
            ['again', '--filter', 'text:outward', '--force'],
            ['act', 'again', '--filter', 'kind=not-delivered', '--dry-run'],
            ['act', 'again', '--filter', 'kind=not-delivered'],
            ['correct', entry, '--to', 'BAAAFTAB'], ['write', '--text', 'SVC TEST'], ['close'],
            ['numbers', '--next-in', 700], ['open']):
        tour.ctl(f'aftn {command}', *arguments, *g1)
    tour.ctl('aftn import', '--at', '2030-01-17', TABLES)
    tour.ctl('aftn tables')
    tour.ctl('aftn tables', '--at', '2030-01-17')
    tour.ctl('route', 'BAAAFTAA', '--at', '2030-01-17')
    tour.ctl('aftn user', 'IUTATWRX', 'control')
    for written in 'BAAAFTAA', address('BCAAFTAA'):
        tour.ctl('aftn map', written)
    tour.ctl('aftn route', 'to G2', 'AFTNLAND-2', '--cost', 50)
    tour.ctl('aftn setup', 'IUTAYFYI', f'call={x.here.address}:1', 'centre-address=BAAAYFYX',
             'circuit-in=DIA', 'circuit-out=IDA', '--name', 'G3', '--directory', x.mta.directory,
             '--host', x.here.address)
    return tour.seen


def of_the_swim_gateway(x):
    """Over the recorded state. The gateway first passes one message in each direction, and refuses one."""
    tour = Tour(x.mta, {})
    x.gateway.start()
    x.produce('passes', 'PASSES')
    x.produce('is refused', 'NO RECIPIENT', to=[])

    def has_reported_its_traffic():
        gateway = x.mta.ctl('gateway', 'show', 'G1')
        has_counts = all(gateway.get('counts', {}).get(name) for name in ('from-x400', 'to-x400', 'refused'))
        return gateway['state'] == 'running' and has_counts and gateway['refusals']

    wait_for(has_reported_its_traffic, 'G1 reports its traffic')
    tour.ctl('gateway list')
    tour.ctl('gateway show', 'G1')
    tour.note('x400swim --log', x.gateway.output('--log', '--json').decode())
    tour.note('x400swim --log-entry', x.gateway.output('--log-entry', 1, '--json').decode())
    tour.ctl('swim setup', 'IUTBSWIM', f'broker=amqp://127.0.0.1:{NOWHERE}', '--target', 'IUTB=/queues/out',
             '--source', '/queues/in', '--name', 'G2', '--directory', x.mta.directory,
             '--host', x.here.address)
    return tour.seen
