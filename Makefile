# SPDX-License-Identifier: Apache-2.0
# A thin front: each target installs the Debian packages it needs if they are missing (as root or
# with sudo), configures a build directory and calls the tool that does the work.

PREFIX ?= /usr/local
FUZZ_SECONDS ?= 20
# A demo builds only the programs that it needs.
program = src/prog/$(1)/$(1)
CLUSTER_PROGRAMS = $(foreach name,x400d x400ctl x400load,$(call program,$(name)))
FUZZ_TARGETS ?=
SIM_FROM ?= 1
SIMULATOR = X400_STRICT_BER=1 X400_STRICT_READS=1 build-optimised/tests/sim/x400sim
# Files for "make lint"; none: all.
FILES ?=
# Stages for "make release-check" and "make long-check". STAGE=list lists them, and STAGE=status shows their results.
STAGE ?=
# AGAIN=yes makes these two targets repeat stages that have passed.
AGAIN ?=
# CHECK=yes makes "make deb" run the tests of debian/rules.
CHECK ?=
TEST_PACKAGES = build test-all page npm browser mail lint fresh clamscan
# The release of Debian for "make fresh": 12, 13 or testing.
DEBIAN ?= 13

.PHONY: help build page dist demo demo-access demo-aftn demo-swim demo-cluster demo-mail demo-web test test-all test-cluster release-check long-check simulator asan lint fuzz coverage bench sim sim-long install uninstall deb fresh deps clean

help:
	@echo "make demo           send a message between two MTAs, and diagnose a rejection"
	@echo "make demo-web       run three MTAs with traffic and web consoles, until Ctrl-C"
	@echo "make demo-access    send an EDIFACT order from a P7 client to a drop folder"
	@echo "make demo-aftn      exchange messages between a teleprinter and a P3 client"
	@echo "make demo-swim      exchange messages between the AMHS and a private RabbitMQ"
	@echo "make demo-mail      exchange mail between a private Postfix and X.400 (as root)"
	@echo "make demo-cluster   run three nodes on a private PostgreSQL; kill one under load"
	@echo "make test           build and run the quick tests (any user, about five minutes)"
	@echo "make test-all       run the short version of every test"
	@echo "                    (as root; installs many packages)"
	@echo "make release-check  run the stages that this release needs (hours, as root);"
	@echo "                    STAGE=NAME runs one stage, and AGAIN=yes repeats it;"
	@echo "                    STAGE=list lists the stages, and STAGE=status their results"
	@echo "make long-check     run all long stages (many hours); same options"
	@echo "make test-cluster   run the full cluster tests and report their measurements"
	@echo "                    (as root, on an idle host)"
	@echo "make build          build into build/"
	@echo "make page           build the web console front end, using packages from npm"
	@echo "make asan           run the ASan and UBSan part of test-all"
	@echo "make lint           run the static checks on FILES (default: all source files)"
	@echo "make fuzz           run FUZZ_TARGETS (default: all) for FUZZ_SECONDS=$(FUZZ_SECONDS)"
	@echo "make coverage       measure the line coverage of src/ in the unit, scenario,"
	@echo "                    interop and fuzz-replay tests"
	@echo "make bench          chart throughput and CPU per message, compared with Postfix"
	@echo "make sim            simulate 4,000 MTA networks, starting at seed SIM_FROM=$(SIM_FROM)"
	@echo "make sim-long       run simulations until one fails or you interrupt them"
	@echo "make install        install the programs, man pages, systemd units and OCF agent"
	@echo "                    (PREFIX=$(PREFIX) DESTDIR=)"
	@echo "make uninstall      remove the installed files; keep the configuration and store"
	@echo "make deb            build Debian packages in build-deb/ (CHECK=yes: with tests)"
	@echo "make dist           create a source archive in build/ that builds without npm"
	@echo "make fresh          test the packages, installation and demos on a clean Debian"
	@echo "                    system (DEBIAN=$(DEBIAN))"
	@echo "make deps           only install the packages that these targets require"
	@echo "make clean          remove the build directories"

