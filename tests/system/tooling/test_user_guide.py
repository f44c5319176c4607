# SPDX-License-Identifier: Apache-2.0
"""The commands of docs/guide as they stand, on a machine without a network that has systemd and the
installed programs. tools/prove-fresh gives it the files of a fresh Debian with our packages instead.
The pages on clusters and Internet mail have tests of their own, in tests/cluster and tests/gateway."""
import contextlib
import os
import pathlib
import re

import pytest

from harness import postfix, rabbitmq, systemd
from harness.mta import BUILD, wait_for

ROOT = pathlib.Path(__file__).resolve().parents[3]
GUIDE = ROOT / 'docs/guide'
FRESH = os.environ.get('X400D_FRESH')
PAGES = ('install', 'first-mailbox', 'first-partner', 'routing', 'lists', 'missing', 'monitoring', 'backup',
         'folders', 'tls', 'exchange', 'terminals')
NOT_OUTPUT = ('Obj-Class',)
# Steps for which a script would be too quick, with what they print in the end.
TAKES_A_MOMENT = {'x400ctl mailbox read ann-smith last': 'Delivered', 'x400ctl health': 'X400 OK',
                  'curl ': 'x400d_attention_level 0', 'cat /var/spool': '"state": "delivered"',
                  'x400drop find --direction in': 'received',
                  'tail -n 20 /var/spool': 'UNZ+0+7', 'x400ctl mailbox read IUTAZTZX': '(DEP-TST102',
                  'x400ctl aftn status': 'BIA001', 'snmpwalk': 'Paris',
                  "x400ctl mailbox read 'SWIM control'": 'refused'}
# The packages are installed already. The reader types a password where one is asked for.
SHELL = """
PATH=$PATH:/usr/local/sbin:/usr/local/bin
cd /run/reader
apt() { [ "$1" = install ] && systemctl try-restart x400d x400-admin; }
x400-admin() { echo 'correct horse battery' | command x400-admin "$@"; }
x400ua() { echo 'correct horse battery' | HOME=$PWD command x400ua "$@"; }
rabbitmqctl() { /run/broker/rabbitmqctl "$@"; }
"""
BEFORE = """
systemd-tmpfiles --create x400d.conf
ip link set lo up
mkdir /run/reader
mount -t tmpfs tmpfs /var/backups
rm -f /etc/systemd/system/snmpd.service
systemctl daemon-reload
systemctl start systemd-journald
echo matterhorn > /run/reader/berne.password
"""
TLS_IN_PARIS = """
x400ctl --socket paris/control set TCP tls=optional trust-anchors=$PWD/ca.pem \\
    certificate=$PWD/PARIS.pem private-key=$PWD/PARIS.key
"""
EXCHANGE_ROWS = ('Mailbox,dora,Dora Lind,X400:c=GB;a= ;p=ACME;o=London;s=Lind;g=Dora;,,,,,\r\n'
                 'dl,staff,Staff,X400:c=GB;a= ;p=ACME;o=London;s=Staff;,,Recipients/cn=dora,,,\r\n')
# A private broker with the guide's configuration takes the place of the package's service.
START_BROKER = """
cat > rabbitmq.conf <<'END'
{configuration}END
echo '127.0.0.1 broker.example.net' >> /etc/hosts
systemd-run --unit broker --same-dir -p Type=notify -p NotifyAccess=all -p TimeoutStartSec=10min \\
    -p DefaultDependencies=no -E PYTHONPATH={root}/tests:{root}/tests/system -- \\
    /usr/bin/python3 -B {root}/tests/system/tooling/guide_broker.py rabbitmq.conf
"""


def blocks(page):
    """(language, text) of each block. The partner to practise with is started when the sheets are due.
    Of the page on TLS only the setting up is followed. The backup of gateways counts as a page."""
    text = (GUIDE / f'{page.partition("#")[0]}.md').read_text()
    if page.startswith('backup'):
        gateways = re.search(r'^## Gateways.*?(?=^## )', text, re.S | re.M)[0]
        text = gateways if page == 'backup#gateways' else text.replace(gateways, '')
        text = re.sub(r'^## Moving to new.*?(?=^## )', '', text, flags=re.S | re.M)  # This needs two hosts.
    if page == 'swim':
        text = text.replace('/queues/', rabbitmq.RabbitMq.address(''))
    found = re.findall(r'^```(\w*)\n(.*?)^```', text, re.S | re.M)
    if page == 'backup#gateways':
        found.insert(0, blocks('backup')[0])
    if page == 'first-partner':
        found.insert(1, found.pop())
    if page == 'tls':
        checks = re.findall(r'^\*\*Check:\*\* `(.*?)` (?:says|shows) `(.*?)`', text, re.M)
        assert len(checks) == 3
        return [*found[:2], ('sh', TLS_IN_PARIS), *found[2:5], ('sh', 'x400ctl ping Paris | grep TLS'),
                *(('sh', f'{command} | grep -F {said}') for command, said in checks)]
    return found


