# SPDX-License-Identifier: Apache-2.0
"""The stages of each test command, and their order.

A plan is a sequence of phases. The lanes of a phase run in parallel, and the stages of a lane run one after
the other. Builds have phases of their own, because a compiler would starve the tests that wait for timers."""
import dataclasses
import os
import pathlib
import subprocess
import sys
from collections.abc import Callable, Sequence

from .catalogue import MesonTest, Selection, meson_targets, meson_tests, web_tests
from .lanes import Lane, Phase
from .stages import (C_TESTS, MANUAL, Build, Checks, Inventory, Listing, Meson, MesonBuild, NewSeeds, Page,
                     Pytest, Stage)
from .tiers import Tiers, up_to

TIERS = Tiers()
CORES = len(os.sched_getaffinity(0))
WORKERS = f'--numprocesses={min(3 * CORES, 16)}'  # A system test spends most of its time waiting.

OPTIMISED = 'build-optimised'
PACKAGE = 'build-package'  # debian/rules builds here.
LAST_RELEASE = 'build-last-release/build'
SITE = 'tests/complete_site'
SITE_FORMS = 'single-host', 'pacemaker', 'active-active'
MONTH, FAULT_MATRIX = f'{SITE}/test_healthy_month.py::test_a_month', f'{SITE}/test_fault_matrix.py'
RESTORE = f'{SITE}/test_restore.py'
SYSTEM = ['tests', '--ignore=tests/cluster', f'--ignore={SITE}']
CLUSTER_FAILURES = ['tests/cluster/test_failures.py', 'tests/cluster/test_both_kinds.py']
# The documents that go into the packages, apart from those for developers.
USER_DOCUMENTS = (*MANUAL, 'README.md', 'NEWS.md', 'SECURITY.md')
LINTED_TESTS = (*C_TESTS, 'tests/*.py', 'web/*')
# The tests that tools/prove-fresh runs on the packages.
GUIDE_TESTS = ('tests/system/tooling/test_user_guide.py', 'tests/gateway/test_guide.py',
               'tests/cluster/test_cluster_guide.py')
UPGRADE = f'{SITE}/test_upgrade.py'
FULL = {'X400D_FULL': '1'}
DISTANT_DATABASE = {'X400D_FAR': '20'}
# The ninja targets below tests/ that system tests of the quick tier use.
SYSTEM_TEST_TOOLS = ('tests/system/', 'tests/sim/')
# These Meson suites look for memory errors, so running them without a sanitizer would add nothing.
SANITIZER_SUITES = {'stress', 'faults', 'fuzz'}
DECODER_TESTS = tuple(f'tests/unit/{name}/' for name in (
    'aftn', 'base', 'ber', 'filter', 'ipm', 'mime', 'ms', 'mts', 'oraddr', 'osi', 'smtp', 'swim', 'text'))
# The system tests that give untrusted input to the daemons.
UNTRUSTED_INPUT = {
    'tests/system': ('gateway_*', 'console_*', 'hostile', 'drop', 'x400ua', 'contents', 'ats', 'aftn_answers',
                     'aftn_last_received', 'aftn_position', 'drop_edi', 'drop_history', 'drop_remote',
                     'drop_xml', 'x435', 'military', 'swim_broker', 'swim_gateway', 'swim_kinds',
                     'swim_limits', 'swim_plan', 'swim_responsibility'),
    'tests/conformance': ('aftn', 'aftn_channel', 'p3', 'p7', 'remote_operations')}


