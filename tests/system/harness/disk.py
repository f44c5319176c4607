# SPDX-License-Identifier: Apache-2.0
"""Disks that fill up or break."""
import pathlib
import subprocess

import pytest

MIB = 1 << 20

MOUNTS = {
    'btrfs': 'truncate -s "$1"M "$2" && mkfs.btrfs -q "$2" >&2 && mount -o loop "$2" "$0"',
    'tmpfs': 'mount -t tmpfs -o size="$1"m none "$0"',
    # blocks smaller than a page: what is mapped may lack some of a page's
    'ext4': 'truncate -s "$1"M "$2" && mkfs.ext4 -q -b 1024 -m 0 "$2"'
            ' && mount -o loop,errors=remount-ro "$2" "$0"',
}


class Disk:
    """A small file system in a mount namespace, which lasts until close()."""

    def __init__(self, directory, kind, size):
        directory.mkdir(parents=True)
        self.holder = subprocess.Popen(
            ['unshare', '-m', 'sh', '-c', f'{MOUNTS[kind]} && echo mounted && exec sleep infinity',
             directory, str(size // MIB), directory.parent / 'image'], stdout=subprocess.PIPE)
        if self.holder.stdout.readline() != b'mounted\n':
            self.close()
            pytest.skip(f'{kind} cannot be mounted here')
        # Entering a mount namespace would also leave a chroot, without --root.
        self.prefix = ['nsenter', '-t', str(self.holder.pid), '--mount', '--root', '--wd', '--']
        self.directory = directory
        self.path = pathlib.Path(f'/proc/{self.holder.pid}/root{directory}')

    def close(self):
        self.holder.terminate()
        self.holder.communicate()

    def shell(self, command):
        return subprocess.run([*self.prefix, 'sh', '-c', command, self.directory,
                               self.directory.parent / 'image'], capture_output=True, text=True,
                              check=True).stdout.strip()

    def fail(self):
        """The system finds a fault, and makes it read-only, as it does with a broken disk."""
        device = pathlib.Path(self.shell('findmnt -no SOURCE "$0"')).name
        trigger = pathlib.Path(f'/sys/fs/ext4/{device}/trigger_fs_error')
        if not trigger.exists():
            pytest.skip('the kernel cannot be told that an ext4 is broken')
        trigger.write_text('1')

    def mount_again(self):
        self.shell('umount "$0" && mount -o loop "$1" "$0"')

    def fill(self):
        """Leaves no octet free; gives the file to remove."""
        path = self.path / 'filling'
        with open(path, 'wb', buffering=0) as file:
            for size in (MIB, 4096, 1):
                with pytest.raises(OSError):
                    while True:
                        file.write(bytes(size))
        return path
