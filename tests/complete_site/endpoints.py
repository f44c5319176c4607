# SPDX-License-Identifier: Apache-2.0
"""The people, applications and networks that send and receive the site's mail. Each endpoint uses only the
interface that its real counterpart has, and records in the ledger what it has seen there."""
import collections
import contextlib
import email
import email.utils
import glob
import http.client
import json
import os
import re
import smtplib
import ssl
import time

from harness import aftn, apdu
from harness.amqp import Client, repeat_after_crash
from harness.api import Api
from harness.mta import Mta
from harness.p1client import P1Error
from harness.p1server import P1Server, Responder
from harness.received import DELIVERED
from harness.site import QUICK, Place, site as site_file
from harness.swim import inward
from harness.tester import Tester

from . import contents
from .ledger import Answer, Exemption, tokens_in
from .services import PASSWORD, PUBLIC_NAME

LOCAL = 'O=IUT-REGION/PRMD=IUTLAND/ADMD=ICAO/C=XX/'
TIMEOUT = 10  # seconds after which a sender gives up on a host that may have lost power
UNKNOWN_ADDRESS = (1, 0)


class Endpoint:
    """A sender addresses an endpoint by whichever of address, letters and internet its network uses. The
    token is only in the body of a message, so that a message without its body does not count."""
    address = letters = internet = None
    asks_for_reports = True
    # It gets its mail over a protocol in which the last message before a crash may be sent again.
    may_see_repeats = False
    takes_files = False

    def __init__(self, site, name):
        self.site, self.name, self.ledger = site, name, site.ledger
        self.submitted = {}  # tokens, by the identifier to which reports refer

    def send(self, entry, to):
        """Returns an Answer."""
        raise NotImplementedError

    def collect(self):
        """Records the messages and reports that have arrived."""

    def queued(self):
        """The tokens of the messages that are waiting on the endpoint's own side."""
        return set()

    def hurry(self):
        """Does now what the counterpart would do within minutes. It must not make our programs retry."""

    def notice_time(self):
        """Is called after each step of the site's clock."""

    def close(self):
        pass

    def record(self, data, identity=None):
        for token in tokens_in(data):
            self.ledger.record_arrival(token, self.name, data, identity)

    def record_results(self, report):
        """The report is in the JSON form of x400ctl and x400ua."""
        if token := self.submitted.get(report['subject-mts-id']):
            for result in report['results']:
                self.ledger.record_report(token, result['delivered'])


class Mailbox(Endpoint):
    """A person who uses x400ctl, and never deletes mail."""

    def __init__(self, site, name, mailbox, personal_name):
        super().__init__(site, name)
        self.mailbox, self.address = mailbox, f'/{personal_name}/{LOCAL}'
        self.dn = self.last_entry = None

    def send(self, entry, to):
        host = self.site.answering_host()
        if not host:
            return Answer.REFUSED
        done = host.run(f"x400ctl --json send --from '{self.mailbox}' --to '{to.address}' "
                        f"--subject Test --text '{entry.content}' --report delivery")
        if done.returncode != 0:
            return Answer.NONE
        self.submitted[json.loads(done.stdout)['mts-id']] = entry.token
        return Answer.ACCEPTED

    def get(self, path, **query):
        host = self.site.answering_host()
        return host and host.get(f'/v1/mailboxes{self.dn}{path}', **query)

    def collect(self):
        self.dn = self.dn or self.site.dn_of(self.mailbox)
        for item in self.get('', after=self.last_entry) or ():
            if item['kind'] == 'report':
                self.record_results(item)
            elif content := self.get(f'/{item["id"]}/content'):
                self.record(contents.body_of(content))
            else:
                return
            self.last_entry = item['entry']


