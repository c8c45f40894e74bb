# Conclave: `make help` lists what can be made.

SHELL := /bin/bash
BUILD ?= build
TYPE ?= Release
# `make check` fails on a warning of any compiler. With the compiler that CI uses, every build does (CMakeLists.txt).
STRICT := -DCMAKE_COMPILE_WARNING_AS_ERROR=ON
JOBS ?= $(shell nproc)
# Mutants need a second build of the protocols, so only the targets that run them turn this on.
MUTANTS := OFF
COMMA := ,
S ?= docs/examples/four_families.yaml
# Bash counts up a SECONDS of its own, so only one given to make itself is meant.
FUZZ_SECONDS := $(if $(filter command line,$(origin SECONDS)),$(SECONDS),60)

# Every Debian package that building, testing and running needs. libpython3-dev only brings the shared library of the default
# Python, which scenarios with `python:` load.
PACKAGES := g++ ccache cmake ninja-build pkg-config libsimgrid-dev libboost-dev libyaml-cpp-dev libeigen3-dev doctest-dev libfmt-dev \
            libsqlitecpp-dev libsodium-dev libxxhash-dev libzstd-dev libprotozero-dev liblemon-dev libcli11-dev nlohmann-json3-dev python3 perl \
            libpython3-dev zlib1g-dev duktape-dev libutf8proc-dev libpugixml-dev libseccomp-dev python3-jsonschema python3-yaml python3-greenlet

# What only analysis/ needs on top.
ANALYSIS := python3-pandas python3-matplotlib zstd

# What `make test` needs on top. mold links the test programs.
BASE_TESTS := mold git jq zstd python3-pandas python3-pytest

# The tests that `make test` leaves out, because they need further packages. Each suite is a label of ctest.
SUITES := python browser external

# The version in the names of Debian's Python packages, such as 3.11. It is evaluated only after `packages` has installed Python.
PYTHON_VERSION = $(shell /usr/bin/python3 -c 'import sysconfig; print(sysconfig.get_python_version())')

# What the tests of the Python package need on top.
PYTHON_TESTS = python3-pip python3-venv python3-wheel git python3-scipy python3-networkx python3-anyio libpython$(PYTHON_VERSION)-testsuite \
               python3-aiohttp python3-httpx python3-requests python3-pytest python3-pytest-cov jq python3-fastapi python3-uvicorn \
               python3-uvloop python3-flask python3-tornado python3-zmq python3-lxml python3-pysyncobj

# What only `make wheel` needs on top.
WHEEL_TOOLS := python3-pip python3-wheel python3-setuptools patchelf dpkg-dev

# What builds the manual as a site.
SITE_TOOLS := mkdocs mkdocs-material python3-pymdownx python3-pygments

# The browser in which the suite `browser` opens reports, and what reads their prints.
BROWSER := chromium poppler-utils

# What compiles a sweep's figure and tables, and reads the PDF. Only the slow tests install it.
PAPER := texlive-latex-base texlive-latex-recommended librsvg2-bin poppler-utils

# The cluster to which the suite `external` submits sweeps, and the compiler for its node in Go. If these cannot be installed,
# ctest lists their tests as skipped, which fails CI.
CLUSTER := slurmctld slurmd slurm-client munge
GO := golang-go

# What only `make lint`, `make matrix` and `make fuzz` need on top.
TOOLS := clang clang-format clang-tidy libclang-dev llvm-dev libclang-rt-dev flake8 mypy

.DEFAULT_GOAL := help
.PHONY: help pipeline quick pip fetched variants sanitize-engine envelope tables page page-tools node packages tools build run install package wheel interpreters frameworks outside outside-tools container test test-suites test-mutants test-slow test-all test-times test-packages base-packages python-packages browser-packages external-packages slow-packages ci-packages races bench peer scaling swarm explore bugs chaos published elections lint check large-units matrix sanitize fuzz golden site pictures docs format clean closed-forms big figures