@contextlib.contextmanager
def followed(pages, tmp_path):
    """Gives a shell on the machine, after the commands of these pages."""
    def shell(script):
        done = machine.run('bash', '-ec', SHELL + script)
        print(script, done.stdout, done.stderr, sep='\n')
        assert done.returncode == 0, script + done.stdout + done.stderr
        return done.stdout

    def follow(language, text, said):
        if language == 'sh':
            for start, awaited in TAKES_A_MOMENT.items():
                if text.startswith(start):
                    wait_for(lambda: awaited in machine.run('bash', '-c', SHELL + text).stdout, awaited)
            text = re.sub('^x400ctl user password.*', r"\g<0> <<< 'correct horse battery'", text, flags=re.M)
            return shell(re.sub(r'^x400ctl (?!partner)', 'x400ctl --brief ', text, flags=re.M))
        if text.startswith(NOT_OUTPUT):
            shell(f"cat > exchange.csv <<'END'\n{text}{EXCHANGE_ROWS}END\n")
        elif text.startswith('listeners.'):
            shell(START_BROKER.format(configuration=text, root=ROOT))
        elif text.startswith('take:'):
            shell(f"cat > erp.yaml <<'END'\nmailbox: EDI\n{text}END\nx400drop -t -c erp.yaml")
        elif language != 'text':
            assert text in said
        return said

    tree = tmp_path / 'tree'
    tree.mkdir()
    if not FRESH:
        postfix.run('meson', 'install', '-C', BUILD, '--no-rebuild', '--destdir', tree)
    with systemd.Machine(tree, tmp_path / 'log', FRESH or '/') as machine:
        try:
            assert machine.run('sh', '-ec', BEFORE).returncode == 0
            said = ''
            for page in pages:
                assert blocks(page), page
                for language, text in blocks(page):
                    said = follow(language, text, said)
            yield shell
        finally:
            print(machine.run('journalctl', '--no-pager', '-n', '40').stdout)


@pytest.mark.needs('systemd', 'namespaces')
def test_guide_can_be_followed(tmp_path):
    with followed(PAGES, tmp_path) as shell:
        assert 'At noon?' in shell('x400ctl --socket paris/control mailbox read bob-martin first')
        assert 'It works.' in shell('x400ctl mailbox read ann-smith first')
        assert 'S=Lind' in shell('x400ctl list staff')
        assert 'LONDON' in shell('journalctl -t x400d-alarm')


@pytest.mark.needs('systemd', 'namespaces', 'snmp')
def test_statistics_and_snmp(tmp_path):
    with followed([*PAGES[:3], 'statistics'], tmp_path) as shell:
        assert 'Paris,0,0,' in shell('cat traffic.csv')
        assert 'read-only' in shell('! runuser -u Debian-snmp x400ctl connector disable Paris 2>&1')
        assert shell('ls -A /proc/$(systemctl show -P MainPID snmpd)/root/etc/x400d') == ''


@pytest.mark.needs('systemd', 'namespaces')
def test_three_commands_lead_to_the_first_order(tmp_path):
    """Our own MTA is the provider, and has the partner's mailbox too."""
    (_, commands), = blocks('provider')
    for example, ours in (('p7.example.net:102', '127.0.0.1:3001 --tls off'),
                          ('S=EDI; O=ACME; A=EXAMPLE', 'S=EDI; O=London; P=ACME; A= '),
                          ('S=EDI; O=Paris; P=BISTRO; A= ; C=FR', 'S=Bistro; O=London; P=ACME; A= ; C=GB')):
        assert example in commands
        commands = commands.replace(example, ours)
    with followed(['install'], tmp_path) as shell:
        shell("""x400ctl user listen; x400ctl add mailbox EDI; x400ctl add mailbox Bistro
                 x400ctl user password EDI <<< 'correct horse battery'
                 echo "UNB+UNOA:3+ACME+BISTRO+261228:0900+7'UNZ+0+7'" > order.edi""")
        shell("echo 'correct horse battery' | " + commands)
        wait_for(lambda: '"delivered"' in shell('cat /var/spool/x400drop/*/status/* || true'), 'delivery')
        assert 'UNZ+0+7' in shell('x400ctl mailbox read Bistro last')
        wait_for(lambda: ' OK ' in shell('x400drop status || true'), 'all is well')
        settings = 'stat -c %n:%U:%G:%a /etc/x400drop{,/*}; cat /etc/x400drop/*'
        saved = shell(settings)
        shell('systemctl start x400-backup; rm -r /etc/x400drop\n'
              'x400-backup restore /var/backups/x400d/site-* files')
        assert shell(settings) == saved


