# SPDX-License-Identifier: Apache-2.0
"""Fixtures. Each test has a directory of its own; what it started is ended by process id. When a
test fails, the end of every log is shown and the directory stays."""
import contextlib
import os
import pathlib
import subprocess
import sys
import time

import pytest

sys.path[:0] = [str(pathlib.Path(__file__).parent / 'system'), str(pathlib.Path(__file__).parent)]
sys.path.append(str(pathlib.Path(__file__).parents[1] / 'tools'))
os.environ['X400_STRICT_BER'] = '1'  # all programs refuse to encode a value outside its constraints
os.environ['X400_STRICT_READS'] = '1'  # x400d aborts if its event loop reads the store
os.environ['X400_IGNORE_DISK_SIZE'] = '1'  # health does not depend on how full this host's disk is
os.environ.pop('COLUMNS', None)  # x400ctl would break its sentences there

from differential.asn1ct import oracle  # noqa: E402,F401
from harness import capture, needs, sanitizers  # noqa: E402
from harness.circuit import circuits  # noqa: E402
from harness.console import Console, trust  # noqa: E402
from harness.crossing import crossing  # noqa: E402,F401
from harness.form import Form  # noqa: E402
from harness.mta import Mta, X400CTL, X400D, X400LOAD, wait_for  # noqa: E402
from harness.office import office  # noqa: E402,F401
from harness.p1client import P1Client  # noqa: E402
from harness.site import NETWORK, Place, site  # noqa: E402
from harness.synced import slapd  # noqa: E402,F401
from testing.tiers import TIERS, Tiers  # noqa: E402


def has_short_form(item):
    return 'full form' not in needs.of(item)


# How tools/run-tests divides a tier among its stages.
PARTS = {
    'unprivileged': lambda item: not needs.of(item),
    'demanding': lambda item: needs.of(item) and has_short_form(item),
    'short-form': has_short_form,
    'full-form': lambda item: 'form' in item.fixturenames or not has_short_form(item)}


def pytest_addoption(parser):
    parser.addoption('--tier', choices=TIERS, action='append',
                     help='only the tests that tests/tiers.txt assigns to this tier; may be repeated')
    parser.addoption('--part', choices=PARTS, help='only the tests that declare no need, that declare one, '
                     'that have a short form, or that have a full form')
    parser.addoption('--record', choices=('yes', 'no'), help='whether tshark reads the traffic of the tests; '
                     'without this option it does if it can')


def pytest_configure(config):
    if config.option.record == 'yes' and not needs.is_met('captures'):
        raise pytest.UsageError(f'--record=yes needs {needs.NEEDS["captures"].what}')
    config.addinivalue_line('markers', 'needs(name...): rows of harness/needs.py')
    config.addinivalue_line('markers', 'plain(why): its daemons are never those with sanitizers')
    config.addinivalue_line('markers', 'mixed_versions: runs against the release in X400D_OLD')
    config.addinivalue_line('markers', 'threads: also runs with daemons that have ThreadSanitizer')
    config.addinivalue_line('markers', 'unrecorded(why): what this test does on the wire is not '
                            'shown to tshark')
    config.addinivalue_line('markers', 'element(name...): shows these of conformance/elements.tsv')


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    if config.option.tier:
        tiers = Tiers()
        items[:] = [item for item in items if tiers.tier_of(item.nodeid) in config.option.tier]
    if config.option.part:
        # The mixed-version tests have a stage of their own, which builds the last release for them.
        is_in_part = PARTS[config.option.part]
        items[:] = [item for item in items
                    if is_in_part(item) and not item.get_closest_marker('mixed_versions')]


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    for name in needs.of(item):
        if not needs.is_met(name):
            pytest.skip(f'needs {needs.NEEDS[name].what}')


@pytest.fixture(autouse=True)
def sanitized(request, monkeypatch):
    wanted = sanitizers.BUILD and not request.node.get_closest_marker('plain')
    with sanitizers.watching(monkeypatch) if wanted else contextlib.nullcontext():
        yield


@pytest.fixture
def same_day():
    """For a test on the real calendar that must not meet midnight, when channels begin their numbers again
    and statistics may begin a month."""
    wait_for(lambda: time.time() % 86400 < 86400 - 240, 'midnight in UTC', 300)


@pytest.fixture(scope='session', autouse=True)
def programs():
    for program in (X400D, X400CTL):
        assert program.exists(), f'{program} is not built; set X400D_BUILD to the build directory'


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    outcome = yield
    if call.when == 'call':
        item.failed = outcome.get_result().failed