# Installs what is missing of the packages in $(1). This and the build take a lock, so that several targets can run at once.
# apt-get gets no input and keeps changed configuration files, so that it cannot wait for the answer to a hidden question.
# If the installation fails, make stops, unless $(2) gives a reason to continue.
define install
	@if ! command -v apt-get >/dev/null; then \
	  echo "apt-get was not found, so nothing is installed. This step needs the equivalents of these Debian packages:" $(1); exit 0; fi; \
	missing=""; for p in $(1); do dpkg-query -W -f='$${Status}' $$p 2>/dev/null | grep -q 'ok installed' || missing="$$missing $$p"; done; \
	if [ -n "$$missing" ]; then \
	  apt="env DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l apt-get"; if [ "$$(id -u)" -ne 0 ]; then apt="sudo $$apt"; fi; \
	  echo "installing:$$missing"; \
	  { flock 9 && $$apt update -qq && \
	    $$apt install -y -qq --no-install-recommends -o Dpkg::Options::=--force-confold $$missing >/dev/null; } 9<Makefile </dev/null \
	    $(if $(2),|| echo "could not install:$$missing. $(2)" >&2); \
	fi
endef

# Prints the heading $(1), and the targets $(2) with the comments of their rules.
define describe
	@printf '%b\n' "$(1)"; for target in $(2); do sed -nE "s/^($$target):.*## (.*)/  make \1\t\2/p" Makefile; done | expand -t 24
endef

help: ## this list
	$(call describe,Using Conclave,run test install wheel clean help)
	$(call describe,\nBuilding and packaging,build packages tools package page)
	$(call describe,\nChecking a change,check lint format test-suites test-mutants test-slow test-all golden test-times)
	$(call describe,\nLooking for bugs,explore swarm chaos envelope fuzz sanitize sanitize-engine races)
	$(call describe,\nTesting other systems and installations,matrix container outside pip fetched variants interpreters frameworks)
	$(call describe,\nMeasuring speed and accuracy,bench peer scaling big bugs closed-forms published elections)
	$(call describe,\nUpdating the manual,docs tables pictures figures site)

packages: ## install what is missing from Debian's packages
	$(call install,$(PACKAGES),Some packages are optional. CMake will name any that the build needs.)

tools: packages ## install what check, matrix and fuzz need as well
	$(call install,$(TOOLS))

build: packages ## configure and build (TYPE=Release, BUILD=build)
	@mkdir -p $(BUILD); flock $(BUILD) cmake -S . -B $(BUILD) -G Ninja -DCMAKE_BUILD_TYPE=$(TYPE) -DCONCLAVE_BUILD_MUTANTS=$(MUTANTS) $(CMAKE_FLAGS) >$(BUILD)/configure.log 2>&1 || { cat $(BUILD)/configure.log; exit 1; }
	@[ -e $(BUILD)/conclave ] || echo "The first build of the program takes 6 to 20 minutes on two cores. This build uses up to $(JOBS)."
	@flock $(BUILD) cmake --build $(BUILD) -j $(JOBS) $(TARGET)

run: TARGET := --target conclave
run: build ## run a thousand agents in all four families, or another scenario (S=FILE)
	@$(BUILD)/conclave run $(S)
ifeq ($(origin S),file)
	@printf '\nNext, write a scenario of your own, and run it:\n  %s\n  %s\n' \
	  "$(BUILD)/conclave new scenario consensus" "$(BUILD)/conclave run consensus.yaml"
endif

PREFIX ?= /usr/local
WHERE = $(abspath $(patsubst ~/%,$(HOME)/%,$(PREFIX)))
install: TARGET := --target conclave_installable
install: build ## install below PREFIX=/usr/local: program, scenarios, platforms, library (docs/installing.md)
	@cmake --install $(BUILD) --prefix $(WHERE) >$(BUILD)/install.log || { cat $(BUILD)/install.log; exit 1; }
	@echo "$(WHERE)/bin/conclave"

