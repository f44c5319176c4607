# SPDX-License-Identifier: Apache-2.0
"""Nobody is warned for following the guide, or for applying a fix that x400d recommends."""
import json
import pathlib
import re
import shlex
import subprocess

import pytest
from configuration.test_setup import init
from harness.mta import HANGS, X400CTL, Mta, wait_for
from harness.pki import Certificate
from harness.site import Place, site

ROOT = pathlib.Path(__file__).resolve().parents[3]
GUIDE = ROOT / 'docs/guide'
HOST = 'localhost'

# ---- the guide ----------------------------------------------------------------------------------

CHANGE = re.compile(r'^x400ctl (?:add|apply|delete|import|leave|member|rename|set|revision revert|'
                    r'user (?:listen|password)|aftn (?:import|route|setup|user)|swim setup)\b.*', re.M)
# The pages of each site, in the order in which a reader follows them.
OFFICE = ('first-mailbox', 'first-partner', 'routing', 'lists', 'missing', 'statistics', 'folders',
          'exchange', 'partner-changes', 'gateway', 'gateway-hosted', 'tls', 'terminals', 'stored-mail',
          'cluster-maintenance', 'programs', 'monitoring', 'rules')
CENTRE = ('aftn', 'aftn-routes', 'gateway-move')
SWIM_CENTRE = ('swim',)
# With these commands somebody does lose something, and the guide goes on to deal with that.
TRUE_WARNINGS = {'leave ben-jones': 'no longer be forwarded to Ben Jones',
                 'user listen --certificate': 'user agents rely on its',
                 'set Paris tls=required': 'without TLS on the connector Berne',
                 'set TCP freebind=true local-addresses=': 'clients can no longer connect'}
EXCHANGE = ('Obj-Class,Directory Name,Display Name,E-mail Addresses\r\n'
            'Mailbox,dora,Dora Lind,X400:c=GB;a= ;p=ACME;o=London;s=Lind;g=Dora;\r\n')
WRITES_A_FILE = re.compile(
    r"^(?:mkdir \w+|(?:printf|echo) .* > [\w/]+\.csv|cat > \w+\.csv <<'END'\n(?s:.*?)^END)$", re.M)


def shell_text(page):
    blocks = re.findall(r'^```sh\n(.*?)^```', (GUIDE / f'{page}.md').read_text(), re.S | re.M)
    return ''.join(blocks).replace('\\\n', '')


def start_site(directory, domain):
    mta = Mta(Place(directory.name), directory, {})
    mta.config.unlink()
    mta.seed.unlink()
    done = init(directory, domain, '--host', HOST, '--listen', mta.place.address, '--port', '0')
    assert done.returncode == 0, done.stderr
    return mta.start()


def impact_of(answer):
    return [warning['text'] for warning in answer.get('harms', [])]


def warnings_of(mta, line, home):
    """Runs a command of the guide, with its files in home and its listeners on the site's address."""
    command, _, typed = line.replace('/etc/x400d/tls', str(home)).partition(' < ')
    words = shlex.split(command, comments=True)[1:]
    if words[:2] in (['add', 'gateway'], ['aftn', 'setup'], ['swim', 'setup']):
        words += ['--directory', str(home)]
    if words == ['user', 'listen']:
        words += ['port=0', f'public-hosts={HOST}']  # A stack on loopback does not pass on its name.
    leave_loopback = {'freebind=true', '--certificate', 'remote-hosts=192.0.2.2', 'local-addresses='}
    if leave_loopback & set(words):
        words += ['--dry-run']
    done = subprocess.run([X400CTL, '--socket', mta.socket, '--json', *words], cwd=home, text=True,
                          input=(home / typed).read_text() if typed else 'correct horse battery\n',
                          capture_output=True, timeout=HANGS, check=False)
    assert done.returncode == 0, line + done.stdout + done.stderr
    return impact_of(json.loads(done.stdout))


