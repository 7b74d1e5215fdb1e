# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of the unit that keeps the cluster's ports open while ufw drops everything."""

import re
import time

import pytest
from jinja2 import Environment, FileSystemLoader

from tests.integration.roles.firewall.hosts import ALL, COROSYNC, PEER, PEERS, STRANGER, VRRP, Host
from tests.unit.interpreter import ROOT

pytestmark = [pytest.mark.root, pytest.mark.ansible]


def test_the_systemd_unit_opens_the_cluster_ports_to_peers_only_and_removes_its_rules_when_stopped(tmp_path):
    environment = Environment(loader=FileSystemLoader(ROOT / "templates/firewall"), trim_blocks=True)
    environment.filters["comment"] = str
    plan = {"peers": PEERS, "services": [COROSYNC, VRRP]}
    unit = environment.get_template("cloudvip-ufw.service.j2").render({"__firewall_plan": plan})

    with Host(tmp_path, "none").make() as host:
        host.run("iptables", "--policy", "INPUT", "DROP")
        host.run("sh", "-ec", "\n".join(re.findall(r"(?m)^ExecStart=-?(.*)", unit)))
        for who in (STRANGER, PEER):
            for what in ALL:
                host.send(who, what, 4, who)
        heard, deadline = set(), time.monotonic() + 30
        while len(heard) < len(ALL) and time.monotonic() < deadline:
            heard.update(host.received())
        assert heard == {(4, what, PEER) for what in ALL}

        host.run("sh", "-ec", "\n".join(re.findall(r"(?m)^ExecStop=-?(.*)", unit)))
        assert "cloudvip" not in host.run("iptables-save")