package: TARGET := --target conclave_installable
package: build ## the Debian packages conclave and conclave-dev, in build/
	$(call install,dpkg-dev file)
	@cd $(BUILD) && cpack >package.log || { cat package.log; exit 1; }
	@ls $(BUILD)/*.deb

# `source` builds SimGrid without ns-3, once. `system` bundles the installed one.
SIMGRID ?= source
wheel: TARGET := --target conclave_installable
wheel: build ## a Python wheel with the program and its libraries, in build/ (SIMGRID=system: do not build SimGrid)
	$(if $(filter source system,$(SIMGRID)),,$(error SIMGRID is `$(SIMGRID)`: expected `source` or `system`))
	$(call install,$(WHEEL_TOOLS))
	$(if $(filter source,$(SIMGRID)),@src/packaging/wheel/simgrid.sh $(BUILD)/simgrid $(JOBS))
	@/usr/bin/python3 -B src/packaging/wheel/build_wheel.py $(BUILD) $(if $(filter source,$(SIMGRID)),--simgrid $(BUILD)/simgrid)

PYTHONS ?= 3.10 3.14
interpreters: TARGET := --target conclave
interpreters: build ## the Python tutorial, SciPy, NetworkX and openai on other interpreters (PYTHONS="3.10 3.14"); needs micromamba
	@tests/installed/interpreters_test.sh $(BUILD)/conclave $(BUILD)/interpreters $(PYTHONS)

FRAMEWORKS = tests/cli/frameworks/run.sh $(BUILD)/conclave $(BUILD)/frameworks
frameworks: TARGET := --target conclave
frameworks: build ## programs for openai, anthropic, LangGraph, the Agents SDK and LiteLLM against the gateway; needs micromamba
	@$(FRAMEWORKS)

outside: package wheel ## install the packages and the wheel on an empty Debian and use them there (root only)
	$(call install,debootstrap)
	@tests/installed/package_test.sh $(BUILD) $(DEBIAN)

pip: wheel ## let pip build the program from this commit, and run the wheel with an older libstdc++; needs micromamba
	$(call install,git python3-venv)
	@tests/installed/pip_test.sh git+file://localhost$(CURDIR) $(BUILD)/conclave-*.whl

fetched: TARGET := --target conclave
fetched: build ## build a project that fetches Conclave with git, with ASan and UBSan, and run the shipped scenarios in it
	$(call install,git)
	@tests/installed/fetched_test.sh $(BUILD)/conclave .

variants: TARGET := --target conclave_installable
variants: build ## build every copy that `conclave new variant` makes, and compare it with its original (PATHS="gossip auction/bidder.cpp": these only)
	@cmake --install $(BUILD) --prefix $(BUILD)/variants_prefix >/dev/null
	@JOBS=$(JOBS) /usr/bin/python3 -B tests/installed/every_variant.py $(BUILD)/variants_prefix $(BUILD)/variants $(if $(PATHS),--paths $(PATHS))

container: ## build on Debian 13 by the recipe for containers, and run the scenarios there (root only): 15 minutes
	$(call install,debootstrap git)
	@mkdir -p $(BUILD)/debian_13
	@/usr/bin/python3 tests/installed/container_test.py . $(BUILD)/debian_13

CTEST = cd $(BUILD) && ctest --output-on-failure -j $(JOBS) --no-tests=error --output-junit Testing/$@.xml
# The labels in $(1), as a regular expression.
any_label = '^($(subst $() ,|,$(strip $(1))))$$'
# Succeeds if ctest finds a test with the options $(1).
has_test = (cd $(BUILD) && ctest -N $(1) | grep 'Test *\#' >/dev/null)

base-packages: packages
	$(call install,$(BASE_TESTS))
	@# The tests write no bytecode, and would otherwise compile the package in each of their runs.
	-@/usr/bin/python3 -m compileall -q src/python/conclave

python-packages: base-packages
	$(call install,$(ANALYSIS) $(PYTHON_TESTS))

browser-packages: base-packages
	$(call install,$(BROWSER))
	-@[ -d src/tools/report/web/node_modules ] || $(MAKE) --no-print-directory page-tools

external-packages: base-packages
	$(call install,$(SITE_TOOLS) valgrind)
	-$(call install,$(CLUSTER))
	-$(call install,$(GO))

test-packages: $(addsuffix -packages,$(SUITES))

slow-packages: test-packages
	$(call install,$(PAPER))

# What the steps of .ci/run install.
ci-packages: test-packages tools
	$(call install,$(WHEEL_TOOLS) file debootstrap)

test: base-packages build ## build, and test every feature once (R=regex selects any tests, and installs what they need)
ifeq ($(R),)
	@echo "This leaves out the suites ($(SUITES)), the mutants and the slow tests. \`make test-all\` runs them too."
	@$(CTEST) -LE $(call any_label,slow $(SUITES))
else
	@$(call has_test,-R '$(value R)') || $(MAKE) --no-print-directory build MUTANTS=ON
	@for suite in $(SUITES) slow; do ! $(call has_test,-R '$(value R)' -L "^($$suite|slow)$$") || \
	  $(MAKE) --no-print-directory $$suite-packages || exit 1; done
	@$(CTEST) -R '$(value R)'
endif

quick: test

test-suites: test-packages build ## only the tests that need further packages (SUITES="python browser external")
	@$(CTEST) -L $(call any_label,$(SUITES))

test-mutants test-slow test-all: MUTANTS := ON
test-mutants: TARGET := --target conclave_mutant_programs
test-mutants: base-packages build ## only the deliberate bugs that checks must detect
	@$(CTEST) -L mutants

test-slow: slow-packages build ## only the mutants, the slow tests, and the generators and searches at their full size (EXCEPT=regex, SHARD=1/3)
	@$(CTEST) -L slow $(if $(value EXCEPT),-E '$(value EXCEPT)') $(if $(SHARD),-I $(subst /,$(COMMA)$(COMMA),$(SHARD)))

test-all: slow-packages build ## all tests and `make frameworks`; prints the slowest build steps and tests
	@status=0; ($(CTEST)) || status=$$?; $(FRAMEWORKS) || status=$$?; /usr/bin/python3 tests/project/times/slowest.py $(BUILD); exit $$status

test-times: ## record the times of the last test runs in tests/project/times/seconds.txt, by which tests are ordered
	@/usr/bin/python3 tests/project/times/slowest.py $(BUILD) --record

bench: TARGET := --target conclave_bench conclave_unison_consensus
bench: build ## measure speed and memory (ROWS=realistic/ selects rows by title); writes build/bench.json
	$(call install,python3-simpy3 valgrind)
	@$(BUILD)/tests/conclave_bench --json $(BUILD)/bench.json $(ROWS)
ifeq ($(ROWS),)
	@/usr/bin/python3 tests/performance/bench/python/compare.py $(BUILD)/conclave $(BUILD)/tests/installed/conclave_unison_consensus
endif

scaling: TARGET := --target conclave
scaling: build ## list the components whose time or memory grows faster than their events (CASES=delivery/ selects cases)
	@/usr/bin/python3 -B tests/performance/scaling/scaling.py $(BUILD)/conclave $(CASES)

peer: ## the rows of the benchmark that compare with ns-3, which this installs (libns3-dev)
	$(call install,libns3-dev python3-simpy3)
	@$(MAKE) --no-print-directory build TARGET="--target conclave_bench"
	@$(BUILD)/tests/conclave_bench "broadcast rounds" peers/

SCENARIOS ?= 10000
SUSTAINED ?= 350
DEGRADED ?= 120
envelope: TARGET := --target conclave
envelope: build ## generated scenarios at default options (SCENARIOS=10000), laws under sustained load (SUSTAINED=350) and lasting faults (DEGRADED=120)
	@/usr/bin/python3 tests/campaigns/envelope/envelope.py $(BUILD)/conclave --count $(SCENARIOS) --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/sustained.py $(BUILD)/conclave --count $(SUSTAINED) --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/degraded.py $(BUILD)/conclave --count $(DEGRADED) --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/outages.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/recovery.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/offered.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/capacity.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/defaults.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/beyond.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/replacement.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/zones.py $(BUILD)/conclave --jobs $(JOBS)
	@for system in raft auction hierarchy; do \
	  /usr/bin/python3 tests/campaigns/envelope/zones.py $(BUILD)/conclave --family $$system --size 1000 --outage 30 --count 6 --jobs $(JOBS) || exit 1; done
	@/usr/bin/python3 tests/campaigns/envelope/links.py $(BUILD)/conclave
	@/usr/bin/python3 tests/campaigns/envelope/late_protocols.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/predictions.py $(BUILD)/conclave
	@/usr/bin/python3 tests/campaigns/envelope/uneven.py $(BUILD)/conclave
	@/usr/bin/python3 tests/campaigns/envelope/past.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/stops.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/ends.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/verdicts.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/estimates.py $(BUILD)/conclave --jobs $(JOBS)
	@/usr/bin/python3 tests/campaigns/envelope/growth.py $(BUILD)/conclave --count 180

MESSAGES ?= 1000000
closed-forms: TARGET := --target conclave
closed-forms: build ## delivery against closed forms (MESSAGES=1000000 of each); writes build/closed_forms.json
	@/usr/bin/python3 analysis/closed_forms.py --program $(BUILD)/conclave --messages $(MESSAGES) --out $(BUILD)/closed_forms.json

big: TARGET := --target conclave
big: build ## one decision among a hundred thousand replicas, and ten million messages on bad links (10 minutes, 6 GB)
	@for scenario in tests/performance/big/*.yaml; do $(BUILD)/conclave run $$scenario --no-trace || exit 1; done

SEEDS ?= 10000
FIRST ?= 1
swarm: TARGET := --target conclave
swarm: build ## random faults for many seeds of the shipped scenarios (SEEDS=10000 FIRST=1): no crash, no violation
	@$(BUILD)/conclave swarm --first $(FIRST) --seeds $(SEEDS) --jobs $(JOBS) $(sort $(shell grep -lE '^swarm:' -r scenarios --include='*.yaml'))

SEARCHES ?= *
explore: TARGET := --target conclave
explore: build ## search each shipped component for bugs, for about a CPU minute (SEARCHES='raft*' SCHEDULES=1000000): no violation
	@for file in docs/templates/searches/$(SEARCHES).yaml; do echo "== $$file"; \
	$(BUILD)/conclave explore $$file --strict $(if $(SCHEDULES),--schedules $(SCHEDULES)) --jobs $(JOBS) --out $(BUILD)/found_$${file##*/} || exit 1; done

