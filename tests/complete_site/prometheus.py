# SPDX-License-Identifier: Apache-2.0
"""A Prometheus server on the host "outside", set up as the manual describes."""
import contextlib
import json
import re
import subprocess
import urllib.request

from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import guide

ADDRESS = '127.0.0.1:9090'
RULES = guide.ROOT / 'dist/x400d.rules.yml'


class Prometheus:
    """consoles is {address: host}. Only the intervals are shorter than in the manual and the rules."""

    def __init__(self, site, consoles):
        directory, host = site.directory / 'prometheus', site.service_host()
        directory.mkdir()
        organization = site.dn_of('Desk').split('/ou=')[0]
        host.shell(guide.block('monitoring', 'Prometheus', {'/o=ACME': organization}))
        for name in 'monitor.pem', 'monitor.key':
            (directory / name).write_text(host.shell(f'cat {name}'))
        (directory / 'console.pem').write_text(''.join(
            console.wait_until('cat /var/lib/x400-admin/certificate.pem') for console in consoles.values()))
        (directory / 'rules.yml').write_text(re.sub(r'for: \dm', 'for: 5s', RULES.read_text()))
        self.targets = [f'{address}:8443' for address in consoles]
        job = guide.block('docs/reference/attention.md', 'Monitors', number=-1, changes={
            '/usr/share/x400d/prometheus/x400d.rules.yml': 'rules.yml',
            r"\['ex1.example.org:8443'\]": json.dumps(self.targets)})
        intervals = 'global: {scrape_interval: 2s, evaluation_interval: 2s}\n'
        (directory / 'prometheus.yml').write_text(intervals + job)
        server = site.cleanup.enter_context(subprocess.Popen(
            ['prometheus', '--config.file=prometheus.yml', '--storage.tsdb.path=data',
             f'--web.listen-address={ADDRESS}', '--log.level=warn'], cwd=directory))
        site.cleanup.callback(server.terminate)

    @staticmethod
    def query(expression):
        """Returns the labels of each result."""
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        url = f'http://{ADDRESS}/api/v1/query?' + urllib.parse.urlencode({'query': expression})
        with contextlib.suppress(OSError), direct.open(url) as answer:
            return [result['metric'] for result in json.load(answer)['data']['result']]
        return []

    def wait_quiet(self):
        def is_quiet():
            return len(self.query('up == 1')) == len(self.targets) and not self.query('ALERTS')

        with contextlib.suppress(AssertionError):  # The assertion below shows the reason.
            wait_for(is_quiet, 'Prometheus has no alert', PATIENCE, every=1)
        assert is_quiet(), self.query('up == 0 or ALERTS')

    def wait_firing(self, rule):
        wait_for(lambda: self.query(f'ALERTS{{alertstate="firing", rule="{rule}"}}'), f'{rule} fires',
                 PATIENCE, every=1)
