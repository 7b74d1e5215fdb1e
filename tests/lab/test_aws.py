# SPDX-License-Identifier: GPL-3.0-or-later
"""AWS: a NAT pair in two zones, and a pair with an address in one zone. With Pacemaker, the latter has fencing."""

import subprocess
import time

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._aws.session import AwsSession

from lab import paths
from lab.aws.account import stable_id
from lab.aws.api import STALE
from lab.connections import held
from lab.fabric.plan import port_name
from lab.probe import Probe, client_socket, plan_targets
from tests.lab import sites
from tests.lab.conftest import ENGINES, other, wait_until
from tests.lab.inventories import as_host, extra
from tests.lab.sites import NODES, ask
from tests.lab.turns import turn

ELASTIC_IP = "198.51.100.129"


class Pair(sites.Pair):
    def everything(self):
        """The objects of the account."""
        files = {"config_file": str(paths.STATE / "aws/config"), "ca_bundle": str(paths.STATE / "pki/ca.pem")}
        aws = AwsSession({"profile": "admin", "region": None, "timeout": 30, **files})
        kinds = ("NetworkInterfaces", "RouteTables", "SecurityGroups", "Addresses", "IamInstanceProfileAssociations")
        found = {kind: aws.find(kind, {}) for kind in kinds}
        subnets = [each["SubnetId"] for each in aws.find("Subnets", {})]
        reserved = [aws.call("ec2:GetSubnetCidrReservations", {"SubnetId": each}) for each in subnets]
        role = aws.get("GetRole", RoleName=f"cloudvip-{self.cluster}-{stable_id('vpc', 'lab')}")
        return found, [each["SubnetIpv4CidrReservations"] for each in reserved], bool(role)


@pytest.fixture
def nat(lab, tmp_path):
    return Pair(lab, tmp_path, "nat", "keepalived").restore()


@pytest.fixture
def engine():
    """The engine of the fixture `address`, unless a test has this parameter."""
    return "pacemaker"


@pytest.fixture
def address(lab, tmp_path, engine):
    pair = Pair(lab, tmp_path, "address", engine)
    if engine == "pacemaker":
        pair.settings["cloudvip_fencing"] = "aws"
    return pair.restore()


def assert_assumptions_hold(pair, free_address, directory):
    drill = extra(
        drill_kind="assumptions", drill_prober="client", drill_report=f"{directory}/d", aws_free_address=free_address
    )
    play = pair.run("playbooks/drill.yml", *as_host("client", directory), *drill)

    assert "One call moves it to the other node." in play.output
    assert free_address not in str(pair.everything())


def assert_teardown_leaves_nothing(pair):
    pair.tear_down()

    files = "grep -rl -i 'ansible managed\\|cloudvip' /etc/systemd/network /etc/cloud /etc/systemd/system"
    assert [pair.lab.sh(node, files, check=False) for node in NODES] == ["", ""]
    # EC2's reads lag behind its writes by this time.
    time.sleep(STALE)
    left = pair.everything()
    pair.lab.reset()
    assert left == pair.everything()


def test_connections_through_a_nat_pair_survive_a_power_cut_and_a_planned_move(nat):
    lab, old = nat.lab, nat.holder
    with held(lab.control.status().flows[0], 200) as connections:
        nat.wait_until_well(200)
        lab.control.nemesis("kill", old)
        wait_until("a takeover", lambda: nat.holder == other(old))
        after_the_cut = connections.survival()
        assert ask("internet", ELASTIC_IP) == other(old)
        lab.control.nemesis("start", old)
        nat.wait_until_well(200)
        lab.sh(other(old), "cloudvip move")
        wait_until("the move", lambda: nat.holder == old)

        assert (after_the_cut.survived, connections.survival().survived) == (200, 200)


@pytest.mark.usefixtures("nat")
def test_a_client_behind_the_nat_pair_learns_of_a_smaller_mtu_on_the_internet():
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
def test_a_planned_move_of_a_nat_pair_loses_no_probe_to_its_vip(nat):
    # Packets through the pair need a route and an Elastic IP, which do not turn in the same instant.
    nat.move(["vip"])


@pytest.mark.thorough
@turn("AWS NAT pair's drill and teardown")
@pytest.mark.rotate("engine")
@pytest.mark.parametrize("engine", ENGINES)
def test_a_nat_pair_needs_no_second_run_passes_the_drill_and_leaves_nothing(lab, engine, tmp_path):
    nat = Pair(lab, tmp_path, "nat", engine).restore()
    assert set(nat.run("site.yml").changed.values()) == {0}
    assert_assumptions_hold(nat, "10.99.0.99", tmp_path)
    assert_teardown_leaves_nothing(nat)


@pytest.mark.thorough
@turn("AWS address pair")
@pytest.mark.rotate("engine")
class TestAnAddressInOneZone:
    @pytest.mark.parametrize("engine", sorted(ENGINES))
    def test_a_vip_with_an_elastic_ip_and_a_routed_one_come_and_go_and_the_first_loses_nothing(self, address):
        pair = address
        # The playbook creates addresses on the first node, so the holder has to fetch them.
        for _ in range({"n1": 1, "n2": 2}[pair.holder]):
            pair.move()
        before, new = pair.everything(), [{"name": "shop", "address": "10.10.1.51/24", "public_ip": True}]
        new.append({"name": "far", "address": "198.18.7.7/32"})

        with Probe(plan_targets(pair.lab.control.status())) as probe:
            pair.vips += new
            assert pair.run("site.yml", "--check", "--diff").changed["n1"] > 0
            assert pair.everything() == before
            assert ELASTIC_IP in pair.run("playbooks/vips.yml").output
            answers = [ask("client", each) for each in ("10.10.1.51", "198.18.7.7")]
            for vip in new:
                vip["state"] = "absent"
            pair.run("playbooks/vips.yml")

        assert answers == ["n2", "n2"]
        assert probe.measure(probe.targets[0]).lost == 0
        assert pair.everything() == before

    @pytest.mark.parametrize("engine", ["pacemaker"])
    @pytest.mark.rotate("fault")
    @pytest.mark.parametrize("fault", ["partition", "hang"])
    def test_one_node_of_a_split_pair_stops_the_other(self, address, fault):
        report = address.lab.drill(fault)

        assert report["ok"], report["problems"]
        assert report["fenced"]

    @pytest.mark.parametrize("engine", sorted(ENGINES))
    def test_the_drill_tries_the_assumptions_and_teardown_leaves_nothing(self, address, tmp_path):
        assert_assumptions_hold(address, "10.10.1.99", tmp_path)
        assert_teardown_leaves_nothing(address)


@pytest.mark.long
@pytest.mark.parametrize("site", ["nat", "address"])
@pytest.mark.parametrize(
    "fault",
    [
        {"effect": "drop", "service": "api"},
        {"effect": "status", "service": "api", "status": 503, "code": "RequestLimitExceeded"},
        {"effect": "stale_reads", "delay_s": 300},
    ],
    ids=["down", "throttled", "stale"],
)
def test_nothing_moves_and_nothing_is_released_in_five_minutes_of_trouble(request, site, fault):
    pair = request.getfixturevalue(site)
    lab, old = pair.lab, pair.holder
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
