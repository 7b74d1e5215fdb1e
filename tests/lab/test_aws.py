# SPDX-License-Identifier: GPL-3.0-or-later
"""AWS: a pair with an address in one zone, and a NAT pair in two. Each test leaves the cluster well."""

import contextlib
import json
import shutil
import subprocess

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._aws.session import Aws

from lab import paths
from lab.aws.account import stable_id
from lab.connections import held
from lab.fabric.plan import port_name
from lab.probe import Probe, client_socket, plan_targets
from tests.lab.conftest import ROOT, Asker, other, wait_until
from tests.lab.inventories import as_host, extra
from tests.lab.moves import without_a_gap

KINDS = {"address": ("pair", "lab-aws", "web"), "nat": ("nat", "lab-aws-nat", "nat")}
ALL = [("nat", "keepalived"), ("address", "pacemaker"), ("nat", "pacemaker"), ("address", "keepalived")]
ELASTIC_IP = "198.51.100.129"


class Pair:
    def __init__(self, lab, directory, kind, engine, checkout=ROOT):
        self.lab, self.kind, self.engine = lab, kind, engine
        self.topology, name, self.cluster = KINDS[kind]
        self.inventory = shutil.copytree(checkout / "inventory" / name, directory / "inventory")
        self._file = self.inventory / f"group_vars/{self.cluster}.yml"
        self.settings = yaml.safe_load(self._file.read_text()) | {
            "cloudvip_engine": engine,
            "cloudvip_profile": "balanced",
        }
        self.vips = self.settings["cloudvip_vips"]
        files = {"config_file": str(paths.STATE / "aws/config"), "ca_bundle": str(paths.STATE / "pki/ca.pem")}
        self._login = {"profile": "admin", "region": None, "timeout": 30, **files}

    def run(self, playbook, *arguments, checkout=ROOT):
        self._file.write_text(yaml.safe_dump(self.settings))
        return self.lab.converge(str(self.inventory), *arguments, playbook=playbook, checkout=checkout)

    @property
    def holder(self):
        holders = set(self.lab.holders().values())
        return holders.pop() if len(holders) == 1 else None

    def status(self, node):
        return json.loads(self.lab.sh(node, "cloudvip status --json", check=False) or "{}")

    def wait_until_well(self, connections=0):
        def is_well(node):
            said = self.status(node)
            shared = said.get("connections", {"known": 0, "holder": self.holder})
            return (
                said.get("would_take_over")
                and shared["holder"] == self.holder
                and (shared["known"] or 0) >= connections
            )

        for node in ("n1", "n2"):
            wait_until(f"{node} to be ready", lambda n=node: is_well(n), 120)

    def everything(self):
        """What the account has."""
        aws = Aws(self._login)
        kinds = ("NetworkInterfaces", "RouteTables", "SecurityGroups", "Addresses", "IamInstanceProfileAssociations")
        found = {kind: aws.find(kind, {}) for kind in kinds}
        subnets = [each["SubnetId"] for each in aws.find("Subnets", {})]
        reserved = [aws.call("ec2:GetSubnetCidrReservations", {"SubnetId": each}) for each in subnets]
        role = aws.get("GetRole", RoleName=f"cloudvip-{self.cluster}-{stable_id('vpc', 'lab')}")
        return found, [each["SubnetIpv4CidrReservations"] for each in reserved], bool(role)


@pytest.fixture(scope="module")
def pair(lab, request, tmp_path_factory):
    built = Pair(lab, tmp_path_factory.mktemp("aws"), *request.param)
    lab.down()
    lab.run("up", "--cloud", "aws", "--topology", built.topology)
    built.at_first = built.everything()
    built.run("site.yml")
    yield built
    lab.down()


def on(*clusters):
    # CI plays the first one.
    params = [pytest.param(each, marks=() if each == ALL[0] else pytest.mark.thorough) for each in clusters]
    return pytest.mark.parametrize("pair", params, ids="-".join, indirect=True)


def ask(client, address):
    with contextlib.closing(Asker(client)) as asker:
        return asker.ask(address)


@on(ALL[0], ALL[2])
def test_connections_through_a_nat_pair_survive_a_power_cut_and_a_planned_move(pair):
    lab, old = pair.lab, pair.holder
    with held(lab.control.status().flows[0], 200) as connections:
        pair.wait_until_well(200)
        lab.control.nemesis("kill", old)
        wait_until("a takeover", lambda: pair.holder == other(old))
        after_the_cut = connections.survival()
        assert ask("internet", ELASTIC_IP) == other(old)
        lab.control.nemesis("start", old)
        pair.wait_until_well(200)
        lab.sh(other(old), "cloudvip move")
        wait_until("the move", lambda: pair.holder == old)

        assert (after_the_cut.survived, connections.survival().survived) == (200, 200)


@on(ALL[0], ALL[2])
def test_a_client_behind_the_nat_pair_learns_of_a_smaller_mtu_on_the_internet(pair):
    pair.wait_until_well()
    narrow = ["ip", "-n", paths.VCN_NETNS, "link", "set", port_name("internet", "eth0"), "mtu", "1300"]
    subprocess.run(narrow, check=True)
    # The fabric plays the router on the internet, so its own error comes back to it on the way to the client.
    subprocess.run(["ip", "netns", "exec", paths.VCN_NETNS, "sysctl", "net.ipv4.conf.all.accept_local=1"], check=True)

    with client_socket("client") as client:
        client.settimeout(5)
        client.connect(("198.51.100.10", 7))
        client.send(bytes(1400))

        with pytest.raises(OSError, match="Message too long"):
            client.recv(1)


