# SPDX-License-Identifier: Apache-2.0
"""What "make install" puts on a machine is whole, belongs together, and runs."""
import json
import itertools
import os
import pathlib
import re
import shutil
import stat
import subprocess
import types
import xml.etree.ElementTree

import pytest

from harness.console import Client
from harness.mta import BUILD, HANGS, wait_for

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM, DATA = 0o755, 0o644
EXAMPLES = 'share/doc/x400d/examples'
MANUALS = ('man1/x400ctl.1', 'man1/x400dump.1', 'man1/x400load.1', 'man5/x400-site.5',
           'man5/x400-sheet.5', 'man5/x400d.conf.5', 'man7/ocf_x400d_x400d.7', 'man8/x400d.8',
           'man5/x400-admin.conf.5', 'man8/x400-admin.8', 'man1/x400ua.1',
           'man5/x400drop.conf.5', 'man8/x400drop.8',
           'man5/x400gw.conf.5', 'man8/x400gw.8', 'man8/x400gw-postfix.8', 'man5/x400aftn.conf.5',
           'man8/x400aftn.8', 'man8/x400-backup.8', 'man5/x400-sync.conf.5',
           'man5/x400swim.conf.5', 'man8/x400swim.8')
BELOW_PREFIX = {
    'sbin/x400d': PROGRAM,
    'sbin/x400-admin': PROGRAM,
    'sbin/x400-backup': PROGRAM,
    'sbin/x400aftn': PROGRAM,
    'sbin/x400drop': PROGRAM,
    'sbin/x400gw': PROGRAM,
    'sbin/x400swim': PROGRAM,
    'sbin/x400gw-postfix': PROGRAM,
    'bin/x400ctl': PROGRAM,
    'bin/x400dump': PROGRAM,
    'bin/x400load': PROGRAM,
    'bin/x400ua': PROGRAM,
    'lib/systemd/system/x400d.service': DATA,
    'lib/systemd/system/x400-admin.service': DATA,
    'lib/systemd/system/x400-backup-copy.service': DATA,
    'lib/systemd/system/x400-backup-copy.timer': DATA,
    'lib/systemd/system/x400-backup.service': DATA,
    'lib/systemd/system/x400-backup.timer': DATA,
    'lib/systemd/system/x400-sync.service': DATA,
    'lib/systemd/system/x400-sync.timer': DATA,
    'lib/systemd/system/x400aftn.service': DATA,
    'lib/systemd/system/x400aftn@.service': DATA,
    'lib/systemd/system/x400swim.service': DATA,
    'lib/systemd/system/x400swim@.service': DATA,
    'lib/systemd/system/x400drop.service': DATA,
    'lib/systemd/system/x400drop-remote.service': DATA,
    'lib/systemd/system/x400gw.service': DATA,
    'lib/sysusers.d/x400d.conf': DATA,
    'lib/tmpfiles.d/x400d.conf': DATA,
    'share/bash-completion/completions/x400ctl': DATA,
    'share/doc/x400d/NEWS.md': DATA,
    'share/doc/x400d/SECURITY.md': DATA,
    'share/fish/vendor_completions.d/x400ctl.fish': DATA,
    'share/zsh/site-functions/_x400ctl': DATA,
    'share/x400d/prometheus/x400d.rules.yml': DATA,
    'share/x400d/prometheus/x400d.grafana.json': DATA,
    'share/x400d/pacemaker/lock-mount-point': PROGRAM,
    'share/x400d/pacemaker/corosync.conf': DATA,
    **{f'share/x400d/pacemaker/{name}.crm': DATA
       for name in ('fencing', 'mta', 'drop', 'gateway', 'aftn', 'swim', 'console')},
    'share/x400d/demo/run': PROGRAM,
    'share/x400d/demo/access': PROGRAM,
    'share/x400d/demo/aftn': PROGRAM,
    'share/x400d/demo/web': PROGRAM,
    'share/x400d/demo/cluster': PROGRAM,
    'share/x400d/demo/mail': PROGRAM,
    'share/x400d/demo/postfix': PROGRAM,
    'share/x400d/demo/internet.yaml': DATA,
    'share/x400d/demo/letter.eml': DATA,
    'share/x400d/demo/receipt.eml': DATA,
    'share/x400d/demo/common.sh': DATA,
    'share/x400d/demo/berne.yaml': DATA,
    'share/x400d/demo/london.yaml': DATA,
    'share/x400d/demo/paris.yaml': DATA,
    **{f'{EXAMPLES}/{name}': DATA for name in ('node.yaml', 'site.yaml', 'cluster-site.yaml', 'admin.yaml',
                                               'active-site.yaml', 'keepalived.conf')},
    **{f'share/x400d/backup/{name}.bash': DATA
       for name in ('archive', 'channels', 'checks', 'clients', 'common', 'copy', 'drop', 'files', 'mailbox',
                    'pacemaker', 'postgresql', 'privileges', 'restore', 'save', 'services', 'site', 'sqlite',
                    'states', 'verify')},
    **{f'share/man/{page}': DATA for page in MANUALS},
}
SCRIPTS = ('sbin/x400gw-postfix', 'sbin/x400-backup')
PROGRAMS = [name for name in BELOW_PREFIX if 'bin/' in name and name not in SCRIPTS]


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, timeout=HANGS, check=False,
                          stdin=subprocess.DEVNULL, **options)


