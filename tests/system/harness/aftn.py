# SPDX-License-Identifier: Apache-2.0
"""An AFTN centre (ICAO Annex 10, Volume II, 4.4), with none of x400aftn's code.

It sends whatever a test wants, but reads strictly: anything that is not in the form of the Annex is a fault,
which fails the test."""
import collections
import contextlib
import dataclasses
import itertools
import re
import socket
import threading

from .mta import wait_for
from .site import NETWORK, free_port
from .steps import shut

CENTRE, GATEWAY = 'BAAAYFYX', 'IUTAYFYG'  # their addresses for service messages
ALARM = '\a' * 5
# The line lies outside the network that is recorded, because tshark would take it for P1.
LINE_ADDRESS = f'127.1.{NETWORK.split(".")[1]}.1'

Format = collections.namedtuple('Format', 'start after_heading alignment before_text page_feed end')
IA5 = Format('\x01', '', '\r\n', '\x02', '\x0b', '\x03')
ITA2 = Format('ZCZC ', ' ' * 5, '\r\r\n', '', '\n' * 7, 'NNNN')


@dataclasses.dataclass
class Message:
    """Lines of the text end with CR LF in both formats. A channel check has no addressees. Two messages are
    equal if they differ only in how they were transmitted."""
    text: str
    priority: str = 'GG'
    to: tuple = ('AAAAMHAA',)
    originator: str = 'BAAAFTAA'
    filed: str = '181030'
    optional: str = ''
    number: int = dataclasses.field(default=None, compare=False)
    heading_time: str = dataclasses.field(default='', compare=False)

    @property
    def origin(self):
        return f'{self.filed} {self.originator}'

    def written(self, identification, form=IA5):
        lines = [form.start + identification + form.after_heading]
        if self.to:
            address = [' '.join(self.to[n:n + 7]) for n in range(0, len(self.to), 7)]
            lines += [f'{self.priority} {address[0]}', *address[1:],
                      self.origin + ALARM * (self.priority == 'SS') + (self.optional and f' {self.optional}')]
        lines += [*(form.before_text + self.text).split('\r\n'), form.page_feed * bool(self.to) + form.end]
        return form.alignment.join(lines).encode('latin-1')


CHECK = Message('CH', to=())


def service(text):
    return Message(text, to=(GATEWAY,), originator=CENTRE)


def read(octets, form):
    """(transmission identification, Message), if writing them gives the same octets again."""
    found = re.fullmatch(
        r'(?:\x01|ZCZC )([A-Z]{3}\d+)((?: \d{6}| \d{8})?) *\r\n'
        r'(?:(SS|DD|FF|GG|KK) ((?:[A-Z]{8}(?: |\r\n)){1,21})(\d{6}) ([A-Z]{8})\a* ?([^\r]*)\r\n)?'
        r"\x02?([-A-Z0-9 ?:().,'=/+\r\n]{0,1800})\r\n(?:\x0b?\x03|\n*NNNN)",
        octets.decode('latin-1').replace(form.alignment, '\r\n'))
    assert found, 'no message'
    identification, time, priority, to, filed, originator, optional, text = found.groups('')
    message = Message(text, priority, tuple(to.split()), originator, filed, optional, int(identification[3:]),
                      time.strip())
    assert message.written(identification + time, form) == octets, 'untidy'
    assert len(octets) <= 2100, 'a long message'
    assert max(len(line.lstrip(b'\x02')) for line in octets.splitlines()) <= 69, 'a long line'
    assert not re.search(r'ZCZC|NNNN|\+:\+:|,,,,', text + ' ' + optional), 'a signal in the text'
    assert to or text == 'CH', 'no address'
    return identification, message


class Centre:
    """What all kinds of channel have. at[step] is called once, at one of these steps: a message of ours is
    "half written", "written", or "confirmed" by an ACK; one of the gateway's has "arrived", is "kept", or is
    "acknowledged".

    With recovers set, the centre repeats what is asked for and asks for what it misses. Otherwise service
    messages are left to the test."""
    ack, last_kept = False, None

    def __init__(self, form=IA5, digits=4, letters=('BIA', 'IBA')):
        self.form, self.digits, (self.our_letters, self.their_letters) = form, digits, letters
        self.next_number, self.expected = 1, 1
        self.sent = {}  # by number
        self.waiting = collections.deque()  # (identification or None, octets) that the gateway has not taken
        self.received, self.checks, self.faults = [], [], []
        self.repeated = []  # the messages that were sent again on request
        self.at, self.recovers, self.closed = {}, False, False
        self.changed = threading.Condition()

    def identification(self, number):
        return f'{self.our_letters}{number:0{self.digits}}'

    def after(self, number):
        return (number + 1) % 1000 if self.digits == 3 else number % 9999 + 1

    def reach(self, step):
        self.at.pop(step, lambda: None)()

    def send(self, message, number=None, garble=bytes):
        """Does not wait. garble changes the octets as a bad line would. Gives the identification."""
        with self.changed:
            number = self.next_number if number is None else number
            self.sent[number], self.next_number = message, self.after(number)
            identification = self.identification(number)
            self.write(garble(message.written(identification, self.form)), identification)
        return identification

    def write(self, octets, identification=None):
        with self.changed:
            self.waiting.append((identification, octets))
            self.changed.notify_all()

    def wait_taken(self):
        wait_for(lambda: not self.waiting, 'the gateway takes what the centre sends', every=0.002)

    def take(self, count=1):
        """Waits for the next messages; channel checks are not among them."""
        wait_for(lambda: self.faults or len(self.received) >= count, f'{count} messages at the centre')
        assert not self.faults, self.faults
        return [self.received.pop(0) for _ in range(count)]

    def texts(self, count=1):
        return [message.text for message in self.take(count)]

    def keep(self, octets):
        """Gives the identification."""
        try:
            identification, message = read(octets, self.form)
            assert identification == f'{self.their_letters}{message.number:0{self.digits}}', 'another circuit'
        except AssertionError as fault:
            self.faults.append((str(fault), octets))
            return ''
        self.reach('arrived')
        if self.ack and octets == self.last_kept:  # Our ACK was lost.
            return identification
        self.last_kept = octets
        if not (self.recovers and self.recover(message)):
            (self.received if message.to else self.checks).append(message)
        self.expected = self.after(message.number)
        self.reach('kept')
        return identification

    def recover(self, message):
        """Gives whether the message was a request for repetition."""
        for number in range(self.expected, message.number):
            self.send(service(f'SVC QTA MIS {self.their_letters}{number:0{self.digits}}'))
        asked = re.fullmatch(rf'SVC QTA (?:MIS|RPT) {self.our_letters}(\d+)(?:-(\d+))?', message.text)
        for number in range(int(asked[1]), int(asked[2] or asked[1]) + 1) if asked else ():
            if number in self.sent:  # A request that comes twice is served once.
                self.repeated.append(self.sent[number])
                self.send(self.sent.pop(number))
        return bool(asked)

    def pause(self):
        with self.changed:
            self.changed.wait(0.02)

    def close(self):
        self.closed = True