# Installs the packages of these sets, and builds these targets or all.
define build_quietly
@tools/deps build $(1)
@tools/setup build
@tools/progress Building ninja -C build $(2)
endef

build:
	$(call build_quietly)

page:
	@tools/deps page
	@tools/build-page build/web/page

demo:
	$(call build_quietly,,$(call program,x400d) $(call program,x400ctl))
	@examples/demo/run build

demo-access:
	$(call build_quietly,,$(foreach name,x400d x400ctl x400drop x400ua,$(call program,$(name))))
	@examples/demo/access build

demo-aftn:
	$(call build_quietly,,$(foreach name,x400d x400ctl x400aftn x400ua,$(call program,$(name))))
	@examples/demo/aftn build

demo-swim:
	$(call build_quietly,swim,$(foreach name,x400d x400ctl x400swim,$(call program,$(name))))
	@examples/demo/swim build

demo-cluster:
	$(call build_quietly,cluster,$(CLUSTER_PROGRAMS))
	@examples/demo/cluster build

demo-mail:
	$(call build_quietly,mail,$(foreach name,x400d x400ctl x400gw,$(call program,$(name))))
	@examples/demo/mail build

demo-web: page
	$(call build_quietly,,$(foreach name,x400d x400ctl x400-admin,$(call program,$(name))))
	@examples/demo/web build

test:
	@tools/deps build
	@tools/run-tests quick

test-all:
	@tools/deps $(TEST_PACKAGES)
	@tools/run-tests all

# Install podman first: the test site's hosts see this machine's files, and would find its new units when they reboot.
release-check long-check:
ifeq ($(filter list status,$(STAGE)),)
	@tools/deps $(TEST_PACKAGES) container
endif
	@tools/run-tests $(if $(filter yes,$(AGAIN)),--again) $(@:-check=) $(STAGE)

test-cluster:
	@tools/deps build test-all mail
	@tools/run-tests --no-save release bounds-cluster

asan:
	@tools/deps build test-all
	@tools/run-tests all asan

lint:
	tools/deps build lint npm
	tools/setup build-clang
	tools/lint build-clang $(FILES)

fuzz:
	tools/deps build fuzz
	tools/setup build-fuzz
	ninja -C build-fuzz
	tools/fuzz build-fuzz $(FUZZ_SECONDS) $(FUZZ_TARGETS)

coverage:
	tools/deps build
	tools/setup build-coverage
	ninja -C build-coverage
	tools/coverage --run build-coverage

bench:
	tools/deps build bench || tools/deps build
	tools/setup build-release
	ninja -C build-release
	tests/bench/run relay build-release --json build-release/bench.json --svg build-release/bench.svg

simulator:
	@tools/deps build
	@tools/setup build-optimised
	@tools/progress Building ninja -C build-optimised tests/sim/x400sim

sim: simulator
	$(SIMULATOR) --runs 2000 --jobs 2 --from $(SIM_FROM)
	$(SIMULATOR) --cluster --runs 2000 --jobs 2 --from $(SIM_FROM)

sim-long: simulator
	$(SIMULATOR) --runs 0 --jobs 2 --from $(SIM_FROM)

install:
	tools/deps build
	-tools/deps page
	tools/setup build-release -Dtests=disabled --prefix=$(PREFIX) --sysconfdir=/etc
	meson install -C build-release
	@grep -h 'LEFT OUT' build-release/meson-logs/meson-log.txt || true

uninstall:
	tools/uninstall build-release

deb:
	tools/deps build deb page
	tools/build-deb $(if $(filter yes,$(CHECK)),--check) build-deb

dist:
	tools/deps build page
	tools/setup build
	meson dist -C build --no-tests

fresh:
	tools/deps build test-all mail fresh page npm
	tools/prove-fresh $(DEBIAN)

deps:
	tools/deps build test-all fresh lint fuzz page npm browser mail clamscan

# build-results is kept, because the release check takes hours to repeat.
clean:
	rm -rf build build-asan build-clang build-coverage build-deb build-fresh build-fuzz build-last-release \
		build-clamscan build-optimised build-package build-release build-tsan