class Tree:
    """An installation below a directory that stands for "/"."""

    def __init__(self, root):
        self.root = root
        shown = run('meson', 'introspect', '--buildoptions', BUILD)
        assert shown.returncode == 0, shown.stderr
        self.option = {option['name']: option['value'] for option in json.loads(shown.stdout)}
        self.prefix = pathlib.Path(self.option['prefix'])

    def path(self, below_prefix):
        return self.root / self.prefix.relative_to('/') / below_prefix

    def agent(self):
        return self.root / self.option['ocfdir'].lstrip('/') / 'x400d/x400d'

    def below_etc(self, name):
        return self.root / (self.prefix / self.option['sysconfdir']).relative_to('/') / name

    def files(self):
        return {path for path in self.root.rglob('*') if not path.is_dir()}

    def text(self, below_prefix):
        return self.path(below_prefix).read_text()


@pytest.fixture(scope='module', name='tree')
def tree_fixture(tmp_path_factory):
    """The build under test as it is, installed as root's umask would have it at its strictest."""
    root = tmp_path_factory.mktemp('root')
    before = os.umask(0o077)
    try:
        done = run('meson', 'install', '-C', BUILD, '--no-rebuild', '--destdir', root)
    finally:
        os.umask(before)
    assert done.returncode == 0, done.stdout + done.stderr
    return Tree(root)


def test_every_file_is_there_and_no_other(tree):
    wanted = {tree.path(name): mode for name, mode in BELOW_PREFIX.items()}
    wanted[tree.agent()] = wanted[tree.agent().with_name('service')] = PROGRAM
    wanted[tree.path(tree.option['libdir']) / 'x400d/x400d-postgresql.so'] = PROGRAM
    wanted[tree.below_etc('logrotate.d/x400d')] = DATA
    wanted.update({tree.path(f'share/x400d/page/{file.name}'): DATA for file in BUILD.glob('web/page/*')})
    assert tree.files() == set(wanted)
    for path, mode in wanted.items():
        assert stat.S_IMODE(path.stat().st_mode) == mode, path
        assert path.stat().st_size > 0, path
    for directory in (path for path in tree.root.rglob('*') if path.is_dir()):
        assert stat.S_IMODE(directory.stat().st_mode) == 0o755, directory


def test_nothing_leads_back_to_the_build(tree):
    # not ROOT alone: a checkout may lie at /x400d, which is part of many an installed path
    places = [str(place).encode() for place in (BUILD, ROOT / 'src', ROOT / 'dist')]
    for path in tree.files():
        octets = path.read_bytes()
        if octets.startswith(b'\x7fELF'):
            continue
        assert not any(place in octets for place in places), path
        assert not re.search(rb'@[a-z]+@', octets), path


@pytest.mark.parametrize('program', PROGRAMS)
def test_programs_run(tree, program):
    name = pathlib.Path(program).name
    version = run('meson', 'introspect', '--projectinfo', BUILD)
    done = run(tree.path(program), '--version', env={}, cwd='/')
    without_commit = re.sub(r'(?<=~dev)\+g[0-9a-f]{8,}$', '', done.stdout)
    assert without_commit == f'{name} {json.loads(version.stdout)["version"]}\n'
    assert done.stdout.split()[1] == run(tree.path('sbin/x400d'), '-V').stdout.split()[1]
    help_ = run(tree.path(program), '--help', env={}, cwd='/')
    assert help_.returncode == 0 and help_.stdout.startswith(f'usage: {name} ')


def test_unit_names_what_is_installed(tree):
    unit = tree.text('lib/systemd/system/x400d.service')
    commands = re.findall(r'^Exec\w*=(\S+x400d) -c (\S+)$', unit, re.M)
    sysconfdir = tree.prefix / tree.option['sysconfdir']
    assert commands == [(str(tree.prefix / 'sbin/x400d'), f'{sysconfdir}/x400d/node.yaml')]
    for page in re.findall(r'man:([\w.-]+)\((\d)\)', unit):
        assert f'man{page[1]}/{page[0]}.{page[1]}' in MANUALS


