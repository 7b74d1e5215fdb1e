# SPDX-License-Identifier: GPL-3.0-or-later
export PATH := $(CURDIR)/.venv/bin:$(PATH)
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
# A collection may have them elsewhere, which molecule would rather have.
export MOLECULE_GLOB := molecule/*/molecule.yml
# Many container images set it. Every process would compile the lab and the plugins again, and distort the benchmarks.
unexport PYTHONDONTWRITEBYTECODE
SHELL := /bin/sh

.DEFAULT_GOAL := help
.PHONY: help setup demo down test test-more test-all soak ruff lint unit test-tools lab-test molecule bench campaign
.PHONY: stock-kernel outcomes reference format ee matrix sanity quick-tests simulations first-run oracle-linux previous-release integration-tests integration-tests-as-root

# Two run at a time, in this order. `services` builds on the clusters of `pair`, and `manual` on one of `lan`.
STORIES = pair lan routers oci lifecycle upgrades services clouds existing manual emulation
# The tests that `make unit`, `make lab-test` and `make story-NAME` run, by the markers of pyproject.toml.
SELECT ?= not soak
# Further arguments of pytest in the lab, such as -k power_cut.
ARGS =
# The unit tests that take longest. `make test` leaves them to `make test-more`.
SIMULATIONS = $(addprefix tests/unit/,agent/faults agent/policy agent/supervision roles/keepalived/test_transition.py) \
  $(addprefix tests/unit/plugins/,properties plugin_utils/_security)
# How many processes share the tests outside of the lab; with 0, pytest runs them itself.
PROCESSES = 2
# How many random faults a campaign has, and how many steps each of its histories. SEED, if set, says which.
COUNT ?= 200
DRAWN = --count $(COUNT) $(if $(SEED),--seed $(SEED))
# SCENARIO@RELEASE. A scenario with a hyphen is a variant for Debian's firewalls.
SCENARIOS = $(foreach name,$(notdir $(patsubst %/molecule.yml,%,$(wildcard $(MOLECULE_GLOB)))),$(name)@$(if $(findstring -,$(name)),bookworm,el9-shaped)) \
  $(foreach engine,pacemaker keepalived external,$(engine)@bookworm $(engine)@el10-shaped)

PYTEST = pytest --tb=short --no-fold-skipped --durations 10
PARALLEL = --numprocesses $(PROCESSES) --dist worksteal
# CI proves that these tests need no root.
AS_USER = $(if $(CI),python -m tools.ordinary_user)
IN_LAB = tools/in-lab $(PYTEST) --verbose --keep $(ARGS)
ALL_OF = --no-print-directory --keep-going
TWO_AT_A_TIME = $(ALL_OF) --jobs 2 --output-sync=target
STOCK_TESTS = pytest --tb=short --disable-plugin-autoload -p pytest_timeout tests/stock_kernel
RUNS = .cache/playbook-runs
# pytest exits with 5 if it has selected no test. That is no error for one part of a larger selection.
OR_NO_TESTS = || [ $$? -eq 5 ]

help:
	@echo 'make demo        build a cluster on an emulated cloud, move its VIPs, and cut the power of their holder'
	@echo 'make test        ruff and the unit tests; as root, also a cluster in the lab that survives a power cut'
	@echo 'make test-more   simulations, integration tests, routers like Oracle Linux, and an upgrade; CI runs both, and make lint'
	@echo 'make story-NAME  one story in the lab: $(STORIES)'
	@echo 'make test-all    the linters, the checks of Ansible, and every test outside of the soak'
	@echo 'make soak        the rare and long cases; make soak-NAME runs those of one story'
	@echo 'make molecule    the scenarios of the roles; SCENARIOS=node@trixie chooses others'
	@echo 'make stock-kernel  the copy of the network on the kernel of Debian, in QEMU'
	@echo 'make bench       against the OCI CLI, ocivip and a tutorial, in the lab; BENCH=--help for options'
	@echo 'make campaign    endurance tests, long outages, many flaps and freezes, then random faults (hours; COUNT=50: this many, SEED=7: the same again)'
	@echo 'make outcomes    renew the table of what clients lose in each simulated failover'
	@echo 'make setup       only install the tools'
	@echo 'make down        remove the labs, except those of running tests'
	@echo 'also: lint unit lab-test sanity matrix ee reference format'

setup:
	@tools/bootstrap

demo:
	@tools/bootstrap lab venv
	lab up
	ansible-playbook site.yml -i inventory/lab
	@echo 'From here on, each call of the API takes 0.5 s, and the packets turn 0.2 s after its answer.'
	lab api add --service api --latency 500ms
	lab api add --effect slow_turn --delay 0.2
	lab drill move
	lab drill kill
	lab api clear
	@echo
	@echo 'Next: lab status | lab drill freeze | lab exec vr1 -- pcs status | ansible-playbook playbooks/status.yml -i inventory/lab'
	@echo 'Add a VIP to inventory/lab/group_vars/vrouters.yml and run ansible-playbook again. make down removes the lab.'
	@echo '(The commands are in .venv/bin: . .venv/bin/activate)'

# Running tests hold the lock of their lab (tools/in-lab), and remove that lab themselves.
UNLESS_IN_USE = flock --nonblock --conflict-exit-code 0 --close

down:
	@tools/bootstrap lab venv
	lab down
	$(UNLESS_IN_USE) /run/lock/cloudvip-lab-test1 lab --name test1 down
	$(UNLESS_IN_USE) /run/lock/cloudvip-lab-test2 lab --name test2 down

test:
	-@[ "$$(id -u)" -ne 0 ] || tools/bootstrap lab
	@tools/bootstrap test
	@$(MAKE) $(TWO_AT_A_TIME) ruff quick-tests first-run

quick-tests:
	$(AS_USER) $(PYTEST) $(PARALLEL) --quiet $(SIMULATIONS:%=--ignore=%)

simulations:
	$(AS_USER) $(PYTEST) --quiet -m 'not slow and not soak' $(SIMULATIONS)

# If this machine or this user cannot run the lab, only CI fails.
first-run:
	@if python -c 'from lab import host; from lab.nodes import podman; exit(host.missing() or podman.obstacle() or 0)'; \
	then $(IN_LAB) tests/lab/pair/test_first_run.py; \
	else echo 'Left out: the cluster and its power cut.'; [ -z "$(CI)" ]; fi

# The longest parts start first, so that no core is idle for long at the end.
test-more:
	@tools/bootstrap lab test
	@$(MAKE) $(TWO_AT_A_TIME) oracle-linux previous-release integration-tests integration-tests-as-root simulations

oracle-linux:
	CLOUDVIP_TEST_OCI_CLI=no $(IN_LAB) -m 'not slow' tests/lab/oci/test_oracle_linux.py

previous-release:
	$(IN_LAB) -m 'not soak' tests/lab/upgrades/test_previous_release.py

integration-tests: .cache/pacemaker
	$(AS_USER) $(PYTEST) --quiet -m 'not slow and not soak and not root' tests/integration

integration-tests-as-root: .cache/pacemaker .cache/firewalls
	$(PYTEST) --quiet -m 'not slow and not soak and root' tests/integration

test-all: setup
	@$(MAKE) $(ALL_OF) lint unit sanity lab-test

story-%:
	@tools/bootstrap
	$(IN_LAB) -m '$(SELECT)' tests/lab/$* $(if $(PART),$(OR_NO_TESTS))

# The first line fails if no story has a selected test. The timed tests follow the others, with the machine to themselves.
lab-test: setup
	pytest --collect-only --quiet --quiet -m '$(SELECT)' $(ARGS) tests/lab
	@mkdir -p .cache && : >$(RUNS)
	@status=0; export PYTEST_ADDOPTS=--count-runs=$(RUNS); \
	$(MAKE) $(TWO_AT_A_TIME) $(STORIES:%=story-%) SELECT='($(SELECT)) and not timed' PART=1 || status=1; \
	$(IN_LAB) -m '($(SELECT)) and timed' tests/lab $(OR_NO_TESTS) || status=1; \
	echo "$$(grep -c build $(RUNS)) builds and $$(grep -c run $(RUNS)) further playbook runs"; exit $$status

soak: setup test-tools
	@status=0; \
	$(MAKE) $(TWO_AT_A_TIME) $(addprefix soak-,integration $(filter-out emulation,$(STORIES))) UNTIMED=1 || status=1; \
	$(IN_LAB) -m 'soak and not long and timed' tests/lab tests/soak || status=1; exit $$status

soak-integration:
	$(PYTEST) --quiet -m 'soak and not long' tests/unit tests/integration

soak-%:
	@tools/bootstrap
	$(IN_LAB) -m 'soak and not long$(if $(UNTIMED), and not timed)' tests/lab/$* $(wildcard tests/soak/$*)

ruff:
	@tools/bootstrap test
	ruff check .
	ruff format --check .

lint: ruff
	@tools/bootstrap lint
	mypy
	vermin --no-tips --quiet --target=3.6- --violations --eval-annotations agent lab/echo.py \
	  $(filter-out plugins/modules/aws_%,$(wildcard plugins/modules/[!o]*.py)) \
	  $(addprefix plugins/module_utils/_,firewall network pacemaker ping record secrets migrations.py peers.py program.py systemctl.py unexpected.py)
	vermin --no-tips --quiet --target=3.10- --violations --eval-annotations plugins
	yamllint --strict .
	ansible-lint --offline
	tools/reference.py --check
	pre-commit validate-config
	shellcheck tools/bootstrap tools/in-lab tools/opentofu tools/screenshot tools/stock-kernel .ci/run playbooks/files/hetzner-floating-ip roles/pacemaker/files/resume.sh lab/nodes/rootfs/*.sh lab/nodes/enterprise/*.sh
	codespell

unit: test-tools
	@tools/bootstrap dev
	$(PYTEST) $(PARALLEL) --quiet -m '$(SELECT)' tests/unit tests/integration

# Some integration tests need a browser, hcloud, promtool, crm_simulate, ufw or firewalld.
test-tools: .cache/pacemaker .cache/firewalls $(if $(shell command -v promtool),,.cache/prometheus)
	@tools/bootstrap programs

# These packages are only unpacked, with the dependencies that this machine lacks: installed, they would start servers.
.cache/prometheus: PACKAGES = prometheus
.cache/pacemaker: PACKAGES = $$(apt-get install --simulate --no-install-recommends pacemaker-cli-utils | awk '/^Inst/ {print $$2}')
.cache/firewalls: PACKAGES = firewalld ufw $$(apt-get install --simulate --no-install-recommends firewalld ufw $(if $(shell command -v busctl),,systemd) | awk '/^Inst/ {print $$2}')
.cache/stock-kernel: PACKAGES = busybox-static $$(apt-cache depends linux-image-amd64 | awk '/Depends/ {print $$2}')
.cache/prometheus .cache/pacemaker .cache/firewalls .cache/stock-kernel:
	mkdir -p $@.partial
	-[ "$$(id -u)" -ne 0 ] || apt-get update --quiet
	cd $@.partial && apt-get download --quiet $(PACKAGES) && for each in *.deb; do dpkg-deb --extract "$$each" . || exit; done \
	  && rm ./*.deb && mv $(CURDIR)/$@.partial $(CURDIR)/$@ \
	  || { rm -rf $(CURDIR)/$@.partial; echo 'no $(@F): the tests that need it are skipped'; }

# Collecting the tests compiles them, which the emulated machine does slowly and cannot store.
stock-kernel: .cache/stock-kernel
	@tools/bootstrap qemu test
	$(STOCK_TESTS) --collect-only --quiet --quiet
	tools/stock-kernel $(STOCK_TESTS) --verbose --color=no -p no:cacheprovider

molecule: setup
	@$(MAKE) $(ALL_OF) $(SCENARIOS:%=molecule-%)

molecule-%:
	CLOUDVIP_RELEASE=$(word 2,$(subst @, ,$*) bookworm) CLOUDVIP_MOLECULE_IMAGE= MOLECULE_EPHEMERAL_DIRECTORY=$(CURDIR)/.cache/molecule/$* \
	  tools/in-lab molecule test --scenario-name $(firstword $(subst @, ,$*)) --destroy never

bench: setup
	python -m bench $(BENCH)

campaign: setup
	$(PYTEST) $(PARALLEL) --quiet -m long tests/integration
	$(IN_LAB) -m long tests/soak --ignore tests/soak/pair/test_vrrp_flaps.py
	$(IN_LAB) tests/soak/oci/test_outages.py tests/soak/clouds/test_aws.py --outage 300
	$(IN_LAB) tests/soak/pair/test_vrrp_flaps.py --flaps 1000 --freezes 100 --timeout 0
	$(IN_LAB) tests/soak/services/test_repeated_faults.py -k splits --splits 20 --timeout 0
	tools/in-lab sh -ec 'lab up; ansible-playbook site.yml -i inventory/lab; lab campaign --play "-i inventory/lab" $(DRAWN)'
	tools/in-lab lab campaign --engine keepalived --cloud oci $(DRAWN)
	tools/in-lab lab campaign --engine pacemaker --cloud none $(DRAWN)

# ansible-test sanity, antsibull-docs and galaxy-importer, on the built package.
sanity: setup
	python -m tools.sanity

# Every ansible-core that is supported, each with a Python that it runs on. Those that PATH lacks are left out.
matrix: .cache/firewalls
	@tools/bootstrap dev
	tox

# What an execution environment is built from; no image is pulled or built.
ee:
	rm -rf .cache/ee
	ansible-galaxy collection build --output-path .cache/ee
	mv .cache/ee/cloudvip-ha-*.tar.gz .cache/ee/cloudvip-ha.tar.gz
	ansible-builder create --file execution-environment.yml --context .cache/ee/context
	@echo 'Next: podman build --tag cloudvip-ee .cache/ee/context'

reference:
	tools/reference.py

outcomes:
	@tools/bootstrap test
	PYTHONPATH=agent:collections python -m tests.unit.agent.faults.outcomes

format:
	ruff check --fix .
	ruff format .