def follow(mta, pages, home):
    unexpected = []
    for page in pages:
        text = shell_text(page)
        subprocess.run(['sh', '-ec', '\n'.join(WRITES_A_FILE.findall(text))], cwd=home, check=True)
        for line in CHANGE.findall(text):
            warnings = warnings_of(mta, line.replace(' bob ', ' dora '), home)
            expected = [words for start, words in TRUE_WARNINGS.items() if start in line]
            if expected:
                assert expected[0] in warnings.pop(0), line
            unexpected += [f'{line}: {warning}' for warning in warnings]
    assert not unexpected, '\n'.join(unexpected)


def test_every_page_with_changes_is_followed():
    pages = {page.stem for page in GUIDE.glob('*.md') if CHANGE.search(shell_text(page.stem))}
    assert pages == {*OFFICE, *CENTRE, *SWIM_CENTRE, 'second-site'}


def test_the_guide_for_an_office(tmp_path):
    for name, subject in ('LONDON', 'LONDON'), ('users', HOST):
        made = Certificate(tmp_path, subject, f'subjectAltName=DNS:{subject}')
        made.path.rename(tmp_path / f'{name}.pem')
        made.key.rename(tmp_path / f'{name}.key')
    (tmp_path / 'ca.pem').write_text((tmp_path / 'LONDON.pem').read_text())
    (tmp_path / 'exchange.csv').write_text(EXCHANGE)
    for partner in 'paris', 'berne':
        (tmp_path / f'{partner}.password').write_text(f'secret of {partner}\n')
    (tmp_path / 'paris.txt').write_text(
        "{mta-name: PARIS, password: true, domain: 'P=BISTRO; A= ; C=FR', hosts: [127.0.0.1], port: 1,\n"
        " address-spaces: ['P=BISTRO; A= ; C=FR']}\n")
    mta = start_site(tmp_path / 'london', 'O=London; P=ACME; A= ; C=GB')
    try:
        follow(mta, OFFICE, tmp_path)
        mta.stop()
    finally:
        mta.kill()


@pytest.mark.parametrize('pages, domain', [
    (CENTRE, 'P=IUTLAND; A=ICAO; C=XX'),
    (SWIM_CENTRE, 'O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX')], ids=['aftn', 'swim'])
def test_the_guide_for_an_air_traffic_centre(tmp_path, pages, domain):
    (tmp_path / 'amhs.password').write_text('secret of the broker\n')
    mta = start_site(tmp_path / 'centre', domain)
    try:
        follow(mta, pages, tmp_path)
        mta.stop()
    finally:
        mta.kill()


def test_the_guide_for_a_second_site(tmp_path):
    mta = start_site(tmp_path / 'london', 'O=London; P=ACME; A= ; C=GB')
    try:
        mta.ctl('set', 'TCP', 'public-hosts=192.0.2.10')
        mta.ctl('add', 'connector', 'Paris', '--host', '127.0.0.1', '--port', '1', '--mta-name', 'PARIS')
        follow(mta, ['second-site'], tmp_path)
        mta.stop()
    finally:
        mta.kill()


# ---- recommended fixes --------------------------------------------------------------------------