@pytest.mark.needs('systemd', 'root')
def test_user_and_directories_are_made(tree, tmp_path):
    """systemd's tools find the files where they are."""
    if tree.prefix not in (pathlib.Path('/usr'), pathlib.Path('/usr/local')):
        pytest.skip(f'systemd does not look below {tree.prefix}')
    root = shutil.copytree(tree.root, tmp_path / 'root')
    assert run('systemd-sysusers', f'--root={root}').returncode == 0
    assert 'x400d:' in (root / 'etc/passwd').read_text()
    assert run('systemd-tmpfiles', '--create', '--prefix=/var/lib', f'--root={root}').returncode == 0
    assert (root / 'var/lib/x400d').is_dir()


@pytest.mark.parametrize('page', MANUALS)
@pytest.mark.needs('man')
def test_manual_pages(tree, page):
    path = tree.path(f'share/man/{page}')
    shown = run('man', '-l', path, env={**os.environ, 'MANWIDTH': '80', 'MANPAGER': 'cat'})
    assert shown.returncode == 0 and path.stem in shown.stdout, shown.stderr
    source = path.read_text()
    assert not re.search(r'(?<!\\)\\$', source, re.M), 'a backslash that joins lines'
    for name, section in re.findall(r'^\.Xr ((?:ocf_)?x400\S*) (\d)', source, re.M):
        assert f'man{section}/{name}.{section}' in MANUALS


def test_completion_loads(tree):
    script = tree.path('share/bash-completion/completions/x400ctl')
    done = run('bash', '--norc', '-c', 'source "$0" && complete -p x400ctl', script)
    assert done.stdout == 'complete -F _x400ctl_complete x400ctl\n', done.stderr


def test_agent_describes_itself(tree):
    done = run(tree.agent(), 'meta-data')
    assert xml.etree.ElementTree.fromstring(done.stdout).get('name') == 'x400d'


@pytest.fixture(name='node')
def node_fixture(tree, tmp_path):
    """The installed examples, with the paths of this test and without the user."""
    node, site = (tree.text(f'{EXAMPLES}/{name}') for name in ('node.yaml', 'site.yaml'))
    for path in ('/etc/x400d', '/var/lib/x400d', '/run/x400d', '/var/log/x400d'):
        assert path in node
        (tmp_path / path[1:]).mkdir(parents=True)
        node = node.replace(path, f'{tmp_path}{path}')
    node, changed = re.subn(r'^(user|socket-group): x400d\n', '', node, flags=re.M)
    assert changed == 2
    assert site.count('port: 102\n') == 1
    config = tmp_path / 'etc/x400d/node.yaml'
    config.write_text(node)
    (config.parent / 'site.yaml').write_text(site.replace('port: 102\n', 'port: 0\n'))
    return config


def test_examples_are_approved_and_run(tree, node, tmp_path):
    """The configuration that a reader begins with starts with the program that he installed."""
    x400d, ctl = tree.path('sbin/x400d'), tree.path('bin/x400ctl')
    checked = run(x400d, '-c', node, '-t')
    assert checked.returncode == 0, checked.stderr
    assert f'{node.parent}/site.yaml: in order, ' in checked.stdout
    with open(tmp_path / 'said', 'wb') as said, \
            subprocess.Popen([x400d, '-c', node], stdin=subprocess.DEVNULL, stdout=said,
                             stderr=said) as daemon:
        try:
            def status():
                assert daemon.poll() is None, (tmp_path / 'said').read_text()
                done = run(ctl, '--json', '--socket', tmp_path / 'run/x400d/control', 'status')
                return done.returncode == 0 and json.loads(done.stdout)
            assert wait_for(status, 'it answers')['mta-name'] == 'EX1'
        finally:
            daemon.terminate()
    assert daemon.returncode == 0


def test_demo_runs_with_the_installed_programs(tree):
    path = ':'.join([str(tree.path('sbin')), str(tree.path('bin')), os.environ['PATH']])
    done = run(tree.path('share/x400d/demo/run'), env={**os.environ, 'PATH': path}, cwd='/')
    assert done.returncode == 0, done.stdout + done.stderr
    assert 'Report: delivered to Bob Martin' in done.stdout
    assert re.search(r'9301 .* from 127.0.0.11:.* not in remote-hosts \(127.0.0.10\)$', done.stdout, re.M)
    assert done.stdout.count('\n') <= 24, 'one screen'


