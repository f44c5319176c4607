# SPDX-License-Identifier: Apache-2.0
"""Writes a synthetic journal into the state of an AFTN gateway, much faster than traffic would."""
import collections
import contextlib
import json
import random
import sqlite3
import string
import time

DAY = 86400
Entry = collections.namedtuple('Entry', 'serial time number priority origin to mts_id')


@contextlib.contextmanager
def state(gateway):
    folder = json.loads(gateway.config.read_text())['state']
    with contextlib.closing(sqlite3.connect(gateway.directory / folder / 'state.db')) as db, db:
        yield db


def fill(gateway, count, now, texts=None):
    """Yields the entries of 29 days among 2,000 stations. The gateway has had a little traffic, and is
    stopped. texts has those of some serials."""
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
            text = (texts or {}).get(serial, 'METAR BAAA 181030Z 27010KT 9999 FEW030 12/08 Q1013\r\n' * 3)
            octets = f'\x01{number}\r\n{e.priority} {" ".join(to)}\r\n{e.origin}\r\n\x02{text}\x0b\x03'
            db.execute('REPLACE INTO journal (serial, time_ms, direction, state, transmission_id, action,'
                       ' origin, mts_id, ipm_id, expires_ms, octets) VALUES (?,?,?,0,?,?,?,?,?,?,?)',
                       (serial, int(at * 1000), way, number, 'converted', e.origin, e.mts_id, local,
                        int(at + 30 * DAY) * 1000, octets.encode()))
            yield e
        db.execute('UPDATE channel SET last_serial = ?', [count])


def value(gateway, sql):
    with state(gateway) as db:
        return db.execute(sql).fetchone()[0]


def rows(gateway, table):
    return value(gateway, f'SELECT count(*) FROM {table}')


def indexed(gateway):
    """The text index has all entries below this serial."""
    return value(gateway, 'SELECT next_serial FROM search_progress')


def damage(gateway, serial):
    with state(gateway) as db:
        db.execute('UPDATE journal SET direction = 99 WHERE serial = ?', [serial])