FIGURES = []  # which the full forms list at their end


@pytest.fixture
def form(request):
    made = Form()
    yield made
    if made.full:
        figures = made.figures.items()
        FIGURES.extend(f'{request.node.name}: {figure.tell(values)}' for figure, values in figures)
        assert not [figure.tell(values) for figure, values in figures if not figure.holds(values)]


def pytest_terminal_summary(terminalreporter):
    for line in FIGURES:
        terminalreporter.line(line)


@pytest.fixture
def world(tmp_path, request):
    """Makes MTAs and ends them; tshark must have nothing to say against what was said with them."""
    recorded = request.config.option.record != 'no' and needs.is_met('captures')
    made = World(tmp_path, recorded and not request.node.get_closest_marker('unrecorded'))
    yield made
    made.end(check=not getattr(request.node, 'failed', True))
    if getattr(request.node, 'failed', True):
        made.show()


@pytest.fixture
def consoles(world):
    """Starts x400-admin with these settings, before a new MTA whose neighbour never answers."""
    with contextlib.ExitStack() as stack:
        def start(name='london', **settings):
            place = Place(name)
            mta = trust(world.mta(place, site(place, [Place('berne', country='CH')]))).start()
            console = Console(mta, **settings)
            stack.callback(console.stop)
            return console.start()
        yield start


class World:
    def __init__(self, directory, record):
        self.directory = directory
        self.record = record
        self.records = []
        self.mtas = []

    def mta(self, place, site_file, name=None, **options):
        if self.record and not self.records:
            self.capture('loopback', NETWORK)
        made = Mta(place, self.directory / (name or place.name), site_file, **options)
        self.mtas.append(made)
        return made

    def single(self, **changes):
        """One running MTA without neighbours, on a port that the system picked: place.port."""
        place = Place('london', port=1)
        mta = self.mta(place, site(place, stack={'port': 0}, **changes)).start()
        place.port = mta.listening_port()
        return mta

    def pair(self, users=('ann', 'bob'), server=None, **connector_changes):
        """Two running MTAs joined by connectors."""
        london, paris = Place('london'), Place('paris', country='FR')
        return [self.mta(here, site(here, [other], users, server, **connector_changes)).start()
                for here, other in ((london, paris), (paris, london))]

    def capture(self, name, net, **options):
        """Records from now on; end() stops it at the latest, and reads it."""
        record = capture.Capture(self.directory / f'{name}.pcap', net, **options)
        self.records.append(record)
        return record

    def end(self, check):
        try:
            for mta in self.mtas:
                if check:
                    mta.stop()
        finally:
            for mta in self.mtas:
                mta.kill()
            for record in self.records:
                record.stop()
        said = [line for log in self.directory.rglob('*.log') if log.is_file()
                for line in log.read_text(errors='replace').splitlines()]
        refusals = [line for line in said if 'X400_STRICT_BER:' in line]
        assert not refusals, 'a program has made a value outside its constraints'
        calls = [line for line in said if 'refused system call' in line]
        assert not calls, 'a library makes a system call that src/confine does not know'
        for record in self.records[:] if check else ():
            self.check(record)

    def check(self, record):
        """tshark has nothing to say against it. It follows transfers in normal mode only: what the
        X.410 modes carried is carried once more in normal mode, and dissected there."""
        apdus = list(record.apdus(record.lost))
        assert record.faults(self.carry_again(apdus) if apdus else None) == [], record.path

    def carry_again(self, apdus):
        """A capture of these APDUs in normal mode."""
        place = Place('taker')
        record = self.capture(f'again{len(self.records)}', NETWORK)
        with subprocess.Popen([X400LOAD, '--listen', f'{place.address}:{place.port}', '-n', 'taker',
                               '-m', '0'], stdout=subprocess.PIPE) as taker:
            assert taker.stdout.readline().startswith(b'listening on ')
            client = P1Client(place.address, place.port)
            client.bind('again', '')
            for apdu in apdus:
                client.transfer(apdu)
            client.release()
            taker.terminate()
        return record.stop()

    def show(self):
        for mta in self.mtas:
            print(f'---- {mta.log}')
            if mta.log.exists():
                print(mta.log.read_text(errors='replace')[-6000:])


@pytest.fixture
def circuit(world):
    yield from circuits(world)
