# SPDX-License-Identifier: Apache-2.0
"""People: who there is, in which lists and away, contacts, and somebody who leaves."""
import pytest
from harness.api import Api
from harness.console import trust
from harness.site import Place, site

HERE = Place('london')
GATEWAY = f'{HERE.base}/cn=Configuration/cn=Gateways/cn=Internet'
AT_GATEWAY = 'O=MailGate; P=Acme; A=NetOne; C=XA'
DUPONT = 'S=Dupont; P=BISTRO; A= ; C=FR'
GIVEN = 20402


def a_list(name):
    return f'{HERE.base}/cn=Distribution Lists/cn={name}'


def contact(name):
    return f'{HERE.base}/cn=Contacts/cn={name}'


@pytest.fixture
def mta(world):
    objects = site(HERE, [])['objects']

    def mailbox(name, **more):
        objects[HERE.mailbox(name)] = {'addresses': [HERE.user(name)], **more}

    mailbox('ann', deputy='bob', **{'away-until': '2999-01-06', 'deliver-to-both': True,
                                    'display-name': 'Ann Smith'})
    mailbox('bob')
    mailbox('cay', deputy=HERE.user('bob'), **{'away-from': '2999-01-01', 'accept-from': ['bob']})
    objects[a_list('sales')] = {'addresses': [HERE.user('sales')], 'owner': 'bob',
                                'report-failures-to': 'owner',
                                'members': ['bob', HERE.user('bob'), 'carol', DUPONT]}
    objects[a_list('all')] = {'addresses': [HERE.user('all')], 'members': ['sales', 'ann', 'all']}
    objects[contact('carol')] = {'target': 'carol@example.org'}
    objects[contact('dupont')] = {'target': DUPONT}
    objects[GATEWAY] = {'domain': 'x400.example.com', 'or-address': AT_GATEWAY}
    objects[f'{GATEWAY}/cn=Aliases/cn=bob.smith'] = {
        'internet-address': 'bob@example.com', 'or-address': HERE.user('bob')}
    server = next(dn for dn in objects if dn.rsplit('/', 2)[-2] == 'cn=Servers')
    objects[server].update({'dead-letter-mailbox': HERE.mailbox('bob'),
                            'default-recipients': [{'space': 'C=XA', 'to': 'bob'}]})
    return trust(world.mta(HERE, {'objects': objects})).start()


def names(mta, *options):
    return ' '.join(person['name'] for person in mta.ctl('people', *options))


def test_who_there_is(mta):
    for options, found in (
            ((), 'all ann bob carol cay dupont sales'),
            (('--kind', 'contact'), 'carol dupont'),
            (('--away',), 'ann cay'),
            (('--filter', 'away:now deputy=bob'), 'ann'),
            (('--member-of', 'sales'), 'bob carol dupont'),
            (('--member-of', 'all', '--kind', 'mailbox'), 'ann bob'),
            (('--search', 'ann smith'), 'ann'),
            (('--search', 'bob@example'), 'bob'),
            (('--search', '/S=cay/O=Test/PRMD=LONDON/C=GB/@x400.example.com'), 'cay'),
            (('--search', 'S=Dupont; C=FR'), 'dupont'),
            (('--search', 'sales'), 'sales'),
            (('--limit', 2), 'all ann')):
        assert names(mta, *options) == found, options

    api, seen, page = Api(mta), [], {'next': ''}
    while page['next'] is not None:
        page = api.get('/v1/people', limit=3, sort='-name', cursor=page['next'])
        seen += [person['name'] for person in page['items']]
    assert ' '.join(reversed(seen)) == names(mta) and page['total'] == 7
    assert api.get('/v1/people' + HERE.mailbox('bob'))['named-in']['count'] == 5

    said = mta.run('people', 'bob')[1]
    for sentence in ('bob is a mailbox with no entries', 'Internet    bob@example.com',
                     'Member of   sales and all (through sales)', 'Deputy of   cay and ann (away now)',
                     'owner of the list sales'):
        assert sentence in said, said
    assert ('now until 2999-01-06 UTC\n  Deputy      bob gets a copy, and the mailbox keeps the mail'
            in mta.run('people', 'Ann Smith')[1])
    assert 'did you mean carol?' in mta.run('people', 'karol')[2]
    mta.ctl('add', 'mailbox', 'duty', 'deputy=bob', 'deliver-to-both=true')
    said = mta.run('people', 'duty')[1]
    assert 'bob gets a copy' in said and 'Away' not in said


def test_a_contact_follows_the_gateway(mta):
    def address():
        return mta.ctl('people', 'carol')['address']

    assert 'carol(a)example.org' in address()
    Api(mta).call('PUT', f'/v1/objects{GATEWAY}/cn=Aliases/cn=carol',
                  {'internet-address': 'carol@example.org', 'or-address': 'S=Carol; P=X; A= ; C=DE'})
    assert address().startswith('/S=Carol/')
    assert any(row['address'] == address() for row in mta.ctl('list', 'sales')['items'])
    gone = {dn: None for dn in Api(mta).get('/v1/objects')['objects'] if dn.startswith(GATEWAY)}
    answer = Api(mta).ask('POST', '/v1/apply', {'objects': gone})
    assert 'no Internet mail gateway is configured' in str(answer.body)
    for target, why in ('carol', 'neither'), ('S=Carol; C=', 'not an O/R address'):
        assert why in mta.run('set', 'dupont', f'target={target}')[2]
    assert 'mail loop' in mta.run('set', 'dupont', f'addresses=["{DUPONT}"]')[2]