@dataclasses.dataclass
class Plan:
    build: str  # the directory with the programs for the system tests
    phases: list[Phase]
    allows_any_skip: bool = False
    # The stages of "make long-check".
    long: list[Stage] = dataclasses.field(default_factory=list)
    # "make long-check" also runs these. Their limits depend on the host, so they are reported separately.
    bounds: list[Stage] = dataclasses.field(default_factory=list)
    # Other stages include the tests of these, so they run only when they are named.
    repeats: list[Stage] = dataclasses.field(default_factory=list)
    # The long stages that the changes since the last release call for. The verdict needs them too.
    called_for: list[Stage] = dataclasses.field(default_factory=list)
    is_long_check: bool = False

    def stages(self) -> list[Stage]:
        return [stage for phase in self.phases for lane in phase for stage in lane]

    def tests(self) -> list[Stage]:
        return [stage for stage in self.stages() if not isinstance(stage, Build)]

    def required(self) -> list[Stage]:
        optional = self.optional_long() + self.bounds + self.repeats
        return [stage for stage in self.tests() if stage not in optional]

    def optional_long(self) -> list[Stage]:
        return [stage for stage in self.long if stage not in self.called_for]

    def unnamed(self) -> list[Stage]:
        """The stages that run if none is named."""
        return self.long + self.bounds if self.is_long_check else self.required()

    def add_lane(self, lane: Lane, beside: str) -> None:
        other = self.stage(beside)
        self.phases = [[*phase, lane] if any(other in each for each in phase) else phase
                       for phase in self.phases]

    def stage(self, name: str) -> Stage:
        return next(stage for stage in self.stages() if stage.name == name)

    def named(self, names: Sequence[str]) -> list[Stage]:
        chosen: list[Stage] = []
        for name in names:
            found = [stage for stage in self.stages() if f'{stage.name}-'.startswith(f'{name}-')]
            if not found:
                known = ', '.join(stage.name for stage in self.stages())
                sys.exit(f'run-tests: there is no stage "{name}". The stages are: {known}')
            chosen += found
        return chosen

    def phases_for(self, stages: Sequence[Stage]) -> list[Phase]:
        """These stages, and the stages that they need."""
        chosen = list(stages)
        for stage in chosen:  # The list grows, so this also follows indirect needs.
            chosen += [needed for needed in stage.needed if needed not in chosen]
        return [[[stage for stage in lane if stage in chosen] for lane in phase] for phase in self.phases]


def is_quick(test: MesonTest) -> bool:
    return TIERS.tier_of(test.full_name) == 'quick'


def is_unprivileged(test: MesonTest) -> bool:
    return not {'postgresql', 'stress'}.intersection(test.suites)


def runs_optimised_in_ci(test: MesonTest) -> bool:
    return TIERS.tier_of(test.full_name) in up_to('ci') and not SANITIZER_SUITES.intersection(test.suites)


def runs_under_asan_in_ci(test: MesonTest) -> bool:
    if TIERS.tier_of(test.full_name) not in up_to('ci'):
        return False
    if SANITIZER_SUITES.intersection(test.suites):
        return True
    return any(target.startswith(DECODER_TESTS) for target in test.targets)


def quick_targets(build: str) -> list[str]:
    programs = [target for target in meson_targets(build).values()
                if not target.startswith('tests/') or target.startswith(SYSTEM_TEST_TOOLS)]
    return programs + [target for test in meson_tests(build) if is_quick(test) for target in test.targets]


def decoder_targets(build: str) -> list[str]:
    return [target for test in meson_tests(build) if runs_under_asan_in_ci(test) for target in test.targets]


def fixed_addresses() -> list[str]:
    """Sanitizers can fail at start on kernels that spread mappings over more than 28 bits."""
    command = ['setarch', '--addr-no-randomize']
    return command if subprocess.run([*command, 'true'], capture_output=True).returncode == 0 else []


def fresh_debian(name: str, release: str, *proofs: str) -> Stage:
    stage = Stage(name, ['tools/prove-fresh', release, *proofs])
    return stage.described(f'in a fresh Debian {release}: {", ".join(proofs)}')


def plan_for_any_user(directory: str, build: Stage, c_tests: Selection, python_tests: list[str]) -> Plan:
    unit = Meson('unit', directory, c_tests)
    system = Pytest('system', ['--part=unprivileged', '--record=no', WORKERS, *python_tests])
    return Plan(directory, allows_any_skip=True, phases=[
        [[build]],
        [[unit.needing(build).in_memory().described('the tests in C')],
         [system.needing(build).in_memory().described('the programs, end to end')]]])


def quick_python_tests() -> list[str]:
    return ['--tier=quick', *TIERS.pytest_files('quick')]


def quick() -> Plan:
    build = MesonBuild('build', 'build', quick_targets)
    return plan_for_any_user('build', build, is_quick, quick_python_tests())


def package() -> Plan:
    build = Build('build', ['ninja', '-C', PACKAGE])  # tools/setup would replace Debian's compiler options.
    return plan_for_any_user(PACKAGE, build, is_quick, quick_python_tests())