@pytest.mark.thorough
@on(*ALL)
def test_a_second_run_changes_nothing(pair):
    assert set(pair.run("site.yml").changed.values()) == {0}


@pytest.mark.thorough
@on(*ALL)
def test_a_planned_move_loses_no_probe_to_a_vip(pair, tell):
    # What goes through the NAT pair needs a route and an Elastic IP, which do not turn in the same instant.
    with Probe(plan_targets(pair.lab.control.status())) as probe:
        for _ in range(3):
            pair.wait_until_well()
            old = pair.holder
            with without_a_gap(pair.lab, ["vip"]) as clients:
                pair.lab.sh(old, "cloudvip move")
                clients.wait_for(other(old))

    tell(f"lost in three moves: { {target.name: probe.measure(target).lost for target in probe.targets} }")


@pytest.mark.thorough
@on(*ALL)
def test_every_drill_passes(pair, tell):
    for kind in ("kill", "stop", "freeze", "hang", "partition", "linkdown", "move"):
        pair.wait_until_well()
        report = pair.lab.drill(kind)

        assert report["ok"]
        tell(f"{pair.kind} {pair.engine} {kind}: {[vip['outage_ms'] for vip in report['vips']]} ms")


@pytest.mark.long
@on(*ALL[:2])
@pytest.mark.parametrize(
    "fault",
    [
        {"effect": "drop", "service": "api"},
        {"effect": "status", "service": "api", "status": 503, "code": "RequestLimitExceeded"},
        {"effect": "stale_reads", "delay_s": 300},
    ],
    ids=["down", "throttled", "stale"],
)
def test_nothing_moves_and_nothing_is_released_in_five_minutes_of_trouble(pair, fault):
    lab, old = pair.lab, pair.holder
    pair.wait_until_well()
    # So that a stale read names the other node.
    lab.sh(old, "cloudvip move")
    wait_until("the move", lambda: pair.holder == other(old))
    lab.control.add_fault(fault)
    try:
        with Probe(plan_targets(lab.control.status()), interval_ms=100) as probe:
            wait_until("five minutes", lambda: probe.measure(probe.targets[0]).sent >= 3000, 400)
    finally:
        lab.control.clear_faults()

    measured = [probe.measure(target) for target in probe.targets]
    assert [each.lost - each.late for each in measured] == [0] * len(measured)
    assert measured[0].hosts == (other(old),)


@pytest.mark.thorough
@on(ALL[1], ALL[3])
def test_a_vip_with_an_elastic_ip_and_a_routed_one_come_and_go_and_the_first_loses_nothing(pair):
    lab = pair.lab
    pair.wait_until_well()
    lab.sh(pair.holder, "cloudvip move" if pair.holder == "n1" else "true")
    wait_until("the move", lambda: pair.holder == "n2")
    before, new = pair.everything(), [{"name": "shop", "address": "10.10.1.51/24", "public_ip": True}]
    new.append({"name": "far", "address": "198.18.7.7/32"})

    with Probe(plan_targets(lab.control.status())) as probe:
        pair.vips += new
        assert pair.run("site.yml", "--check", "--diff").changed["n1"] > 0
        assert pair.everything() == before
        assert ELASTIC_IP in pair.run("playbooks/vips.yml").output
        answers = [ask("client", address) for address in ("10.10.1.51", "198.18.7.7")]
        for vip in new:
            vip["state"] = "absent"
        pair.run("playbooks/vips.yml")
    del pair.vips[-2:]

    assert answers == ["n2", "n2"]
    assert probe.measure(probe.targets[0]).lost == 0
    assert pair.everything() == before


@pytest.mark.thorough
@on(*ALL[2:])
def test_the_drill_tries_the_assumptions(pair, tmp_path):
    address = {"address": "10.10.1.99", "nat": "10.99.0.99"}[pair.kind]

    drill = extra(
        drill_kind="assumptions", drill_prober="client", drill_report=f"{tmp_path}/d", aws_free_address=address
    )
    play = pair.run("playbooks/drill.yml", *as_host("client", tmp_path), *drill)

    assert "One call moves it to the other node." in play.output
    assert address not in str(pair.everything())


@pytest.mark.thorough
@on(ALL[1])
def test_of_a_split_pair_with_fencing_one_node_stops_the_other(pair):
    pair.settings["cloudvip_fencing"] = "aws"
    pair.run("site.yml")

    for kind in ("hang", "partition"):
        pair.wait_until_well()
        report = pair.lab.drill(kind)

        assert report["ok"]
        assert report["fenced"]


@pytest.mark.thorough
@on(*ALL)
def test_teardown_leaves_nothing(pair):
    pair.run("playbooks/teardown.yml", *extra(cloudvip_teardown=pair.cluster))

    wait_until("an account as it was", lambda: pair.everything() == pair.at_first)
    files = "grep -rl -i 'ansible managed\\|cloudvip' /etc/systemd/network /etc/cloud /etc/systemd/system"
    assert [pair.lab.sh(node, files, check=False) for node in ("n1", "n2")] == ["", ""]
