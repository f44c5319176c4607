# SPDX-License-Identifier: Apache-2.0
"""Writes a synthetic journal into the state of an AFTN gateway, much faster than traffic would."""
import collections
import contextlib
import json
import random
import sqlite3
import string
import struct
import time

DAY = 86400
Entry = collections.namedtuple('Entry', 'serial time number priority origin to mts_id')


@contextlib.contextmanager
def state(gateway):
    folder = json.loads(gateway.config.read_text())['state']
    with contextlib.closing(sqlite3.connect(gateway.directory / folder / 'state.db')) as db, db:
        yield db


def packed(*values):
    return b''.join(struct.pack('>q', v) if isinstance(v, int) else packed(len(v)) + v.encode()
                    for v in values)


def fill(gateway, count, now):
    """Yields the entries of 29 days among 2,000 stations. The gateway has had traffic, and is stopped."""
    dice = random.Random(1)
    stations = [''.join(dice.choices(string.ascii_uppercase, k=8)) for _ in range(2000)]
    with state(gateway) as db:
        for serial in range(1, count + 1):
            at, way = now - 29 * DAY * (1 - serial / count), serial % 2
            stamp = time.strftime('%y%m%d%H%M%S', time.gmtime(at))
            number = f'{("BIA", "IBA")[way]}{serial // 2 % 9999 + 1:04}'
            sender, *to = dice.choices(stations, k=2 + serial % 3)
            local = f'EX1.{dice.getrandbits(48):012X}' if way else f'G1.{stamp}Z.{number}'
            e = Entry(serial, at, number, 'GG' if serial % 3 else 'FF', f'{stamp[4:10]} {sender}', to,
                      f'[/PRMD=IUTLAND/ADMD=ICAO/C=XX/;{local}]')
            octets = f'\x01{number}\r\n{e.priority} {" ".join(to)}\r\n{e.origin}\r\n\x02' + (
                'METAR BAAA 181030Z 27010KT 9999 FEW030 12/08 Q1013\r\n' * 3 + '\x0b\x03')
            db.execute("REPLACE INTO kept VALUES ('journal', ?, ?, ?)", (
                b'\0' + packed(serial), int(at + 30 * DAY) * 1000,
                packed(int(at * 1000), way, 0, 0, number, octets, 'converted', e.origin, e.mts_id, local,
                       '', '')))
            yield e
        [head] = db.execute("SELECT value FROM kept WHERE kind = 'open' AND key = x''").fetchone()
        db.execute("UPDATE kept SET value = ? WHERE kind = 'open' AND key = x''", (packed(count) + head[8:],))


def rows(gateway, kind):
    with state(gateway) as db:
        return db.execute('SELECT count(*) FROM kept WHERE kind = ?', (kind,)).fetchone()[0]


def damage(gateway, serial):
    with state(gateway) as db:
        db.execute("UPDATE kept SET value = x'00' WHERE kind = 'journal' AND key = ?",
                   (b'\0' + packed(serial),))