class TcpCentre(Centre):
    """It listens at its address, or calls the gateway there. With ack it has one message under way, which it
    repeats on the next connection."""

    def __init__(self, ack=False, calls=False, address=None, **options):
        super().__init__(**options)
        self.ack, self.calls = ack, calls
        self.address = address or (LINE_ADDRESS, free_port(LINE_ADDRESS))
        self.connection = self.listener = self.confirmed = None
        self.writing = threading.Lock()
        self.open()

    def open(self):
        self.closed = False
        self.listener = None if self.calls else socket.create_server(self.address)
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def close(self):
        super().close()
        while self.thread.is_alive():
            shut(*filter(None, [self.listener, self.connection]))
            self.thread.join(0.02)
        if self.listener:
            self.listener.close()

    def run(self):
        while not self.closed:
            with contextlib.suppress(OSError), self.connect() as connection:
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.serve(connection)
            self.pause()

    def connect(self):
        return socket.create_connection(self.address) if self.calls else self.listener.accept()[0]

    def serve(self, connection):
        self.connection = connection
        writer = threading.Thread(target=self.write_all, args=[connection], daemon=True)
        writer.start()
        with contextlib.suppress(OSError):
            self.read_all(connection)
        shut(connection)
        with self.changed:
            self.connection = None
            self.changed.notify_all()
        writer.join()

    def read_all(self, connection):
        rest = b''
        while more := connection.recv(1 << 16):
            *frames, rest = re.split(rb'(?<=\x03)|(?<=\nNNNN)', rest + more)
            for frame in frames:
                if self.ack and frame.startswith(b'\x01\x06'):
                    self.reach('confirmed')
                    with self.changed:
                        self.confirmed = frame[2:-1].decode()
                        self.changed.notify_all()
                elif (identification := self.keep(frame)) and self.ack:
                    with self.writing:
                        connection.sendall(f'\x01\x06{identification}\x03'.encode())
                    self.reach('acknowledged')

    def while_connected(self, condition):
        """Waits for the condition; gives whether it came before the end of the connection."""
        with self.changed:
            self.changed.wait_for(lambda: condition() or not self.connection)
            return condition()

    def write_all(self, connection):
        with contextlib.suppress(OSError):
            while self.while_connected(lambda: self.waiting):
                (identification, octets), self.confirmed = self.waiting[0], None
                with self.writing:
                    if 'half written' in self.at:
                        connection.sendall(octets[:len(octets) // 2])
                        octets = octets[len(octets) // 2:]
                        self.reach('half written')
                    connection.sendall(octets)
                self.reach('written')
                if self.ack and identification \
                        and not self.while_connected(lambda: self.confirmed == identification):
                    break
                self.waiting.popleft()
        shut(connection)


class FileCentre(Centre):
    """Each message is a file that is moved into a folder, and its reader removes it."""

    def __init__(self, directory, **options):
        super().__init__(**options)
        self.directory, self.to_gateway, self.from_gateway = directory, directory / 'in', directory / 'out'
        self.to_gateway.mkdir(parents=True)
        self.from_gateway.mkdir()
        self.collected_names = []
        self.names = (f'{n:08}.aftn' for n in itertools.count())
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        while not self.closed:
            while self.waiting:
                (self.directory / 'draft').write_bytes(self.waiting[0][1])
                (self.directory / 'draft').rename(self.to_gateway / next(self.names))
                self.waiting.popleft()
                self.reach('written')
            for file in sorted(self.from_gateway.glob('[!.]*')):
                self.collected_names.append(file.name)
                self.keep(file.read_bytes())
                file.unlink()
                self.reach('acknowledged')
            self.pause()

    def wait_taken(self):
        super().wait_taken()
        wait_for(lambda: not any(self.to_gateway.iterdir()), 'the gateway removes the files')