bugs: MUTANTS := ON
bugs: build ## the benchmark of `explore`: known bugs beside `swarm`; rewrites docs/validation/bug-tables.md (hours; ARGS=--help)
	@/usr/bin/python3 analysis/search_times.py --build $(BUILD) --write docs/validation/bug-tables.md $(ARGS)
	@/usr/bin/python3 -B tests/project/docs/pages.py $(BUILD)/conclave --update docs/validation.md

RUNS ?= 20000
chaos: TARGET := --target conclave_unit
chaos: build ## random adversaries against each consensus protocol and the delivery layers (RUNS=20000 of each): no violation
	@per=$$(( ($(RUNS) + $(JOBS) - 1) / $(JOBS) )); \
	campaigns=$$($(BUILD)/tests/conclave_unit --list-test-cases --test-case='chaos: *' | grep '^chaos: ' | tr ' ,' '??') && [ -n "$$campaigns" ] && \
	set -f && for campaign in $$campaigns; do for job in $$(seq 0 $$(( $(JOBS) - 1 ))); do echo $$(( 1 + job * per )) "$$campaign"; done; done | \
	xargs -n 2 -P $(JOBS) sh -c 'CHAOS_FIRST=$$0 CHAOS_SEEDS='$$per' nice $(BUILD)/tests/conclave_unit --test-case="$$1" || exit 255'