class X400dPartner(Mailbox):
    """A user of another x400d, whose connector to the site has the default timers."""

    def __init__(self, site, place, prefix=(), **attributes):
        super().__init__(site, place.name, 'bob', 'S=bob')
        self.address, self.dn = place.user('bob'), place.mailbox('bob')
        password = site.shell('x400ctl partner --password').strip()
        here = Place('IUT-REGION', site.address, 102, password=password)
        objects = site_file(place, [(here, {'address-spaces': ['*'], **dict.fromkeys(QUICK), **attributes})])
        self.mta = Mta(place, site.directory / place.name, objects, debug=False, prefix=prefix).start()

    def send(self, entry, to):
        mts_id = self.mta.send(self.address, [to.address], 'Test', entry.content, '--report', 'delivery')
        self.submitted[mts_id] = entry.token
        return Answer.ACCEPTED

    def get(self, path, **query):
        return Api(self.mta).exchange('GET', f'/v1/mailboxes{self.dn}{path}', None, {}, query).body

    def close(self):
        self.mta.kill()


class Console(Mailbox):
    """A person who writes mail in the web console."""
    cookie = certificate = None

    def post(self, target, body, kind):
        """The browser has accepted the console's first certificate, and no other."""
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        headers = {'X-X400': '1', 'Content-Type': kind, 'Cookie': self.cookie or ''}
        server = http.client.HTTPSConnection(self.site.service_address, 8443, timeout=TIMEOUT, context=tls)
        with contextlib.closing(server):
            server.connect()
            shown = server.sock.getpeercert(binary_form=True)
            self.certificate = self.certificate or shown
            assert shown == self.certificate, 'the console has a new certificate'
            server.request('POST', target, body, headers)
            response = server.getresponse()
            return response.status, response.headers, response.read()

    def sign_in(self):
        _, headers, _ = self.post('/session', json.dumps({'name': 'ann', 'password': PASSWORD}),
                                  'application/json')
        self.cookie = headers.get('Set-Cookie', '').split(';')[0]

    def compose(self, entry, to):
        form = {'from': self.dn, 'to': [to.address], 'subject': 'Test', 'text': entry.content,
                'report': 'delivery'}
        return self.post('/compose', json.dumps(form) + '\n', 'application/octet-stream')

    def send(self, entry, to):
        self.dn = self.dn or self.site.dn_of(self.mailbox)
        try:
            status, _, body = self.compose(entry, to)
            if status == http.HTTPStatus.UNAUTHORIZED:
                self.sign_in()
                status, _, body = self.compose(entry, to)
        except (OSError, http.client.HTTPException):
            return Answer.NONE
        if status != http.HTTPStatus.OK:
            return Answer.NONE
        self.submitted[json.loads(body)['sent'][0]['mts-id']] = entry.token
        return Answer.ACCEPTED


class Terminal(Endpoint):
    """x400ua on the host "branch". It sends ATS messages with the given protocol, and reads over P7."""
    IN_DOUBT = 8  # an exit status
    BEFORE_BODY = re.compile(r'\A.*?\n\n\[1\] [^\n]*\n', re.S)  # x400ua shows the heading and the type first

    def __init__(self, site, name, letters, protocol):
        super().__init__(site, name)
        self.letters, self.protocol = letters, protocol
        self.address = f'/CN={letters}/OU1={letters[:4]}/{LOCAL}'
        self.undeleted = set()  # the numbers of entries that have been recorded
        site.branch.shell(f'x400ua setup --profile {name} --server {PUBLIC_NAME}:3001 --save-password '
                          f"--trust-anchors /etc/ssl/site-ca.pem --user '{self.address}'", PASSWORD + '\n')

    def run(self, arguments):
        return self.site.branch.run(f'x400ua --profile {self.name} --json --timeout {TIMEOUT} {arguments}')

    def send(self, entry, to):
        priority = 'SS' if Exemption.DISTRESS in entry.exemptions else 'FF'
        done = self.run(f"send --protocol {self.protocol} --to '{to.address}' --ats {priority} "
                        f"--text '{entry.content}' --report delivery")
        if done.returncode == self.IN_DOUBT:
            return Answer.NONE
        if done.returncode != 0:
            return Answer.REFUSED
        self.submitted[json.loads(done.stdout)['mts-id']] = entry.token
        return Answer.ACCEPTED

    def collect(self):
        fetched = self.run('fetch --all')
        items = {item['number']: item for item in map(json.loads, fetched.stdout.splitlines())}
        for number, item in items.items():
            if number in self.undeleted:
                continue
            if item['kind'] == 'report':
                self.record_results(item)
            else:
                self.record(self.BEFORE_BODY.sub('', item.get('text', '')))
        self.undeleted |= items.keys()
        if items and self.run(f'delete {" ".join(map(str, items))}').returncode == 0:
            self.undeleted -= items.keys()


