# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that have a corosync and a keepalived of their own. The tests are one story, in this order."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.lab.conftest import ENGINES, KEEPALIVED, Lab, wait_until
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("foreign corosync and keepalived")]
INVENTORY = "inventory/lab-l2"
NODES = {"n1": "10.20.1.11", "n2": "10.20.1.12"}
RESOLVER = "10.20.1.53"
# A new firewall would cut the nodes' own cluster.
OPTIONS = (
    "-e",
    json.dumps({"firewall_provider": "none", "cloudvip_vips": [{"name": "dns", "address": RESOLVER, "prefix": 24}]}),
)
MEMBERS = "".join(f"node {{\nname: {n}\nnodeid: {n[1]}\nring0_addr: {address}\n}}\n" for n, address in NODES.items())
COROSYNC = f"""totem {{
version: 2
cluster_name: hypervisors
secauth: on
}}
nodelist {{
{MEMBERS}}}
quorum {{
provider: corosync_votequorum
}}
"""
VRRP = f"""vrrp_instance resolver {{
interface eth0
virtual_router_id 53
priority %s
advert_int 1
virtual_ipaddress {{
{RESOLVER}/24
}}
}}
"""


def state(lab: Lab, daemon: str) -> list[str]:
    """The process of a daemon on each node, whether it is enabled, and its files."""
    shown = f"systemctl show -p MainPID -p UnitFileState {daemon}; find /etc/{daemon} -type f | sort | xargs md5sum"
    return [lab.sh(node, shown) for node in NODES]


def serving(lab: Lab) -> list[str]:
    return [node for node in NODES if lab.sh(node, f"ip -oneline address show to {RESOLVER}")]


@pytest.fixture(scope="module")
def hosts(lab: Lab) -> Lab:
    """A pair of hypervisors, whose keepalived serves the address of a resolver."""
    lab.down()
    lab.run("up", "--cloud", "none")
    install = "apt-get update && apt-get install --yes --no-install-recommends corosync keepalived"
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: lab.sh(node, install), NODES))
    for node in NODES:
        lab.sh(node, f"printf '{COROSYNC}' > /etc/corosync/corosync.conf; printf %0256d 7 > /etc/corosync/authkey")
        lab.sh(node, f"printf '{VRRP}' {node[1]}0 > /etc/keepalived/keepalived.conf")
        lab.sh(node, "systemctl enable corosync keepalived && systemctl restart corosync keepalived")
    wait_until("the nodes' own keepalived serves on the node with the higher priority", lambda: serving(lab) == ["n2"])
    return lab


@pytest.mark.parametrize(
    ("engine", "mode", "said"),
    [
        ("pacemaker", (), "in the corosync cluster 'hypervisors' (it runs; members: 10.20.1.11, 10.20.1.12)"),
        ("keepalived", ("--check",), f"vrrp_instance resolver: {RESOLVER}/24"),
    ],
)
def test_the_engine_that_is_at_work_is_refused(hosts: Lab, engine: str, mode: tuple[str, ...], said: str) -> None:
    before = state(hosts, "corosync"), state(hosts, "keepalived")

    play = hosts.play(INVENTORY, *OPTIONS, *ENGINES[engine], *mode)

    assert play.returncode != 0
    assert said in play.output, play.output[-4000:]
    assert set(play.changed.values()) == {0}
    assert (state(hosts, "corosync"), state(hosts, "keepalived")) == before


def test_its_address_is_taken_over_as_documented_while_corosync_runs_on(hosts: Lab) -> None:
    before = state(hosts, "corosync")
    for node in NODES:
        hosts.sh(node, "systemctl disable keepalived && systemctl kill --signal=KILL keepalived")

    hosts.converge(INVENTORY, *OPTIONS, *KEEPALIVED)

    assert serving(hosts) == ["n2"]
    assert state(hosts, "corosync") == before


@pytest.mark.parametrize(("playbook", "more"), [("update", ()), ("teardown", ("-e", "cloudvip_teardown=lan"))])
def test_corosync_runs_on_through(hosts: Lab, playbook: str, more: tuple[str, ...]) -> None:
    before = state(hosts, "corosync")

    hosts.converge(INVENTORY, *OPTIONS, *KEEPALIVED, *more, playbook=f"playbooks/{playbook}.yml")

    assert state(hosts, "corosync") == before
