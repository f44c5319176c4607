# SPDX-License-Identifier: Apache-2.0
"""A site that runs every service from Debian packages, and the mail that passes through it."""
import collections
import concurrent.futures
import contextlib
import json
import re
import threading

from harness.mta import wait_for

UNITS = ('x400d', 'x400-admin', 'x400drop', 'x400gw', 'x400aftn', 'x400aftn@G2')
# The administrator confirms apt's list of packages. A question from dpkg finds no input, and fails.
SHELL = """
cd /root
apt() { command apt -y "$@"; }
paris() { x400ctl --socket /root/paris/control "$@"; }
"""
BOOT = """
rm /usr/sbin/policy-rc.d
systemd-tmpfiles --create x400d.conf
ip link set lo up
postconf myhostname=mail.example.com inet_interfaces=loopback-only inet_protocols=ipv4 default_transport=error
systemctl start systemd-journald postfix
"""
# The partner has a copy of the old program, so that it is not upgraded with the site.
START_PARTNER = 'systemd-run --unit paris -p Type=notify /root/paris/mta -c /root/paris/node.yaml'
# The guide's pages install, aftn, first-partner, folders and gateway, combined into one site.
SET_UP = f"""
x400ctl init 'O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX' --host 127.0.0.1
echo 'gateway-user: x400gw' >>/etc/x400d/node.yaml
sed -i 's/rotate [0-9]*/rotate 400/' /etc/logrotate.d/x400d
systemctl enable --now x400d x400-backup.timer x400-admin
echo 'correct horse battery' | x400-admin --first-account ada
x400ctl add mailbox 'Ann Smith'

mkdir amc
printf '%s\\n' 'IU;XX;ICAO;IUTLAND;CAAS' 'BA;XX;ICAO;AFTNLAND;XF' 'BB;XX;ICAO;FARLAND;XF' \\
    >amc/AmhsMdRegister.csv
echo 'XX;ICAO;IUTLAND;IUT-REGION;IU**' >amc/AmhsCaasTables.csv
x400ctl aftn import amc
x400ctl aftn setup IUTAYFYG format=ita-2 digits=3 circuit-in=BIA circuit-out=IBA centre-address=BAAAYFYX \\
    files-in=/var/spool/x400aftn/in files-out=/var/spool/x400aftn/out
x400ctl aftn route 'to G1' BA
x400ctl aftn setup IUTAYFYH format=ita-2 digits=3 circuit-in=CIA circuit-out=ICA centre-address=BBBBYFYX \\
    files-in=/var/spool/x400aftn/in2 files-out=/var/spool/x400aftn/out2 --name G2
x400ctl aftn route 'to G2' BB
systemctl enable --now x400aftn x400aftn@G2
x400ctl add mailbox IUTAZTZX

x400ctl partner >london.txt
x400ctl partner --password >london.password
x400ctl init 'O=Paris; P=BISTRO; A= ; C=FR' --directory /root/paris
cp /usr/sbin/x400d paris/mta
{START_PARTNER}
paris add mailbox 'Bob Martin'
paris add connector London --from london.txt --password-file london.password --host 127.0.0.1
paris partner >paris.txt
paris partner --password >paris.password
x400ctl add connector Paris --from paris.txt --password-file paris.password
x400ctl add contact Bob 'G=Bob; S=Martin; O=Paris; P=BISTRO; A= ; C=FR'

x400ctl add mailbox EDI
x400ctl set EDI drop-folders=true receipts=on-reading
cat >/etc/x400d/drop.yaml <<'END'
mailbox: EDI
partners:
  ann:
    addresses: [G=Ann; S=Smith; O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX]
    send-as: text
END
systemctl enable --now x400drop

x400ctl add gateway x400.example.com
x400gw-postfix x400.example.com
usermod -aG x400gw postfix
usermod -aG postdrop x400gw
systemctl enable x400gw
systemctl restart x400gw postfix
"""
# The commands that submit the message with the text $text and the serial number $number, by its path.
SUBMIT = {
    'LOCAL': 'x400ctl send --from postmaster --to ann-smith --text $text',
    'PARTNER': 'x400ctl send --from ann-smith --to Bob --text $text',
    'TOSMTP': 'x400ctl send --from ann-smith --to root@mail.example.com --text $text',
    'TODROP': 'x400ctl send --from ann-smith --to EDI --text $text',
    'TOAFTN': 'x400ctl send --from IUTAZTZX --to BAAAZPZX --ats FF --text $text',
    'FROMSMTP': r"printf 'Subject: Test\n\n%s\n' $text | sendmail Ann.Smith@x400.example.com",
    'FROMDROP': 'cd /var/spool/x400drop/ann/out; echo $text >new.tmp; mv new.tmp $number.txt',
    'FROMAFTN': r"""cd /var/spool/x400aftn/in
        printf '%s\r\n' "ZCZC BIA$number" 'FF IUTAZTZX' "$(date -u +%d%H%M) BAAAZPZX" $text NNNN >new.tmp
        mv new.tmp $number"""}