class Folders(Endpoint):
    """An application that exchanges files. partners has the name of the folder for each destination."""
    SPOOL = '/var/spool/x400drop'
    CONFIRMED, BOUNCED = {'delivered', 'read', 'not-read'}, {'not-delivered', 'refused'}
    takes_files = True
    sort_key = None  # for the names of files

    def __init__(self, site, name, mailbox, partners):
        super().__init__(site, name)
        self.address, self.partners = f'/S={mailbox}/{LOCAL}', partners
        self.finished = set()  # the names of the status files that will not change again
        self.sent = set()  # and of those whose file is no longer waiting
        self.left_in_folder = set()  # the tokens of files that the application does not collect yet
        self.attempts = 0

    def hosts(self):
        return self.site.drop_hosts

    def files(self, pattern, skipped=()):
        """Yields the files and their contents. A host cannot lose power while one of them is being used."""
        for host in self.hosts():
            with host.power, contextlib.suppress(OSError):
                spool = host.path(self.SPOOL)
                names = glob.glob(pattern, root_dir=spool, include_hidden=True) if host.is_on else ()
                for name in sorted(names, key=self.sort_key):
                    if os.path.basename(name) not in skipped:
                        yield spool / name, (spool / name).read_bytes()

    def send(self, entry, to):
        """The worst kind of application: it runs as root, whether or not its host is the active node, creates
        the folder if it is missing, and flushes nothing."""
        out, name = f'{self.SPOOL}/{self.partners[to.name]}/out', entry.token.lower()
        entry.content = (contents.file if to.name == 'branch' else contents.text_file)(entry.token)
        self.attempts += 1
        for host in self.hosts()[::-1] if self.attempts % 2 else self.hosts():
            if not host.is_on:
                continue
            done = host.run(f'mkdir -p {out}; cat >{out}/{name}.tmp; mv {out}/{name}{{.tmp,}}', entry.content)
            if not host.is_on:
                return Answer.NONE
            if done.returncode == 0:
                return Answer.ACCEPTED
        return Answer.NONE

    def collect(self):
        for path, data in self.files('*/in/*'):
            if tokens_in(data) & self.left_in_folder:
                continue
            with contextlib.suppress(OSError):  # The disk may be moving to another node.
                path.unlink()
                if path.suffix != '.json':
                    self.record(data)
        for path, data in self.files('*/status/*.json', self.finished):
            self.record_status(path, json.loads(data))

    def record_status(self, path, status):
        token = status['file'].upper()
        if status['state'] == 'uncertain':
            self.ledger.entries[token].exemptions.add(Exemption.IN_DOUBT)
        elif status['state'] in self.CONFIRMED | self.BOUNCED:
            self.ledger.record_report(token, status['state'] in self.CONFIRMED)
            self.finished.add(path.name)

    def unsent(self):
        states = {path: json.loads(data)['state'] for path, data in self.files('*/status/*.json', self.sent)}
        self.sent |= {path.name for path, state in states.items() if state != 'waiting'}
        return [path for path, state in states.items() if state == 'waiting']

    def queued(self):
        in_out = [path for path, _ in self.files('*/out/mail-??????')]
        return tokens_in(' '.join(path.name.upper() for path in in_out + self.unsent()))


class RemoteFolders(Folders):
    """The same on the host "branch", where x400drop uses P7."""

    def hosts(self):
        return [self.site.branch]

    def hurry(self):
        """The operator gives up a submission in doubt, for whose report x400drop would wait an hour."""
        records = [json.loads(data) for _, data in self.files('.work/due/*')]
        for record in records:
            # Any other waiting file would be withdrawn.
            if record['state'] == 'waiting' and 'doubt-ms' in record['own']:
                self.site.branch.shell(f'touch {self.SPOOL}/office/status/{record["id"]}.give-up')