def unprivileged() -> Plan:
    return plan_for_any_user('build', MesonBuild('build', 'build'), is_unprivileged, ['tests'])


def ci(last_expected_tier: str = 'ci') -> Plan:
    tiers = [f'--tier={tier}' for tier in up_to('ci')]
    optimised = MesonBuild('build-optimised', OPTIMISED)
    asan = MesonBuild('build-decoders', 'build-asan', decoder_targets)
    old_daemon = Build('build-old-daemon', ['tools/build-last-release', 'src/prog/x400d/x400d'])

    lint = Checks('lint', ['sh', '-c', 'tools/setup build-clang && exec tools/lint --change build-clang'])
    lint.described('the linters, on the files that differ from the last release')
    lint.reading(*LINTED_TESTS)
    inventory = Inventory('tiers', OPTIMISED, up_to(last_expected_tier)).needing(optimised)
    inventory.described('every test belongs to a tier')
    unit = Meson('unit', OPTIMISED, runs_optimised_in_ci).needing(optimised).in_memory()
    unit.described('the tests in C, and a sample of the simulator\'s seeds')
    decoders = Meson('decoders', 'build-asan', runs_under_asan_in_ci, fixed_addresses())
    decoders.needing(asan).in_memory().described('the decoders\' tests and fuzzing inputs under ASan')
    system = Pytest('system-basic', [*tiers, '--part=unprivileged', '--record=yes', 'tests',
                                     f'--numprocesses={min(2 * CORES, 16)}'])
    system.needing(optimised).in_memory().described('system tests that any user can run, checked by tshark')
    services = Pytest('system-services', [*tiers, '--part=demanding', *SYSTEM,
                                          '--numprocesses=3', '--dist=loadfile'])
    services.needing(optimised).described('system tests that need root, other servers or more time')
    cluster = Pytest('sample-cluster', [*tiers, '--part=demanding', 'tests/cluster'], DISTANT_DATABASE)
    cluster.needing(optimised).described('a sample of the cluster tests')
    site = Pytest('sample-site', [*tiers, '--part=demanding', SITE])
    site.needing(optimised).described('the complete site on one host, in real time')
    browser = Page('sample-browser', [file for file in web_tests() if TIERS.tier_of(file) == 'ci'])
    browser.needing(optimised).described('a sample of the web console\'s tests')
    ratchet = Stage('ratchet', ['tests/bench/run', 'ratchet', OPTIMISED, '--against', LAST_RELEASE])
    ratchet.needing(optimised, old_daemon).reading('tests/bench/*').in_memory()
    ratchet.described('x400d executes no more instructions than the last release')
    readme = fresh_debian('readme', '13', 'demo', 'test')
    readme.reading(*USER_DOCUMENTS, *C_TESTS, *TIERS.pytest_files('quick'))

    return Plan(OPTIMISED, [
        [[optimised, inventory, asan], [lint, old_daemon]],
        [[system, unit, decoders], [services], [site, cluster, browser, ratchet]],
        [[readme]]])


def sanitizer_phases(optimised: Stage) -> list[Phase]:
    fixed, root = fixed_addresses(), pathlib.Path.cwd()
    asan = MesonBuild('build-asan', 'build-asan')
    reset = Build('reset-coverage', ['tools/coverage', '--forget', 'build-asan']).needing(asan)
    tsan = MesonBuild('build-tsan', 'build-tsan', lambda build: ['threaded'])
    counted = {'X400D_SANITIZED': 'build-asan', 'GCOV_ERROR_FILE': '/dev/null',
               'GCOV_PREFIX': str(root / 'build-asan/counts-of-programs'),  # See tools/coverage.
               'GCOV_PREFIX_STRIP': str(len(root.parts))}
    exposed = [str(path) for folder, names in UNTRUSTED_INPUT.items() for name in names
               for path in sorted(pathlib.Path(folder).rglob(f'test_{name}.py'))]

    unit = Meson('asan-unit', 'build-asan', lambda test: 'rules' not in test.suites, fixed)
    unit.needing(reset).in_memory().described('all tests in C under ASan and UBSan')
    system = Pytest('asan-system', ['--record=no', '-m', 'not plain', WORKERS, *exposed], counted, fixed)
    system.needing(optimised, reset).in_memory().described('the daemons under ASan, with untrusted input')
    coverage = Stage('asan-coverage', ['tools/coverage', 'build-asan']).needing(unit, system).reading()
    coverage.described('the minimum line coverage of the other two ASan stages')
    threads = Meson('tsan-unit', 'build-tsan', lambda test: 'threads' in test.suites, fixed).needing(tsan)
    threads.described('the threaded tests in C under TSan')
    daemons = Pytest('tsan-system', ['-m=threads', 'tests'], {'X400D_SANITIZED': 'build-tsan'}, fixed)
    daemons.needing(optimised, tsan).described('the daemons under TSan')
    return [[[asan, reset, tsan]], [[unit, coverage], [system, threads, daemons]]]