PUBLIC, OTHER = '192.0.2.10', '192.0.2.11'
# For each attribute that an alert, event or warning recommends: the object, and the fix.
FIXES = {
    'access': ('ann', 'submit'), 'receipts': ('ann', 'manual'),
    'disk-alarm': ('server', '5%'),
    'backup-alarm': ('server', '48h'), 'behind-nat': ('stack', 'true'), 'collect-alarm': ('ann', '4h'),
    'body-parts': ('connector', ''),
    'connect-from': ('stack', 'public-address'), 'extensions': ('connector', 'explicit'),
    'local-address': ('connector', PUBLIC),
    'local-addresses+': ('stack', '127.0.0.1'), 'max-user-connections': ('server', '2000'),
    'old-password-until': ('connector', ''), 'originators+': ('connector', 'P=PARIS; A= ; C=GB'),
    'public-hosts+': ('stack', OTHER), 'remote-hosts+': ('connector', OTHER),
    'remote-mta-name': ('connector', 'PARIS2'),
    'resume-transfers': ('connector', 'false'), 'schedule': ('connector', 'always'),
    'share-address-space': ('server', 'true'), 'silence-alarm': ('connector', '8h'),
    'two-way-alternate': ('connector', 'true'),
}
# The advice for these is conditional, because they can cost somebody something.
OTHER_FIXES = {'conformance', 'default-kind', 'direction', 'drop-labels-up-to', 'remote-mta-password',
               'target', 'tls', 'tracking-retention'}


def recommended_attributes():
    """The attributes of the site that the texts of x400d and its alerts tell the operator to set."""
    source = ''.join(path.read_text() for folder in ('connector', 'log', 'management', 'mta')
                     for path in (ROOT / 'src' / folder).rglob('*') if path.suffix in ('.c', '.h', '.inc'))
    texts = ' '.join(re.findall(r'"(.*)"', source))
    named = {*re.findall(r'\b[Ss]et ([a-z-]+)\b', texts), *re.findall(r'"edit", "([a-z-]+)"', source)}
    return named & set(re.findall(r'^\.It Ic (\S+)', (ROOT / 'man/x400-site.5').read_text(), re.M))


def test_every_recommended_attribute_has_a_fix():
    recommended = recommended_attributes()
    assert len(recommended) > 10
    assert sorted(recommended - {name.rstrip('+') for name in FIXES} - OTHER_FIXES) == []


def dry_run(mta, dn, *settings):
    return impact_of(mta.ctl('set', dn, *settings, '--dry-run'))


@pytest.mark.parametrize('public_host', [PUBLIC, HOST])
def test_recommended_fixes_are_silent(world, public_host):
    here, paris = Place('london'), Place('paris')
    mta = world.mta(here, site(here, [paris], stack={'public-hosts': [public_host]})).start()
    objects = {'server': here.server, 'stack': here.stack, 'connector': here.connector(paris), 'ann': 'ann'}
    warnings = {name: dry_run(mta, objects[target], f'{name}={value}')
                for name, (target, value) in FIXES.items()}
    assert {name: texts for name, texts in warnings.items() if texts} == {}

    if public_host == PUBLIC:
        assert 'rely on its local-address' in dry_run(mta, objects['connector'], f'local-address={OTHER}')[0]
    assert 'rely on its public-hosts' in dry_run(mta, here.stack, f'public-hosts={OTHER}')[0]


def test_the_repair_of_a_failing_connector_is_silent(world):
    london, paris = world.pair()
    to_paris = london.place.connector(paris.place)
    [warning] = london.ctl('set', to_paris, 'local-mta-password=wrong')['warnings']
    assert 'rely on its local-mta-password' in warning
    london.send('ann', [paris.place.user('bob')])
    wait_for(lambda: london.ctl('connector', 'show', to_paris).get('failure'), 'the bind is refused')
    assert dry_run(london, to_paris, 'local-mta-password=') == []
    assert 'rely on its conformance' in dry_run(london, to_paris, 'conformance=1984')[0]


def test_tls_that_may_shut_a_partner_out_has_a_warning(world, tmp_path):
    here, paris, made = Place('london'), Place('paris'), Certificate(tmp_path, 'LONDON')
    files = {'certificate': str(made.path), 'private-key': str(made.key), 'trust-anchors': str(made.path)}
    mta = world.mta(here, site(here, [paris], stack={'tls': 'optional', **files})).start()
    assert 'rely on its tls' in dry_run(mta, here.connector(paris), 'tls=required')[0]
    assert 'rely on its tls' in dry_run(mta, here.stack, 'tls=off')[1]
