# SPDX-License-Identifier: Apache-2.0
"""Made-up files of the AMC, as large as those of the whole world: 33,000 rows, most of them users."""
import itertools
import pathlib
import string

TABLES = pathlib.Path(__file__).resolve().parents[2] / 'interop/aftn/tables'
PAIRS = [a + b for a, b in itertools.product(string.ascii_uppercase, repeat=2)]
LAST_USER = 'ZZZZTWRX'


def write_edition(folder, number, states=300):
    """The rows of tests/interop/aftn are among them. A tenth of the users change with the number, and
    LAST_USER moves to AMHSLAND-number. Gives the folder."""
    places = [state + place for state in PAIRS[-states:] for place in PAIRS[:100]]
    users = [f'{p}TWRX;/CN=TOWER {number if n % 10 == 0 else 0} OF {p}/OU1={p}/O={p[:2]}-REGION'
             f'/PRMD=LAND-{p[:2]}/ADMD=ICAO/C=XX/' for n, p in enumerate(places)]
    folder.mkdir(exist_ok=True)
    for name, rows in (
            ('AmhsMdRegister.csv', [f'{s};XX;ICAO;LAND-{s};CAAS' for s in PAIRS[-states:]]),
            ('AmhsCaasTables.csv', [f'XX;ICAO;LAND-{p[:2]};{p[:2]}-REGION;{p}' for p in places[::11]]),
            ('UserAddresses.csv', [*users, f'{LAST_USER};/S=LAST/PRMD=AMHSLAND-{number}/ADMD=ICAO/C=XX/'])):
        (folder / name).write_text((TABLES / name).read_text() + '\n'.join(rows) + '\n')
    return folder