published: TARGET := --target conclave
published: build ## the published figures of HotStuff and PBFT beside ours (docs/validation/consensus-measurements.md)
	@/usr/bin/python3 analysis/published.py --program $(BUILD)/conclave

elections: TARGET := --target conclave
elections: build ## Raft's split votes and election times beside those of Ongaro's thesis (docs/validation/consensus.md)
	@/usr/bin/python3 analysis/raft_elections.py --program $(BUILD)/conclave

check: CMAKE_FLAGS += $(STRICT)
check: large-units lint test-all ## lint and run all tests

# Names can clash between folders that an edit has separated (src/packaging/cmake/unity.cmake).
large-units:
	@rm -f $(BUILD)/unedited_sources

# Files that are new since the first release; moved and copied ones are not.
RELEASED := fdddf99
NEWEST_RELEASE := 99daace3
NEW := /usr/bin/python3 tests/project/lint/new_files.py $(if $(CHANGED),--changed-since $(NEWEST_RELEASE)) $(RELEASED)
lint: tools ## clang-format, clang-tidy, flake8 and mypy on files that are new since the first release (CHANGED=1: and changed since the newest)
	@git cat-file -e '$(RELEASED)^{commit}' || { echo "lint: this clone does not go back to $(RELEASED), so new files cannot be identified: git fetch --unshallow"; exit 1; }
	@$(NEW) '*.cpp' '*.hpp' | xargs -r clang-format --dry-run --Werror
	@cmake -S . -B build-tidy -G Ninja -DCMAKE_CXX_COMPILER=clang++ -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON -DCONCLAVE_TOGETHER=OFF -DBUILD_TESTING=ON >/dev/null
	@/usr/bin/python3 tests/project/lint/tidy.py build-tidy $(JOBS) $$($(NEW) 'src/*.cpp' 'src/*.hpp' 'tests/*.cpp' 'tests/*.hpp')
	@$(NEW) '*.py' | xargs -r flake8 --max-line-length 132
	@$(NEW) 'analysis/*.py' | xargs -r mypy --strict --ignore-missing-imports
	@mypy --strict src/packaging/wheel
	@mypy --strict --ignore-missing-imports src/python/conclave $$($(NEW) 'scenarios/*.py')
	@for file in $$($(NEW) 'docs/templates/*.py'); do mypy --strict --ignore-missing-imports $$file || exit 1; done