class Internet(Endpoint):
    """A person on the Internet, whose mail server talks to the site's Postfix."""
    internet, may_see_repeats = 'carol@example.org', True
    address = '/DD.RFC-822=carol(a)example.org/O=MailGate/PRMD=IUTLAND/ADMD=ICAO/C=XX/'

    def send(self, entry, to):
        recipient = to.internet or to.address.replace('/ADMD= ', '') + '@x400.example.com'
        text = (f'From: {self.internet}\r\nSubject: Test\r\n'
                f'Message-ID: <{entry.token.lower()}@example.org>\r\n'
                f'Date: {email.utils.formatdate(self.site.now())}\r\n\r\n{entry.content}\r\n')
        try:
            smtp = smtplib.SMTP(self.site.service_address, 25, 'example.org', TIMEOUT)
            with contextlib.closing(smtp):
                smtp.sendmail(self.internet, recipient, text, [f'ENVID={entry.token}'],
                              ['NOTIFY=SUCCESS,FAILURE'])
        except (smtplib.SMTPRecipientsRefused, smtplib.SMTPDataError):
            return Answer.REFUSED
        except OSError:
            return Answer.NONE
        return Answer.ACCEPTED

    def collect(self):
        mails = self.site.outside.mail_server.mails
        while mails:
            data = bytes(mails.pop(0).data)
            message = email.message_from_bytes(data)
            if message.get_content_type() == 'multipart/report':
                self.record_dsn(message)
            else:
                self.record(message.get_payload(decode=True), message['Message-ID'])

    def record_dsn(self, message):
        [status] = [part for part in message.walk() if part.get_content_type() == 'message/delivery-status']
        about_message, *about_recipients = status.get_payload()
        for action in (fields['Action'] for fields in about_recipients):
            if action in ('delivered', 'failed'):
                self.ledger.record_report(about_message['Original-Envelope-Id'], action == 'delivered')

    def queued(self):
        """Postfix belongs to the site, but nothing else looks into its queue."""
        script = 'postqueue -j | grep -o \'"queue_id": "[^"]*\' | cut -d \'"\' -f 4 | xargs -r postcat -q'
        hosts = [host for host in self.site.drop_hosts if host.is_on]
        return tokens_in(b''.join(host.run(script, b'').stdout for host in hosts))

    def hurry(self):
        for host in self.site.drop_hosts:
            if host.is_on:
                host.run('postqueue -f')


class AftnCentre(Endpoint):
    """The far end of an AFTN circuit, with one station. It repeats the messages that the gateway asks for."""
    asks_for_reports, may_see_repeats = False, True

    def __init__(self, site, name, station, domain, port, **circuit):
        super().__init__(site, name)
        self.letters, self.address = station, f'/OU1={station}/O=AFTN/PRMD={domain}/ADMD=ICAO/C=XX/'
        self.centre = aftn.TcpCentre(calls=True, address=(site.service_address, port), **circuit)
        self.centre.recovers = True
        self.day = self.today()
        self.last_sent = None  # its transmission identification

    def today(self):
        return self.site.now() // 86400

    def transmit(self, message):
        if self.day != self.today():  # The sequence numbers restart at midnight.
            self.day, self.centre.next_number = self.today(), 1
        self.last_sent = self.centre.send(message)

    def send_check(self):
        self.transmit(aftn.CHECK)

    def filing_time(self):
        return time.strftime('%d%H%M', time.gmtime(self.site.now()))

    def send(self, entry, to):
        text = entry.content.replace('\n', '\r\n')
        self.transmit(aftn.Message(text, 'FF', (to.letters,), self.letters, self.filing_time()))
        return Answer.ACCEPTED

    def collect(self):
        assert not self.centre.faults, self.centre.faults
        while self.centre.repeated:
            for token in tokens_in(self.centre.repeated.pop().text):
                self.ledger.entries[token].exemptions.add(Exemption.REPEATED_ON_REQUEST)
        while self.centre.received:
            message = self.centre.received.pop(0)
            if not message.text.startswith('SVC'):
                self.record(message.text, message.origin)

    def queued(self):
        return tokens_in(b''.join(octets for _, octets in list(self.centre.waiting)))

    def hurry(self):
        """Without ACK, the gateway learns of a lost transmission only from the number of the next one."""
        if not self.centre.ack:
            self.send_check()

    def close(self):
        self.centre.close()