def all_tests(last_expected_tier: str = 'ci') -> Plan:
    plan = ci(last_expected_tier)
    optimised = plan.stage('build-optimised')
    rest = ['--tier=release', '--part=short-form']

    planted = Checks('planted', ['tests/planted/run', '--read-only']).reading(*C_TESTS).in_memory()
    planted.described('the tests find faults that are planted in the source')
    slow = Pytest('system-slow', [*rest, *SYSTEM, '--numprocesses=2', '--dist=loadfile'])
    slow.in_idle_time().within(minutes=120)
    slow.described('the system tests that take too long for CI, such as the saved simulator plans')
    far = Pytest('cluster-far', [*rest, 'tests/cluster'], DISTANT_DATABASE)
    far.described('the remaining cluster tests, with the database 20 ms away')
    near = Pytest('cluster-near', ['-k', 'not passive', *CLUSTER_FAILURES])
    near.described('cluster failures with a nearby database, where the races differ')
    browser = Page('browser', web_tests()).described('all tests of the web console')
    for stage in planted, slow, far, near, browser:
        stage.needing(optimised)

    plan.phases += [[[planted]], [[slow], [far, near], [browser]]]
    plan.phases += sanitizer_phases(optimised)
    return plan


def site_lane(form: str) -> list[Stage]:
    restore = Pytest(f'site-restore-{form}', [RESTORE, '-k', form])
    restore.described('the complete site is lost, and is restored from its backup')
    faults = Pytest(f'site-faults-{form}', [FAULT_MATRIX, '-k', form]).in_memory().within(minutes=150)
    faults.described('each fault on the complete site is notified once')
    return [restore, faults]


def site_month(form: str) -> Stage:
    month = Pytest(f'site-month-{form}', [MONTH, '-k', form, '--capture=tee-sys'])
    month.described('a healthy month on the complete site sends no notification')
    return month.in_memory().within(minutes=150)


def form_in_turn() -> str:
    """Recording a release in tests/upgrade passes the turn to the next form of the complete site."""
    releases = list(pathlib.Path('tests/upgrade').glob('[0-9]*.*/'))
    return SITE_FORMS[len(releases) % len(SITE_FORMS)]


def bounds_lane() -> list[Stage]:
    system = Pytest('bounds-system', ['--part=full-form', *SYSTEM], FULL).within(minutes=420)
    system.described('system tests at full size, with bounds on times and rates; needs a quiet machine')
    cluster = Pytest('bounds-cluster', ['--part=full-form', 'tests/cluster', SITE], FULL).within(minutes=180)
    cluster.described('cluster tests at full size, with bounds on times and rates; needs a quiet machine')
    return [system, cluster]


