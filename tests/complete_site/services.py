# SPDX-License-Identifier: Apache-2.0
"""Sets up the partners and the companion services with the guide's commands, once x400d is running. The
commands are changed only where the guide has an example name or address."""
import re

from harness.pacemaker import edited
from harness.site import Place
from harness.slapd import SECRET

from . import guide, outside

DOMAIN = 'O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX'
GUIDE_DOMAIN = 'O=London; P=ACME; A= ; C=GB'
PUBLIC_NAME = 'mta.acme.example'
PASSWORD = 'correct horse battery'  # of all users
PARIS = Place('paris', '192.0.2.80', 102, 'FR')
BERNE = Place('berne', '192.0.2.81', 102, 'CH')
# The AFTN gateway of the guide knows BA. BB is behind the second one.
SECOND_AFTN_DOMAIN = 'BB;XX;ICAO;FARLAND;XF'
JOIN_POSTFIX = guide.block('gateway', '2. Connect it')


def add_partner(host, place, attributes=''):
    name = place.name.title()
    host.write('berne.password', place.password)
    host.shell(guide.block('first-partner', 'Adding the connector', number=1, changes={
        'Berne': name, r'192\.0\.2\.20': place.address, 'BERNE1': place.name,
        "'P=ALPINA.*'": f"'{place.space}' {attributes}"}))


def add_notifications(site):
    for node in site.configured_nodes:
        node.shell(f'echo notify-webhook: {site.outside.webhook.url} >>/etc/x400d/node.yaml;'
                   'systemctl restart x400d')
        node.wait_until('x400ctl node ready && echo ready')


def add_console(site):
    host = site.main_host
    host.write('/etc/x400d/admin.yaml', f'listen: ["{site.service_address}:8443"]\n{site.console_settings}')
    host.shell(guide.block('install', 'The console'), PASSWORD + '\n')


def add_aftn_gateways(site):
    host = site.main_host
    listen = f'peer={outside.ADDRESS} {site.gateway_option} listen={site.service_address}'
    host.shell(guide.block('aftn', 'The MTA and', number=1, changes={
        r"(?= > amc/AmhsMdRegister)": f" '{SECOND_AFTN_DOMAIN}'"}))
    host.shell(guide.block('aftn', 'The circuit', {r'listen=127\.0\.0\.1': listen}))
    if not site.has_second_gateways:
        return
    host.shell(f"""
        x400ctl aftn setup IUTAYFYH --name G2 {listen}:5001 ack=true \\
            circuit-in=CIA circuit-out=ICA centre-address=BBBBYFYX
        x400ctl aftn route 'to G2' BB
        systemctl enable --now x400aftn@G2""")


def add_swim_gateways(site):
    host, broker = site.main_host, site.outside.broker
    host.write('ca.pem', broker.ca.path.read_text())
    host.write('amhs.password', broker.password)
    host.shell(guide.block('swim', 'Preparing RabbitMQ', number=2))
    setup = guide.block('swim', 'Setting up the gateway', {
        'x400ctl aftn import amc\n': '', '/queues/': broker.address(''),
        'amqps://broker.example.net': broker.url,
        'broker-user=amhs': f'broker-user={broker.user} {site.gateway_option}'})
    host.shell(setup)
    if site.has_second_gateways:
        host.shell(edited(setup, {'IUTB': 'IUTC', '-amhs': '-met', 'swim setup': 'swim setup --name MET',
                                  'now x400swim': 'now x400swim@MET'}))


def add_internet_gateway(site):
    host = site.main_host
    host.shell('systemctl enable --now postfix')
    host.shell(guide.block('gateway', '1. Create the gateway', {'\n': f' {site.gateway_option}\n'}))
    host.shell(JOIN_POSTFIX)


def add_terminals(site):
    """The users' port gets TLS, because the terminals are on the host "branch"."""
    host = site.main_host
    host.shell(guide.block('tls', '1. Create the certificates'))
    install, listen, _ = re.split('^(?=x400)', guide.block('terminals', 'Access from other'), flags=re.M)
    host.shell(install)
    for node in site.configured_nodes[1:]:
        host.copy_to(node, '/etc/x400d/tls')
    host.shell(listen)
    for name in 'IUTAZTZX', 'IUTAYMYX', 'Branch':
        host.shell(guide.block('terminals', 'Giving a user access', {'.* listen': '', 'Tower': name}),
                   PASSWORD + '\n')
    site.branch.write('/etc/ssl/site-ca.pem', host.shell('cat ca.pem'))


def add_drop_folders(site):
    """x400drop serves the mailbox EDI on the site. On "branch", it uses the site as its P7 provider."""
    more = f'  branch:\n    addresses: [S=Branch; {DOMAIN}]\n    send-as: file\n'
    for name, address in site.more_drop_partners.items():
        more += f'  {name}:\n    addresses: [{address}]\n'
    changes = {'G=Bob.*C=FR': PARIS.user('bob'), '(?m)^END': more + 'END'}
    site.main_host.shell(guide.block('folders', 'Setting up', changes))
    site.branch.shell(guide.block('provider', 'Setting up and', {
        r'p7\.example\.net:102': f'{PUBLIC_NAME}:3001 --trust-anchors /etc/ssl/site-ca.pem',
        'S=EDI; O=ACME.*C=GB': f'S=Branch; {DOMAIN}', 'bistro: .*C=FR': f'office: S=EDI; {DOMAIN}',
        'cp order.*': ''}), PASSWORD + '\n')


def add_ldap_sync(site):
    ldap = site.outside.ldap
    for node in site.configured_nodes:
        node.write('ca.pem', ldap.ca.path.read_text())
        node.shell(guide.quoted('ldap', 'install -D'))
        node.shell('umask 077; cat >/etc/x400d/ldap.password', SECRET + '\n')
        node.write('/etc/x400d/sync.yaml',
                   guide.block('ldap', 'Setting up the sync', {'ldaps://ldap.example.com': ldap.url}))
        node.shell(guide.block('ldap', 'Setting up the sync', number=1))


def add_rules_and_quota(site):
    """All mail is tested against the rules, and the supervisor gets a copy of the tower's mail."""
    host = site.main_host
    host.shell(guide.block('rules', 'Blocking a sender'))
    host.shell(guide.block('rules', "Copying a station's traffic", {'EGLLZTZX': 'IUTAZTZX'}))
    host.shell('x400ctl set --class server IUT-REGION default-size-quota=2G')


def set_up(site):
    add_notifications(site)
    site.main_host.shell("x400ctl add mailbox 'Ann Smith'; x400ctl add mailbox Desk")
    for place in PARIS, BERNE:
        add_partner(site.main_host, place)
    for add in (add_console, add_aftn_gateways, add_swim_gateways, add_internet_gateway, add_terminals,
                add_drop_folders, add_ldap_sync, add_rules_and_quota):
        add(site)
