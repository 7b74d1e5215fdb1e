# SPDX-License-Identifier: GPL-3.0-or-later
"""A node gets its ports with the zones and services that firewalld ships, and with the examples of nftables."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.integration.roles.firewall.copies import add_account, assert_agrees
from tests.integration.roles.firewall.daemons import UNPACKED, real_host
from tests.integration.roles.firewall.hosts import NODE, STRANGER, VIP, Host
from tests.integration.roles.firewall.test_ban_examples import HEARTBEAT, PORT, SERVER
from tests.unit.interpreter import ROOT

pytestmark = [pytest.mark.root]
FIREWALLD = UNPACKED / "usr/lib/firewalld"
ZONES = sorted({"internal", *(path.stem for path in FIREWALLD.glob("zones/*.xml"))})
EXAMPLES = Path("/usr/share/doc/nftables/examples")
# No stock service has this port.
UNUSUAL = 444


def assert_gets_its_ports(host, case=""):
    answer = host.open({**SERVER, "ports": [{**PORT, "ports": str(UNUSUAL)}]})

    assert (answer.get("msg"), answer.get("notices") or []) == (None, []), case
    assert is_open(host), case
    assert HEARTBEAT in assert_agrees(host), case


def is_open(host):
    with host.serve(NODE, UNUSUAL):
        return host.connects(STRANGER, VIP, UNUSUAL, 4)


@pytest.mark.parametrize("zone", [pytest.param(e, marks=() if e == "internal" else pytest.mark.slow) for e in ZONES])
def test_a_node_gets_its_ports_in_each_zone_of_firewalld(tmp_path, zone):
    with real_host(tmp_path, "firewalld").make() as node:
        node.run("firewall-cmd", f"--set-default-zone={zone}")

        assert_gets_its_ports(node)


def has_helpers(host, service):
    """Return whether the kernel has the conntrack helpers of a service."""
    for name in re.findall('<helper name="(.*?)"', service):
        text = (FIREWALLD / f"helpers/{name}.xml").read_text()
        kind = re.search('module="nf_conntrack_(.*?)"', text)[1].replace("_", "-")
        for protocol in re.findall('protocol="(.*?)"', text):
            table = f'table ip asked {{ ct helper asked {{ type "{kind}" protocol {protocol}; }}; }}'
            if subprocess.run(**host.command("nft", "--check", table), capture_output=True, check=False).returncode:
                return False
    return True


def test_a_node_gets_its_ports_beside_all_services_of_firewalld(tmp_path, record_property):
    with real_host(tmp_path, "firewalld").make() as node:
        services = {path.stem: path.read_text() for path in FIREWALLD.glob("services/*.xml")}
        helped = sorted(name for name, text in services.items() if "<helper" in text)
        lacking = {name for name in helped if not has_helpers(node, services[name])}
        record_property("without their module", sorted(lacking))
        assert lacking < set(helped)
        listed = "".join(f'<service name="{name}"/>' for name in sorted(services.keys() - lacking))
        (node.etc / "firewalld/zones/all.xml").write_text(f'<zone><interface name="near"/>{listed}</zone>')
        node.run("firewall-cmd", "--reload")
        assert not is_open(node)

        assert_gets_its_ports(node)


class ExampleHost(Host):
    """A node whose nftables.conf includes one of the examples."""

    def __init__(self, root):
        super().__init__(root, "nftables")
        self.environment["PYTHONPATH"] = str(ROOT / "collections")
        shutil.copytree(EXAMPLES, self.etc / "examples")

    def command(self, *argv):
        # One example includes the others by relative paths.
        return {**super().command(*argv), "cwd": self.etc / "examples"}

    def add_interfaces(self):
        """Add the interfaces that the examples name. They stay down."""
        names = ("eth0", "eth1", "eth2", "eth3", "bond0", "bond1")
        self.run("ip", "-batch", "-", stdin="".join(f"tuntap add {name} mode tap\n" for name in names))

    def load(self, example):
        """Load an example, and return False if the kernel refuses it, as for the lack of a module."""
        # One example begins by deleting this table.
        (self.etc / "nftables.conf").write_text(f'flush ruleset\ntable ip filter\ninclude "/etc/examples/{example}"\n')
        done = subprocess.run(**self.command("nft", "-f", "/etc/nftables.conf"), capture_output=True, check=False)
        assert done.returncode == 0 or b"Error: Could not process rule" in done.stderr, done.stderr
        return done.returncode == 0


@pytest.mark.parametrize("is_part", [False, pytest.param(True, marks=pytest.mark.slow)], ids=["whole", "parts"])
def test_a_node_gets_its_ports_with_each_example_of_nftables(tmp_path, record_property, is_part):
    """The parts are the examples that all-in-one.nft includes."""
    including = (EXAMPLES / "all-in-one.nft").read_text()
    examples = [path.name for path in sorted(EXAMPLES.glob("*.nft")) if (f"/{path.name}" in including) == is_part]
    refused = []
    with ExampleHost(tmp_path).make() as node:
        node.add_interfaces()
        for example in examples:
            if not node.load(example):
                refused.append(example)
                continue

            assert_gets_its_ports(node, example)

            assert not node.close().get("failed")
    record_property("refused by the kernel", refused)
    assert len(refused) < len(examples) / 2


def test_a_node_gets_its_ports_beside_the_accounting_of_kube_proxy(tmp_path):
    with Host(tmp_path, "iptables").make() as node:
        add_account(node, "ct_state_invalid_dropped_pkts")
        rule = "-m conntrack --ctstate INVALID -m nfacct --nfacct-name ct_state_invalid_dropped_pkts -j DROP"
        node.run("iptables", "-I", "FORWARD", *rule.split())

        assert_gets_its_ports(node)
