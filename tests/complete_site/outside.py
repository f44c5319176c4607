# SPDX-License-Identifier: Apache-2.0
"""The servers of other organisations, which outlive any failure of the site. They run on the host "outside",
in whose network namespace the test itself runs."""
import contextlib

from harness import rabbitmq, slapd
from harness.notified import Webhook
from harness.steps import MailServer

ADDRESS = '192.0.2.7'
QUEUES = 'from-amhs', 'to-amhs', 'from-met', 'to-met'
DIRECTORY = (slapd.person('dana', sn='Doyle', givenName='Dana', cn='Dana Doyle'),
             slapd.group('Staff', 'uid=dana'))


class Outside(contextlib.ExitStack):
    def __init__(self, directory):
        super().__init__()
        self.directory = directory

    def start(self):
        queues = dict.fromkeys(QUEUES, rabbitmq.PRIORITY)
        self.broker = self.enter_context(rabbitmq.RabbitMq(self.directory / 'broker', queues, ADDRESS))
        self.ldap = self.enter_context(slapd.Slapd(self.directory / 'ldap', host=ADDRESS))
        self.ldap.add(*DIRECTORY)
        self.webhook = self.enter_context(Webhook(host=ADDRESS))
        self.mail_server = MailServer(ADDRESS, 25)
        self.mail_server.offers.remove('DSN')  # It sends none.
        self.callback(self.mail_server.close)