def long_phases(optimised: Stage) -> list[Phase]:
    promised = Stage('sim-readme', ['make', 'sim', 'SIM_FROM=1']).reading().within(minutes=180)
    promised.described('"make sim", as the README promises')

    # These tests spend most of their time waiting, so the forms run side by side.
    forms = [[site_month(form)] if form == form_in_turn() else [site_month(form), *site_lane(form)]
             for form in SITE_FORMS]
    stories = Pytest('site-stories', ['--tier=release', SITE, f'--deselect={MONTH}',
                                      f'--ignore={FAULT_MATRIX}', f'--ignore={RESTORE}', '--numprocesses=3'])
    stories.within(minutes=180).described('the complete site in all three forms: failures of hosts and links')
    for stage in promised, stories, *(stage for lane in forms for stage in lane):
        stage.needing(optimised)

    analyzer = Checks('analyzer', ['sh', '-c', 'tools/setup build-clang && exec tools/lint build-clang'])
    analyzer.reading(*LINTED_TESTS).within(minutes=240)
    analyzer.described('all linters and clang\'s static analyzer, on every file')
    portable = [fresh_debian(f'portable-{proof}', '13', proof).reading('docs/*', '*.md', *C_TESTS)
                for proof in ('install', 'minimal', 'rpm', 'container', 'clang')]
    # The site's stories spend most of their time waiting, and these stages spend most of theirs compiling.
    compiling = [stage.in_idle_time() for stage in (analyzer, *portable)]

    # The proof "unprivileged" includes the tests of "test", and the stage "readme" has "demo" on Debian 13.
    users, guides = ('unprivileged', 'test-root', 'swim'), ('guide', 'gateway', 'cluster')
    debians = [
        fresh_debian('fresh-12', '12', 'demo', *users),
        fresh_debian('packages-12', '12', 'clone', 'package', *guides, 'upgrade')
        .needing(optimised).reading(*USER_DOCUMENTS, *GUIDE_TESTS, UPGRADE),
        fresh_debian('fresh-13', '13', *users),
        fresh_debian('guides-13', '13', 'clone', *guides).reading(*USER_DOCUMENTS, *GUIDE_TESTS)]
    return [[[promised]], forms, [[stories], compiling], [[stage.within(minutes=180) for stage in debians]]]


def release() -> Plan:
    """The stages of the release check, followed by those of the long check. They share their results."""
    plan = all_tests('release')
    optimised = plan.stage('build-optimised')
    plan.repeats = [plan.stage('decoders'), plan.stage('sample-browser')]  # in asan-unit and in browser
    plan.add_lane([stage.needing(optimised) for stage in site_lane(form_in_turn())], beside='browser')

    old = Build('build-last-release', ['tools/build-last-release', 'src/prog/x400d/x400d',
                                       'src/prog/x400gw/x400gw', 'src/prog/x400drop/x400drop',
                                       'src/prog/x400aftn/x400aftn', 'src/prog/x400swim/x400swim',
                                       'src/store/postgresql/x400d-postgresql.so'])
    mixed = Pytest('mixed-versions', ['-m=mixed_versions', 'tests'], {**FULL, 'X400D_OLD': LAST_RELEASE})
    mixed.needing(optimised, old).described('clusters with nodes of the last release; needs a quiet machine')
    packages = fresh_debian('packages-13', '13', 'deb', 'package', 'upgrade')
    packages.needing(optimised).reading(*USER_DOCUMENTS, UPGRADE).within(minutes=180)
    seeds = NewSeeds('sim-new-seeds', [f'{OPTIMISED}/tests/sim/x400sim', f'--jobs={min(CORES, 16)}'])
    seeds.needing(optimised).in_idle_time().within(minutes=180)
    seeds.described('2,000 seeds of each form of the simulator, new for each release')

    later = long_phases(optimised)
    plan.long = [stage for phase in later for lane in phase for stage in lane]
    plan.bounds = [stage.needing(optimised) for stage in bounds_lane()]

    # Other stages run these tests too, but keep their results when a page that they do not follow changes.
    links = Pytest('links', ['tests/system/tooling/test_docs.py']).reading('*')
    links.described('the documents refer only to files and headings that exist')
    long_tests = Listing('long-tests', plan.long).described('lists the tests that the long stages must run')
    full_forms = Listing('full-forms', plan.bounds)
    full_forms.described('lists the tests that the bounds stages must run')
    # Even a listing needs the build, because some tests take their cases from a program.
    plan.add_lane([stage.needing(optimised) for stage in (links, long_tests, full_forms)], beside='lint')

    plan.phases += [[[old, mixed]], [[packages], [seeds]], *later, [plan.bounds]]
    return plan


def long_check() -> Plan:
    return dataclasses.replace(release(), is_long_check=True)


PLANS: dict[str, Callable[[], Plan]] = {
    'quick': quick, 'package': package, 'unprivileged': unprivileged, 'ci': ci, 'all': all_tests,
    'release': release, 'long': long_check}