# The AFTN gateway stops sending unless its files are collected.
READ_ALL_MAIL = """
mkdir -p centre
find /var/spool/x400aftn/out -type f ! -name '.*' ! -name '*.tmp' -exec mv --backup=numbered -t centre {} +
find centre /var/mail /var/spool/x400drop/ann/in -type f ! -name '*.json' -exec cat {} +
x400ctl mailbox export ann-smith --format mbox
x400ctl mailbox export IUTAZTZX --format mbox
paris mailbox export bob-martin --format mbox
"""


class Site:
    def __init__(self, machine):
        self.machine = machine
        self.batches = 0
        self.accepted = set()

    def attempt(self, script):
        return self.machine.run('env', '-i', 'PATH=/usr/sbin:/usr/bin:/sbin:/bin', 'HOME=/root',
                                'bash', '-o', 'pipefail', '-ec', SHELL + script)

    def output(self, script):
        done = self.attempt(script)
        assert done.returncode == 0, script + done.stdout + done.stderr
        return done.stdout

    def run(self, script):
        """Shows the commands and their output as the administrator sees them."""
        print(f'site# {script.strip()}', self.output('exec 2>&1\n' + script), sep='\n', flush=True)

    def ctl(self, command):
        return json.loads(self.output(f'x400ctl --json {command}'))

    def alerts(self):
        return json.loads(self.attempt('x400ctl --json health').stdout)['matters']

    def submit_batch(self, may_be_down=False):
        """Submits one message on each path. Only x400ctl needs a running x400d."""
        self.batches += 1
        for path, command in SUBMIT.items():
            text = f'MAIL-{path}-{self.batches:03}'
            done = self.attempt(f'text={text} number={self.batches:03}\n{command}')
            if done.returncode == 0:
                self.accepted.add(text)
            else:
                print(f'{text} was not accepted: {done.stderr}')
                assert may_be_down and command.startswith('x400ctl')

    @contextlib.contextmanager
    def traffic(self):
        def submit():
            while not finished.wait(0.2):
                self.submit_batch(may_be_down=True)

        finished = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            submitter = pool.submit(submit)
            try:
                yield
            finally:
                finished.set()
            submitter.result()

    def delivered(self):
        return collections.Counter(re.findall(r'MAIL-[A-Z]+-\d{3}', self.output(READ_ALL_MAIL)))

    def check_each_message_arrives_once(self):
        def is_drained():
            # Postfix would wait five minutes before it retries.
            in_postfix = self.output('postqueue -f; postqueue -j')
            missing = self.accepted - set(self.delivered())
            return not (in_postfix or missing or self.ctl('queue list')['items'])

        try:
            wait_for(is_drained, 'all mail has arrived', 120, 1)
        finally:
            delivered = self.delivered()
            print(f'{len(self.accepted)} messages accepted; missing:', sorted(self.accepted - set(delivered)))
        assert not [text for text, copies in delivered.items() if copies > 1]
        assert 'MAILER-DAEMON' not in self.output('cat /var/mail/root')