def test_delivery_to_both_is_tracked(mta):
    mta.ctl('send', '--from', 'cay', '--to', 'ann', '--text', 'hello', '--report', 'delivery')
    assert [len(mta.messages(user)) for user in ('ann', 'bob')] == [1, 1]
    assert len(mta.wait_reports('cay', 1)) == 1
    [message] = Api(mta).get('/v1/track/search')['items']
    assert [r['outcome'] for r in message['recipients']] == ['delivered', 'delivered']
    assert mta.ctl('route', 'ann')['copy-to'] == HERE.user('bob')


def test_a_leaver_is_taken_out_of_everything(mta):
    def shown(name):
        return mta.ctl('show', name)

    mta.send(HERE.user('cay'), [HERE.user('bob')])
    before = mta.run('export')[1]
    assert 'x400ctl leave' in mta.run('delete', 'bob', '--force')[2]
    for wrong, why in (((), '--give-mail-to'), (('--give-mail-to', 'bob'), 'a different mailbox'),
                       (('--keep-mail', '--forward-to', 'bob@example.com'), 'the recipient being removed')):
        code, _, said = mta.run('leave', 'bob', *wrong)
        assert code != 0 and why in said, said
    assert 'left behind' in str(mta.ctl('leave', 'bob', '--keep-mail', '--dry-run'))
    assert 'left behind' not in str(mta.ctl('leave', 'bob', '--delete-mail', '--dry-run'))
    assert mta.run('export')[1] == before

    revision = mta.ctl('leave', 'bob', '--keep-mail')['revision']
    assert shown('sales')['members'] == ['carol', DUPONT]
    assert not {'owner', 'report-failures-to', 'deputy'} & {*shown('sales'), *shown('ann'), *shown('cay')}
    assert shown('cay')['accept-from'] == [HERE.user('bob')]  # an empty one would admit everybody
    assert 'bob@example.com' not in mta.run('export')[1]
    assert mta.ctl('orphans', 'list')[0]['entries'] == 1
    mta.ctl('revision', 'revert', revision)
    assert len(mta.messages('bob')) == 1

    mta.ctl('leave', 'bob', '--give-mail-to', 'cay', '--forward-to', 'ann')
    mta.wait_event(GIVEN)
    mta.ctl('send', '--from', 'cay', '--to', 'bob@example.com', '--text', 'hello')
    assert [mta.ctl('people', name)['entries'] for name in ('cay', 'ann')] == [1, 1]
    assert mta.ctl('people', 'bob')['kind'] == 'contact'

    assert 'would be permanently deleted' in mta.run('leave', 'ann', '--delete-mail', '--dry-run')[1]
    _, out, err = mta.run('leave', 'ann', '--delete-mail')
    assert '1 entry was permanently deleted' in out and 'left behind' not in out + err
    assert mta.ctl('orphans', 'list') == []


def test_a_sheet_removes_a_person_as_leave_does(mta, tmp_path):
    sheet = tmp_path / 'people.csv'
    sheet.write_text('mode,name\ndelete,bob\n')
    assert mta.ctl('import', sheet, '--dry-run')['changes'] == mta.ctl('leave', 'bob', '--dry-run')['changes']

    # What other rows say holds, and a restriction that all its senders leave does not open.
    mta.ctl('set', 'cay', 'accept-from+=carol')
    sheet.write_text('mode,name,deputy,e-mail\ndelete,bob\ndelete,carol\n,ann,cay,bob@example.com\n')
    mta.ctl('import', sheet)
    assert mta.ctl('show', 'ann')['deputy'] == 'cay'
    assert mta.ctl('show', 'bob.smith')['or-address'] == HERE.user('ann')
    assert mta.ctl('show', 'sales')['members'] == [DUPONT]
    assert len(mta.ctl('show', 'cay')['accept-from']) == 1


def test_forwarding_to_somebody_who_leaves_too(mta):
    mta.ctl('leave', 'bob', '--forward-to', 'ann')
    assert 'contact bob: its target' in str(mta.ctl('leave', 'ann', '--dry-run')['warnings'])
    assert 'the recipient being removed' in mta.run('leave', 'ann', '--forward-to', 'bob')[2]
    mta.ctl('set', 'cay', 'accept-from=[]')
    mta.ctl('leave', 'ann', '--forward-to', 'cay')
    mta.send(HERE.user('cay'), [HERE.user('bob')])
    assert (len(mta.messages('cay')), mta.reports('cay')) == (1, [])


def test_an_heir_whose_retention_would_delete_the_mail_is_a_harm(mta):
    mta.ctl('set', 'cay', 'retention=7')
    # Bob is the deputy of both.
    for heir, kinds in ('ann', ['reference-lost']), ('cay', ['mailbox-cut', 'reference-lost']):
        answer = mta.ctl('leave', 'bob', '--give-mail-to', heir, '--dry-run')
        assert [h['kind'] for h in answer.get('harms', []) if h['object'] == HERE.mailbox(heir)] == kinds


def test_giving_mail_away_needs_the_right_to_contents(mta):
    ada = Api(mta, 'name=ada; role=administrator')
    path = f'/v1/people{HERE.mailbox("bob")}/leave'
    assert ada.ask('POST', path, {'give-mail-to': HERE.mailbox('ann')}).status == 403
    assert ada.ask('POST', path, {'forward': 'ann'}).status == 400
    assert ada.ask('POST', path, {}).status == 200


def test_an_outsider_stays_rejected_without_his_contact(mta):
    mta.ctl('set', 'ann', 'reject-from=[carol]')
    mta.ctl('leave', 'carol')
    [rejected] = mta.ctl('show', 'ann')['reject-from']
    assert 'RFC-822=carol@example.org' in rejected