matrix: tools ## the scenarios under gcc and clang, Debug and Release, and on Debian 13 (root only): equal fingerprints
	@for compiler in g++ clang++; do for type in Debug Release; do \
	  echo "== $$compiler $$type"; \
	  $(MAKE) --no-print-directory build BUILD=build-$$compiler-$$type TYPE=$$type CMAKE_FLAGS="-DCMAKE_CXX_COMPILER=$$compiler -DBUILD_TESTING=OFF" || exit 1; \
	  build-$$compiler-$$type/conclave test || exit 1; \
	done; done
	@$(MAKE) --no-print-directory container

sanitize: races ## the tests under the address and undefined-behaviour sanitizers, and `make races`
	@$(MAKE) --no-print-directory test-all BUILD=build-sanitize TYPE=RelWithDebInfo CMAKE_FLAGS=-DCONCLAVE_SANITIZE=ON

sanitize-engine: TARGET := --target conclave_sanitized
sanitize-engine: build ## the shipped scenarios, with only the engine's folders under the address and undefined-behaviour sanitizers
	@tests/campaigns/sanitized/run.sh $(BUILD)/tests/campaigns/sanitized/conclave_sanitized

races: ## the windowed executor on several threads, under ThreadSanitizer
	@$(MAKE) --no-print-directory build BUILD=build-races TYPE=None TARGET="--target conclave" \
	  CMAKE_FLAGS="-DCONCLAVE_SANITIZE_THREADS=ON -DCMAKE_CXX_FLAGS=-g1 -DBUILD_TESTING=OFF"
	@/usr/bin/python3 -B tests/campaigns/races/races.py build-races/conclave

fuzz: tools ## fuzz the message decoders, the scenario loader and the table and workflow readers (SECONDS=60 for each)
	@$(MAKE) --no-print-directory build BUILD=build-fuzz TYPE=RelWithDebInfo TARGET="--target conclave_fuzz_messages conclave_fuzz_scenarios conclave_fuzz_imports conclave_fuzz_seeds" \
	  CMAKE_FLAGS="-DCMAKE_CXX_COMPILER=clang++ -DCONCLAVE_FUZZ=ON -DBUILD_TESTING=OFF"
	@mkdir -p build-fuzz/messages build-fuzz/scenarios build-fuzz/imports
	@build-fuzz/tests/campaigns/fuzz/conclave_fuzz_seeds build-fuzz/seeds
	@cd build-fuzz && nice tests/campaigns/fuzz/conclave_fuzz_messages -max_total_time=$(FUZZ_SECONDS) -max_len=4096 -print_final_stats=1 \
	  messages seeds $(addprefix ../,$(wildcard tests/campaigns/fuzz/messages))
	@cd build-fuzz && nice tests/campaigns/fuzz/conclave_fuzz_scenarios -max_total_time=$(FUZZ_SECONDS) -max_len=8192 -print_final_stats=1 \
	  scenarios $(addprefix ../,scenarios tests/cli/bad_input $(wildcard tests/campaigns/fuzz/scenarios))
	@cd build-fuzz && nice tests/campaigns/fuzz/conclave_fuzz_imports -max_total_time=$(FUZZ_SECONDS) -max_len=4096 -print_final_stats=1 \
	  -dict=../tests/campaigns/fuzz/imports.dict imports ../tests/campaigns/fuzz/imports

