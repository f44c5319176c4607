# SPDX-License-Identifier: Apache-2.0
"""Makes the unpacked directories of companion services pass for the recorded ones.

x400d and the gateways recognise a copy of a service by the inode number and creation time of a marker file.
An upgrade leaves the files in place, so the recorded data gets the values of the unpacked files."""
import contextlib
import json
import pathlib
import socket
import sqlite3
import subprocess

BOOT_ID = pathlib.Path('/proc/sys/kernel/random/boot_id')


def identity(path):
    return subprocess.check_output(['stat', '-c', '%i %.9W', path], text=True).strip()


def update_gateway(state, sql, *values):
    """Closing the database would empty its write-ahead log, which the gateway is to read. The files are
    therefore put back as they were before that."""
    with contextlib.closing(sqlite3.connect(state / 'state.db')) as db:
        with db:
            db.execute(sql, values)
        files = {path: path.read_bytes() for path in (state / 'state.db', state / 'state.db-wal')}
    for path, octets in files.items():
        path.write_bytes(octets)


def keep_admission(state):
    """Does nothing unless the directory is that of a gateway with a marker file."""
    if (marker := state / '.instance').exists():
        update_gateway(state, "UPDATE kept SET value = CAST(json_replace(CAST(value AS TEXT),"
                       " '$.admitted', ?, '$.boot', ?) AS BLOB) WHERE kind = 'admission'",
                       identity(marker), BOOT_ID.read_text().strip())


def keep(store, directory, unpacked=lambda place: place):
    """Call this before x400d starts. Each service must run in the same place below `directory` as it did in
    the recorder. unpacked(place) is its directory until it is moved there. A service without a marker file
    counts as restored in its place."""
    with contextlib.closing(sqlite3.connect(store / 'store.db')) as db, db:
        rows = db.execute("SELECT name, json FROM notes WHERE topic = 'service-instance'")
        notes, markers = {name: json.loads(text) for name, text in rows}, set()
        # After a restore, the marker file belongs only to the newer of two notes about a directory.
        for name, note in sorted(notes.items(), key=lambda item: -item[1]['first-ms']):
            place = directory.joinpath(*pathlib.Path(note['directory']).parts[3:])  # without /srv/PART
            marker = unpacked(place) / note['marker']
            note.update(directory=str(place), host=socket.gethostname())
            if marker.exists() and marker not in markers:
                markers.add(marker)
                note['id'] = identity(marker)
                keep_admission(unpacked(place))
            db.execute("UPDATE notes SET json = ? WHERE topic = 'service-instance' AND name = ?",
                       [json.dumps(note), name])
