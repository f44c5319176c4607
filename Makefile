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
# Stages for "make release-check"; none: all. STAGE=list lists them.
STAGE ?=
TEST_PACKAGES = build test-all page npm browser mail lint fresh
# The release of Debian for "make fresh": 12, 13 or testing.
DEBIAN ?= 13

.PHONY: help build page dist demo demo-access demo-aftn demo-cluster demo-mail demo-web test test-all test-cluster release-check simulator asan lint fuzz coverage bench sim sim-long install uninstall deb fresh deps clean

help:
	@echo "make demo     build, then two MTAs exchange a message, and one explains a refused call"
	@echo "make demo-web three MTAs with traffic and their web consoles, until Ctrl-C"
	@echo "make demo-access  a P7 terminal and a drop folder exchange an EDIFACT order"
	@echo "make demo-aftn  a teleprinter and a P3 terminal exchange a flight plan and a distress message"
	@echo "make demo-mail  Internet mail to X.400 and back, through a private Postfix; as root"
	@echo "make demo-cluster  three nodes over a private PostgreSQL; one is killed under load"
	@echo "make test     build, and run the quick tests; any user, about five minutes"
	@echo "make test-all all tests in their short forms; as root, installs many packages"
	@echo "make release-check  every check, which takes hours; STAGE=NAME runs one stage, STAGE=list lists them"
	@echo "make test-cluster  the full forms of tests/cluster, with figures; as root on a quiet machine"
	@echo "make build    build into build/"
	@echo "make page     the web page of x400-admin, with packages from npm"
	@echo "make asan     the part of test-all that runs under ASan and UBSan"
	@echo "make lint     what reads the source: FILES, or all of it"
	@echo "make fuzz     every fuzz target, or FUZZ_TARGETS, for FUZZ_SECONDS=$(FUZZ_SECONDS)"
	@echo "make coverage which lines of src/ the unit, scenario, interop and fuzz-replay tests run"
	@echo "make bench    messages per second and CPU of each beside Postfix; a chart"
	@echo "make sim      2,000 simulated networks of MTAs, from seed SIM_FROM=$(SIM_FROM) on"
	@echo "make sim-long the same until one fails or it is stopped"
	@echo "make install  programs, man pages, systemd unit, OCF agent; PREFIX=$(PREFIX) DESTDIR="
	@echo "make uninstall  removes these; configuration and store stay"
	@echo "make deb      Debian packages, into build-deb/"
	@echo "make dist     a source archive that builds without npm, into build/"
	@echo "make fresh    proves in a fresh Debian, DEBIAN=$(DEBIAN), that packages, installation and demos work"
	@echo "make deps     only install the packages for all of these"
	@echo "make clean    remove the build directories"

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

release-check:
ifneq ($(STAGE),list)
	@tools/deps $(TEST_PACKAGES)
endif
	@WERROR=yes tools/run-tests release $(STAGE)

test-cluster:
	@tools/deps build test-all mail
	@tools/run-tests release bounds-cluster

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
	tools/build-deb build-deb

dist:
	tools/deps build page
	tools/setup build
	meson dist -C build --no-tests

fresh:
	tools/deps build fresh
	tools/prove-fresh $(DEBIAN)

deps:
	tools/deps build test-all fresh lint fuzz page npm browser mail

clean:
	rm -rf build build-asan build-clang build-coverage build-deb build-fresh build-fuzz build-last-release \
		build-optimised build-release build-tsan
