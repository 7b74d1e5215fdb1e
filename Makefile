# SPDX-License-Identifier: GPL-3.0-or-later
export PATH := $(CURDIR)/.venv/bin:$(PATH)
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
# A collection may have them elsewhere, which molecule would rather have.
export MOLECULE_GLOB := molecule/*/molecule.yml
# Many container images set it. Every process would compile the lab and the plugins again, and distort the benchmarks.
unexport PYTHONDONTWRITEBYTECODE
SHELL := /bin/sh

.PHONY: help setup demo down test test-all ruff lint unit test-tools test-more lab-test molecule bench campaign reference format ee matrix sanity
.DEFAULT_GOAL := help

# Which tests `make unit` and `make lab-test` run, by the markers of pyproject.toml.
SELECT ?= not thorough and not long

# How many processes share the unit tests; with 0, pytest runs them itself.
PROCESSES = 2

# How many random faults a campaign has, and how many steps each of its histories. SEED, if set, says which.
COUNT ?= 200

help:
	@echo 'make demo      build a cluster on an emulated cloud, move its VIPs, and cut the power of their holder'
	@echo 'make test      ruff and the unit tests; as root, also a cluster in the lab that survives a power cut'
	@echo 'make test-more integration tests, routers like Oracle Linux that get a new POD, and an upgrade; CI runs both, and make lint'
	@echo 'make test-all  these, the other tests in the lab, some scenarios, and the checks of Ansible (two to three hours; resumes; SEED=7: other variants; SEED=every: each test function)'
	@echo 'make molecule  the scenarios of the roles; SCENARIOS=--help for options'
	@echo 'make bench     against the OCI CLI, ocivip and a tutorial, in the lab (about three hours; BENCH=--help for options)'
	@echo 'make campaign  the long tests, many flaps and freezes, then random faults and histories (hours; COUNT=50: so many, SEED=7: the same again)'
	@echo 'make down      remove the lab'
	@echo 'also: setup lint unit lab-test sanity matrix ee reference format'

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

down:
	@tools/bootstrap lab venv
	lab down
	lab --name test1 down
	lab --name test2 down

# If the lab's packages cannot be installed, the suite leaves the cluster out and says so.
test:
	-@[ "$$(id -u)" -ne 0 ] || tools/bootstrap lab
	@tools/bootstrap test
	python -m tools.suite quick

test-more:
	@tools/bootstrap lab test
	python -m tools.suite more

test-all: setup test-tools
	python -m tools.suite all $(if $(SEED),--seed $(SEED))

ruff:
	@tools/bootstrap test
	ruff check .
	ruff format --check .

lint: ruff
	@tools/bootstrap lint
	mypy
	vermin --no-tips --quiet --target=3.6- --violations --eval-annotations roles/vip_agent/files/lib lab/echo.py \
	  $(filter-out plugins/modules/aws_%,$(wildcard plugins/modules/[!o]*.py)) plugins/module_utils/_ping plugins/module_utils/_record $(addprefix plugins/module_utils/_,cib.py cib_groups.py cib_simulation.py firewalld.py host.py instance_metadata.py l2.py neighbours.py openstack_server.py packet_filter.py peers.py persistence.py program.py redaction.py secrets.py unexpected.py)
	vermin --no-tips --quiet --target=3.10- --violations --eval-annotations plugins
	yamllint --strict .
	ansible-lint --offline
	antsibull-changelog lint
	tools/reference.py --check
	pre-commit validate-config
	shellcheck tools/bootstrap tools/opentofu tools/picture .ci/run playbooks/files/hetzner-floating-ip lab/nodes/rootfs/*.sh lab/nodes/enterprise/*.sh
	codespell

unit: test-tools
	@tools/bootstrap dev
	pytest --numprocesses $(PROCESSES) --dist worksteal --durations 20 -m '$(SELECT)' tests/unit tests/collection

# Some integration tests need a browser, hcloud or promtool.
test-tools: $(if $(shell command -v promtool),,.cache/prometheus)
	@tools/bootstrap programs

# The tests of the alerts need promtool. Its package is only unpacked: installed, it would start a server.
.cache/prometheus:
	mkdir -p $@.partial
	cd $@.partial && apt-get download --quiet prometheus && dpkg-deb --extract prometheus_*.deb . \
	  && rm prometheus_*.deb && mv $(CURDIR)/$@.partial $(CURDIR)/$@ \
	  || { rm -rf $(CURDIR)/$@.partial; echo 'no promtool: the tests of the alerts are left out'; }

lab-test:
	pytest --tb=short --no-fold-skipped --durations 20 -m '$(SELECT)' tests/lab

# All on the default release, and those of the engines on every Debian release.
molecule: setup
	tools/scenarios.py $(SCENARIOS)

bench: setup
	python -m bench $(BENCH)

# The tests come first: they build clusters of their own, and take the lab away at their end.
campaign: setup
	pytest --tb=short -m long tests/unit
	pytest --tb=short -m long tests/lab --outage 300
	pytest --tb=short tests/lab/test_keepalived_pair.py -k 'flap or breaks or still' --flaps 1000 --freezes 100
	lab up
	ansible-playbook site.yml -i inventory/lab
	lab campaign --play '-i inventory/lab' --count $(COUNT) $(if $(SEED),--seed $(SEED))
	lab campaign --engine keepalived --cloud oci --count $(COUNT) $(if $(SEED),--seed $(SEED))
	lab campaign --engine pacemaker --cloud none --count $(COUNT) $(if $(SEED),--seed $(SEED))

# ansible-test sanity, antsibull-docs and galaxy-importer, on the built package.
sanity: setup
	python -m tools.sanity

# Every ansible-core that is supported, each with a Python that it runs on. Those that PATH lacks are left out.
matrix:
	tools/matrix.py

# What an execution environment is built from; no image is pulled or built.
ee:
	rm -rf .cache/ee
	ansible-galaxy collection build --output-path .cache/ee
	mv .cache/ee/cloudvip-ha-*.tar.gz .cache/ee/cloudvip-ha.tar.gz
	ansible-builder create --file execution-environment.yml --context .cache/ee/context
	@echo 'Next: podman build --tag cloudvip-ee .cache/ee/context'

reference:
	tools/reference.py

format:
	ruff check --fix .
	ruff format .