@pytest.mark.needs('systemd', 'namespaces')
def test_a_centre_for_air_navigation_can_be_set_up(tmp_path):
    with followed(['aftn', 'backup#gateways'], tmp_path) as shell:
        cases = shell('x400ctl --json aftn cases; x400ctl --json aftn cases --closed')
        assert 'was restored or copied' in cases
        shell('systemctl start x400-backup; systemctl disable --now x400d x400aftn\n'
              'rm -r /var/lib/x400aftn /var/lib/x400d/* /etc/x400d/*\n'  # as on a new machine
              'x400-backup restore /var/backups/x400d/site-* | grep -o "systemctl enable.*" | sh\n'
              'systemctl is-enabled x400aftn')
        assert shell('stat -c %U:%G:%a /etc/x400d/aftn.yaml') == 'root:x400aftn:640\n'
        assert 'BIA001' in shell('x400ctl aftn find 181030 BAAAZPZX')
        assert shell('stat -c %U /proc/$(systemctl show --value -p MainPID x400aftn)') == 'x400aftn\n'


@pytest.mark.needs('systemd', 'namespaces', 'rabbitmq')
def test_a_gateway_to_swim_can_be_set_up(tmp_path):
    if FRESH:
        pytest.skip('the fresh system has no broker')
    with followed(['swim'], tmp_path) as shell:
        assert shell('stat -c %U:%G:%a /etc/x400d/swim.yaml') == 'root:x400swim:640\n'
        assert shell('stat -c %U /proc/$(systemctl show --value -p MainPID x400swim)') == 'x400swim\n'
        assert 'x400swim' in shell('tar -tf /var/backups/site.tar')
        assert '(FPL-TST101' in shell('x400swim --log-entry 1 --octets amqp | tr -cd "[:print:]"')
        shell('rabbitmqctl delete_queue to-amhs; systemctl restart x400swim')
        wait_for(lambda: 'to-amhs: the broker broker.example.net:5671 refused the address' in
                 ' '.join(shell('x400ctl health || true').split()), 'health names the missing queue', 120, 1)


def test_every_page_is_listed_and_followed():
    pages = {page.stem for page in GUIDE.glob('*.md')} - {'README'}
    assert set(re.findall(r'\]\(([\w-]+)\.md', (GUIDE / 'README.md').read_text())) == pages
    assert pages - set(PAGES) == {'ideas', 'cluster', 'cluster-active', 'cluster-maintenance', 'gateway',
                                  'aftn', 'aftn-routes', 'container', 'ldap', 'stored-mail', 'provider',
                                  'statistics', 'partner-changes', 'ansible', 'troubleshooting', 'swim',
                                  'programs', 'gateway-move', 'rules', 'folder-access', 'second-site',
                                  'gateway-hosted'}


@pytest.mark.parametrize('page', ['cluster', 'cluster-active', 'gateway', 'gateway-move', 'second-site',
                                  'tls', 'exchange'])
def test_each_step_has_a_check(page):
    sections = re.split(r'^##+ ', (GUIDE / f'{page}.md').read_text(), flags=re.M)
    steps = [section for section in sections if section[0].isdigit()]
    assert steps and not [step for step in steps if '**Check:**' not in step]


def test_no_page_is_named_like_one_of_the_reference():
    """The console's help has both in one folder."""
    assert not [page for page in (ROOT / 'docs/reference').iterdir() if (GUIDE / page.name).exists()]


def test_the_page_on_exchange_names_what_exists():
    page = (GUIDE / 'exchange.md').read_text() + (ROOT / 'docs/reference/exchange-equivalents.md').read_text()
    manuals = (ROOT / 'man/x400-site.5').read_text() + (ROOT / 'man/x400d.conf.5').read_text()
    attributes = set(re.findall(r'`([a-z][a-z-]*)`', page)) - {'file-transfer'}
    assert len(attributes) > 50 and not attributes - set(re.findall(r'^\.It Ic (\S+)', manuals, re.M))

    ours = re.findall(r'^EVENT\(\w+, (\d+),', (ROOT / 'src/log/catalogue.inc').read_text(), re.M)
    table = page.partition('| | events |')[2].partition('\n\n')[0].replace('1984', '')
    assert set(re.findall(r'\b\d+\b', table)) == {number for number in ours if int(number) < 10000}
    assert set(re.findall(r'\b20\d{3}\b', page)) <= set(ours)
