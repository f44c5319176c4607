# SPDX-License-Identifier: Apache-2.0
"""The files of a recorded release."""
import json
import lzma
import pathlib
import subprocess
import tarfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
NOWHERE = 1  # a port: an MTA over the recording calls nobody until a test says where its neighbours are


def version(text):
    return tuple(map(int, text.split('.')))


def releases(name, since='0'):
    """The directories of the releases that have a file of this name, oldest first."""
    found = [path.parent for path in HERE.glob(f'*/{name}') if version(path.parent.name) >= version(since)]
    return sorted(found, key=lambda directory: version(directory.name))


def read(path):
    return json.loads(path.read_text())


def write(path, facts):
    path.write_text(laid_out(facts) + '\n')


def laid_out(value, indent=''):
    """JSON in which what is short has one line, so that it can be searched and stays small."""
    text = json.dumps(value, sort_keys=True)
    inner = indent + ' '
    if len(text) > 300 and isinstance(value, dict):
        lines = (f'{inner}{json.dumps(name)}: {laid_out(value[name], inner)}' for name in sorted(value))
        return '{\n' + ',\n'.join(lines) + f'\n{indent}}}'
    if len(text) > 300 and isinstance(value, list) and isinstance(value[0], dict):
        return '[\n' + ',\n'.join(inner + laid_out(element, inner) for element in value) + f'\n{indent}]'
    return text


def pack(directory, archive):
    """store.tar.xz holds the directory under the name "store"."""
    with tarfile.open(archive, 'w:xz') as tar:
        tar.add(directory, archive.name.split('.')[0], filter=anonymous)


def anonymous(member):
    member.uid = member.gid = 0
    member.uname = member.gname = 'root'
    return member


def unpack(archive, directory):
    """tarfile takes several times as long as tar, and many tests unpack a thousand files."""
    directory.mkdir(parents=True, exist_ok=True)
    subprocess.run(['tar', '--extract', '--same-permissions', '--directory', directory],
                   input=octets(archive), check=True)


def compress(file, to):
    to.write_bytes(lzma.compress(file.read_bytes()))


def octets(path):
    """What a file of a recording holds, not compressed."""
    return lzma.decompress(path.read_bytes()) if path.suffix == '.xz' else path.read_bytes()
