# SPDX-License-Identifier: Apache-2.0
"""x400drop beside an MTA, and the program that uses its folders."""
import collections
import json
import os
import subprocess

from . import sanitizers
from .mta import BUILD, HANGS, Daemon, wait_for

X400DROP = BUILD / 'src/prog/x400drop/x400drop'
FAULTY = str(BUILD / 'tests/system/faulty-steps.so')  # see faulty_steps.c
STARTED = 20800
ORDER = "UNA:+.? 'UNB+UNOC:3+ACME+BISTRO+261227:0900+1'\nNAD+BY+++Müller'\r\nUNZ+1+1'\r".encode('latin-1')
# With these settings, releases 0.6 to 0.8 behave as later ones do by default.
SAFE = {'keep_sent': 90, 'hold_repeats': True, 'skip_leftovers': True, 'retry_limit': 240}


def order(reference):
    """ORDER with another control reference."""
    return ORDER.replace(b"+1'", b"+%d'" % reference)


def edifact(reference, types=('ORDERS',), sender='ACME'):
    body = ''.join(f"UNH+{n}+{kind}:D:96A:UN'UNT+2+{n}'" for n, kind in enumerate(types, 1))
    return (f"UNB+UNOC:3+{sender}:14+BISTRO:14+301224:0900+{reference}'{body}"
            f"UNZ+{len(types)}+{reference}'").encode('latin-1')


def x12(reference):
    return (f'ISA*00*{"":10}*00*{"":10}*ZZ*{"ACME":15}*ZZ*{"DINER":15}*301224*0900*U*00401*{reference:09}'
            '*0*P*>~GS*IN*A*B*20301224*0900*1*X*004010~ST*810*1~SE*2*1~GE*1*1~'
            f'IEA*1*{reference:09}~').encode()


class Drop(Daemon):
    """partners has the address, or all settings, by name."""

    def __init__(self, mta, mailbox, partners, name=None, **settings):
        super().__init__(mta.place, mta.directory / f'drop-{name or mailbox}', ())
        self.folders = self.directory / 'folders'
        self.folders.mkdir()
        self.orders = collections.Counter()
        self.settings = {
            'mailbox': mailbox, 'folders': str(self.folders), 'control': str(mta.socket), 'settle': 0,
            'log': [{'to': to, 'level': 'info'} for to in ('stderr', str(self.events_file))],
            'partners': {n: p if isinstance(p, dict) else {'addresses': [p]} for n, p in partners.items()},
            **sanitizers.settings()}
        self.configure(**settings)
        mta.ctl('set', mta.place.mailbox(mailbox), 'drop-folders=true', 'receipts=on-reading')

    def configure(self, **changes):
        self.settings.update({key.replace('_', '-'): value for key, value in changes.items()})
        self.config.write_text(json.dumps(self.settings, indent=1))

    def __enter__(self):
        before = len(self.events(STARTED))
        self.spawn(X400DROP)
        try:
            self.wait_event(STARTED, before + 1)
        except BaseException:
            self.kill()  # __exit__() is not called in this case.
            raise
        return self

    def __exit__(self, *_):
        self.stop()

    def wait_for_version(self):
        """x400drop writes this file after its start event, and exits if it cannot."""
        wait_for((self.folders / '.work/version').exists, 'the version of the records')

    def run(self, *options, typed='', **environment):
        """(exit status, all that it has printed)"""
        program = X400DROP if 'LD_PRELOAD' in environment else sanitizers.program(X400DROP)
        done = subprocess.run([*self.prefix, program, '-c', self.config, *options], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, env={**os.environ, **environment}, timeout=HANGS,
                              input=typed.encode(), check=False)
        return done.returncode, done.stdout.decode(errors='replace')

    def once(self, **environment):
        status, said = self.run('--once', **environment)
        assert status == 0, said
        return self

    def publish_without_deleting(self, entry):
        """Kills x400drop after it has marked that mailbox entry as read, just before the deletion."""
        assert self.run('--once', LD_PRELOAD=FAULTY, KILL_ON=f'"id":"{entry["id"]}"}}')[0] == -9

    def put(self, partner, name, octets=None):
        """Without octets, a partner's first file is ORDER. Later ones differ, or they would be held."""
        if octets is None:
            self.orders[partner] += 1
            octets = order(self.orders[partner])
        out = self.folders / partner / 'out'
        out.mkdir(parents=True, exist_ok=True)
        (out / '.new').write_bytes(octets)
        return (out / '.new').rename(out / name)

    def names(self, folder):
        return sorted(os.listdir(self.folders / folder))

    def take(self, partner):
        """Removes what has arrived; gives (octets, description) of each file."""
        taken, folder = [], self.folders / partner / 'in'
        for name in self.names(folder):
            if not name.endswith('.json'):
                about = json.loads((folder / f'{name}.json').read_bytes())
                taken.append(((folder / name).read_bytes(), about))
                (folder / name).unlink()
                (folder / f'{name}.json').unlink()
        return taken

    def subjects(self, folders):
        """The subjects of the files in the folders that match the pattern, in order of their names."""
        paths = sorted(self.folders.glob(f'{folders}/*.json'))
        return [json.loads(path.read_bytes())['subject'] for path in paths]

    def find(self, *criteria):
        status, said = self.run('find', '--json', *criteria)
        rows = json.loads(''.join(line for line in said.split('\n') if not line.startswith('x400drop:')))
        assert status == (0 if rows else 3), said
        return rows

    def statuses(self, partner, name='*'):
        paths = sorted(self.folders.glob(f'{partner}/status/{name}.*.json'))
        return [json.loads(path.read_bytes()) for path in paths]

    def states(self, partner, name='*'):
        return [status['state'] for status in self.statuses(partner, name)]


class RemoteDrop(Drop):
    """The MTA is a provider, reached only over P7 at server."""

    def __init__(self, mta, mailbox, partners, server, **provider):
        super().__init__(mta, mailbox, partners)
        self.prefix = sanitizers.prefix_for_many_loops()
        mta.ctl('set', mta.place.mailbox(mailbox), 'drop-folders=', 'receipts=')
        self.password = self.directory / 'password'
        self.password.write_text('secret\n')
        self.configure(mailbox=mta.place.user(mailbox), control=str(self.directory / 'none'),
                       provider={'server': server, 'password-file': str(self.password), **provider})

    def let_an_hour_pass(self):
        """For submissions that are in doubt."""
        for path in self.folders.glob('.work/due/*'):
            record = json.loads(path.read_text())
            if 'doubt-ms' in record['own']:
                record['own']['doubt-ms'] -= 3601_000
                path.write_text(json.dumps(record))
        return self