@pytest.mark.needs('curl')
def test_web_demo_runs_with_the_installed_programs(tree, tmp_path_factory):
    path = ':'.join([str(tree.path('sbin')), str(tree.path('bin')), os.environ['PATH']])
    scratch = tmp_path_factory.mktemp('web')
    with subprocess.Popen([tree.path('share/x400d/demo/web')], stdout=subprocess.PIPE, text=True,
                          env={**os.environ, 'PATH': path, 'TMPDIR': str(scratch)}) as demo:
        try:
            _, url, _, name, _, password = ''.join(demo.stdout.readline() for _ in range(4)).split()
            [certificate] = scratch.glob('*/london-console/certificate.pem')
            client = Client(types.SimpleNamespace(url=url, port=int(url.split(':')[2]),
                                                  certificate=certificate))
            assert client.sign_in(name, password).body['peers'] == ['PARIS', 'BERNE']
            wait_for(lambda: 'password does not match'
                     in str(client.ask('GET', '/peers/BERNE/v1/events').body),
                     'Berne tells why it refuses')
            wait_for(lambda: client.get('/session')['flows'] is False, 'London says that mail waits')
            rest = itertools.takewhile(lambda line: not line.startswith('Ctrl-C'), demo.stdout)
            sent = run('sh', '-ec', ''.join(line for line in rest if line.startswith('    ')))
            assert 'mts-id' in sent.stdout, sent.stdout + sent.stderr
            for log in scratch.glob('*/*/log'):
                assert 'No such file' not in log.read_text(), log
        finally:
            demo.terminate()
    assert demo.returncode == 0 and not list(scratch.iterdir())


def test_uninstall_leaves_nothing_behind(tree, tmp_path):
    root = shutil.copytree(tree.root, tmp_path / 'root')
    kept = root / 'etc/x400d/site.yaml'
    kept.parent.mkdir(parents=True)
    kept.touch()
    done = run(ROOT / 'tools/uninstall', BUILD, env={**os.environ, 'DESTDIR': str(root)})
    assert done.returncode == 0, done.stderr
    assert [path for path in root.rglob('*') if 'x400' in path.name] == [kept.parent]
    assert kept.exists()


def packages(name):
    """A set of tools/deps."""
    found = re.search(rf'^{name}="([^"]*)"', (ROOT / 'tools/deps').read_text(), re.M)
    return set(found[1].split())


def test_packages_that_the_programs_need(tree):
    """What "tools/deps run" installs holds every library that the programs name."""
    if not shutil.which('dpkg') or not shutil.which('objdump'):
        pytest.skip('dpkg or objdump is not installed')
    needed = set()
    for program in [*PROGRAMS, tree.option['libdir'] + '/x400d/x400d-postgresql.so']:
        needed |= set(re.findall(r'NEEDED +(\S+)', run('objdump', '-p', tree.path(program)).stdout))
    for program in PROGRAMS:  # a library that is loaded when it is needed is named only in a string
        named = re.findall(rb'\0(lib[\w-]+\.so\.\d+)(?=\0)', tree.path(program).read_bytes())
        needed |= {name.decode() for name in named}
    if run('dpkg', '-S', '*/libldap.so.2').returncode:  # The programs try Debian 12's name next.
        needed = {name.replace('libldap.so.2', 'libldap-2.5.so.0') for name in needed}
    found = run('dpkg', '-S', *(f'*/{library}' for library in needed))
    assert found.returncode == 0, found.stderr
    owners = {line.split(':')[0] for line in found.stdout.splitlines() if not line.startswith('diversion ')}
    entries = {name: entry for entry in packages('run') for name in entry.split('|')}
    assert {entries.get(name, name) for name in owners if not name.startswith('libc6')} == packages('run')


def test_debian_packages_are_of_this_version_and_build_with_these_libraries():
    version = json.loads(run('meson', 'introspect', '--projectinfo', BUILD).stdout)['version']
    assert (ROOT / 'debian/changelog').read_text().startswith(f'x400d ({version}) ')
    control = (ROOT / 'debian/control').read_text()
    listed = set(re.findall(r'^ ([\w.-]+-dev)(?: \(.*\))?,$', control, re.M))
    assert listed == {name for name in packages('build') if name.endswith('-dev')} - {'libcmocka-dev'}


def test_make_names_the_places():
    """meson would take another directory for the node file with each new prefix."""
    shown = run('make', '-n', 'install', 'PREFIX=/opt/x', cwd=ROOT)
    assert re.search(r'tools/setup .* --prefix=/opt/x --sysconfdir=/etc$', shown.stdout, re.M)
    assert '\nmeson install -C build-release\n' in shown.stdout, 'which builds all that it installs'
