# SPDX-License-Identifier: Apache-2.0
"""A running x400gw, and the objects that join it to an MTA."""
import json
import subprocess

from . import sanitizers
from .mta import BUILD, Daemon, wait_for
from .site import connector

X400GW = BUILD / 'src/prog/x400gw/x400gw'
DOMAIN = 'x400.example.com'
STARTED, CONFIGURED = 20500, 20502


def gateway_dn(here):
    return f'{here.base}/cn=Configuration/cn=Gateways/cn=Internet'


def gateway_address(here):
    return f'/O=MailGate/PRMD={here.prmd}/ADMD= /C={here.country}/'


def gateway_objects(here, gate, **attributes):
    """For the site file of the MTA at here; gate is the Place of the gateway."""
    return {gateway_dn(here): {'domain': DOMAIN, 'or-address': gateway_address(here), **attributes},
            here.connector(gate): connector(here, gate, **{
                'address-spaces': [f'{here.space}; O=MailGate']})}


class Gateway(Daemon):
    """Beside an Mta. node: keys of the node file, at least smtp; None removes one."""
    program, started = X400GW, STARTED

    def __init__(self, place, directory, mta, node, prefix=()):
        super().__init__(place, directory, prefix)
        self.lmtp = self.directory / 'lmtp'
        self.state = self.directory / 'state'
        self.node = {
            'lmtp': str(self.lmtp), 'state': str(self.state), 'control': str(mta.socket),
            'p1-listen': f'{place.address}:{place.port}', 'mta': f'{mta.place.address}:{mta.place.port}',
            'mta-name': place.name, 'password': place.password,
            'remote-mta-name': mta.place.name, 'remote-password': mta.place.password,
            **sanitizers.settings(),
            'log': [{'to': 'stderr', 'level': 'info'}, {'to': str(self.events_file), 'level': 'debug'}]}
        self.configure(node)

    def configure(self, changes):
        self.node = {key: value for key, value in {**self.node, **changes}.items() if value is not None}
        self.config.write_text(json.dumps(self.node, indent=1) + '\n')

    def start(self):
        before = len(self.events(self.started))
        self.spawn(self.program)
        wait_for(lambda: self.check_running() or self.events(self.started)[before:], 'the gateway starts')
        return self

    def run(self, *arguments):
        """Another x400gw with the same node file: (exit status, all that it prints)."""
        done = subprocess.run([*self.prefix, self.program, '-c', self.config, *arguments], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60, check=False)
        return done.returncode, done.stdout