golden: TARGET := --target conclave conclave_unit
golden: build ## rewrite expected notebooks, fingerprints and totals, then show the diff
	@REWRITE=1 $(BUILD)/tests/conclave_unit -tc='*notebook*' || echo "some notebooks cannot be read: see above"
	@$(BUILD)/conclave test --update
	@/usr/bin/python3 -B tests/campaigns/envelope/envelope.py $(BUILD)/conclave --count 1158 --jobs $(JOBS) --record tests/campaigns/envelope/totals.json
	@git status --short tests/unit/notebooks tests/campaigns/envelope scenarios

pictures: TARGET := --target conclave
pictures: build ## draw the pictures of the documentation again
	$(call install,$(ANALYSIS) $(BROWSER) python3-pytest)
	@/usr/bin/python3 -B tests/project/docs/pages.py $(BUILD)/conclave --update --pictures $$(grep -l '^<!-- picture' README.md docs/*.md)

site: ## build the manual as a searchable site in build/site; a broken link fails it
	$(call install,$(SITE_TOOLS))
	@/usr/bin/python3 -B tests/project/docs/build_site.py $(BUILD)/site
	@echo "to read it: python3 -m http.server --bind 127.0.0.1 --directory $(BUILD)/site"

page: page-tools ## rebuild the report page that is compiled into the binary (CHECK=--check: only compare); needs Node and npm
	@cd src/tools/report/web && node build.mjs $(CHECK)

page-tools:
	@if ! command -v npm >/dev/null; then $(MAKE) --no-print-directory node; fi
	@cd src/tools/report/web && npm ci --no-audit --no-fund --silent

node:
	$(call install,nodejs npm)

# A figure is drawn from the sweep file of its name. F selects figures by the start of their names.
FIGURE_SWEEPS = $(wildcard analysis/studies/*.yaml) $(shell grep -l '^figures:' analysis/sweeps/*.yaml)
figures: TARGET := --target conclave
figures: build ## run the sweeps of analysis/ and draw docs/figures (F="consensus delivery": these only)
	@set -e; for sweep in $(if $(F),$(filter $(foreach f,$(F),analysis/studies/$f% analysis/sweeps/$f%),$(FIGURE_SWEEPS)),$(FIGURE_SWEEPS)); do \
	  name=$$(basename $$sweep .yaml); \
	  $(BUILD)/conclave sweep run $$sweep --jobs $(JOBS) --db $(BUILD)/figures/$$name.sqlite; \
	  $(BUILD)/conclave report $$sweep --db $(BUILD)/figures/$$name.sqlite -o docs/figures/$$name.svg; done

docs: TARGET := --target conclave_installable
docs: build ## regenerate the reference and the example output in the manual
	$(call install,$(ANALYSIS) $(PYTHON_TESTS))
	@/usr/bin/python3 -B tests/project/docs/pages.py $(BUILD)/conclave --update
	@/usr/bin/python3 -B tests/installed/tutorial_test.py cmake $(BUILD) --update

tables: TARGET := --target conclave conclave_unit conclave_engine_test
tables: build ## regenerate the slow tables of the manual too (CHECK=1: only compare)
	$(call install,$(ANALYSIS) $(PYTHON_TESTS))
	@/usr/bin/python3 -B tests/project/docs/pages.py $(BUILD)/conclave --slow $(if $(CHECK),,--update)

pipeline: tables

format: tools ## format all sources
	@git ls-files '*.cpp' '*.hpp' | xargs clang-format -i

clean: ## remove the build folders
	@rm -rf build build-*