class SwimApplication(Endpoint):
    asks_for_reports, may_see_repeats = False, True

    def __init__(self, site, name, letters, queues):
        super().__init__(site, name)
        self.letters, self.address = letters, f'/CN={letters}/OU1={letters[:4]}/{LOCAL}'
        self.client = Client(site.outside.broker)
        self.target, self.source = f'from-{queues}', f'to-{queues}'

    def send(self, entry, to):
        properties = {'amhs_originator': self.letters, 'amhs_ats_pri': 'FF'}
        message = inward(entry.content, [to.letters], properties, id=entry.token,
                         creation_time=self.site.now())
        repeat_after_crash(self.client.send, self.source, message)
        return Answer.ACCEPTED

    def collect(self):
        for message in self.client.drain(self.target):
            self.record(message.body, message.id)


class Partner(Endpoint):
    """Another vendor's MTA. It has its own queue, repeats a transfer that was not confirmed, and sends the
    reports that a message asks for. It knows every user whose name does not begin with "unknown"."""
    may_see_repeats = True

    def __init__(self, site, place):
        super().__init__(site, place.name)
        self.place, self.address = place, place.user('bob')
        self.place_of_site = Place('site', site.address, 102)
        self.tester = Tester(place, self.place_of_site, responder=self.respond)
        self.tester.transfer = self.enqueue
        self.outbox = collections.deque()
        self.sources = set()  # the addresses from which the site has connected
        self.connections = []

    def respond(self, connection, *more):
        self.sources.add(connection.getpeername()[0])
        self.connections.append(connection)
        return Responder(connection, *more)

    def enqueue(self, octets):
        self.outbox.append(octets)

    def flush(self):
        if not self.outbox:
            return
        with contextlib.suppress(OSError, P1Error), self.tester.client(timeout=TIMEOUT) as client:
            client.bind(self.place.name, self.place.password)
            while self.outbox:
                client.transfer(self.outbox[0])
                self.outbox.popleft()
            client.release()

    def message(self, entry, to):
        if to.takes_files:
            entry.content = contents.file(entry.token)
        content = contents.ipm(self.address, to.address, entry.token.lower(), entry.content)
        return apdu.message(self.address, [to.address], entry.token, content, report=True,
                            when=self.site.now())

    def send(self, entry, to):
        self.enqueue(self.message(entry, to))
        self.flush()
        return Answer.ACCEPTED

    def collect(self):
        for mail in self.tester.take():
            if mail.kind == apdu.REPORT:
                for token in tokens_in(mail.subject):
                    self.ledger.record_report(token, set(mail.outcomes.values()) == {DELIVERED})
            else:
                self.deliver(mail)
        self.flush()

    def deliver(self, mail):
        outcomes = {address: UNKNOWN_ADDRESS if '/S=unknown' in address else DELIVERED
                    for address in mail.responsible}
        if DELIVERED in outcomes.values():
            self.record(contents.body_of(mail.content), mail.octets)
        wants_report = any(recipient.indicators[3] == '1' for recipient in mail.recipients)
        if wants_report or UNKNOWN_ADDRESS in outcomes.values():
            self.tester.report(mail, outcomes)

    def queued(self):
        return tokens_in(b''.join(list(self.outbox)))

    def close(self):
        with contextlib.suppress(OSError):  # It may be down already.
            self.tester.server.close()
        while self.connections:
            aftn.shut(self.connections.pop())

    def reopen(self):
        self.tester.server = P1Server(self.place, self.tester.received.append, self.respond)
