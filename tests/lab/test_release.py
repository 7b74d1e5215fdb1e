# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters that a released version has built get today's version by the next run, and their users notice nothing."""

from __future__ import annotations

import contextlib
import json
import re
import time
from pathlib import Path

import pytest

from lab.aws import bystanders
from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.probe import Probe, plan_targets
from tests.json_keys import paths
from tests.lab.conftest import ENGINES, ROOT, Lab, other, wait_until
from tests.lab.inventories import extra, unpack
from tests.lab.routers import Routers, leftovers, with_the_vendor
from tests.lab.test_aws import Pair, ask
from tests.lab.turns import turn
from tests.lab.web import WANTED, install_service, listening, pid

NODES = ("n1", "n2")
# The VIP with which the service runs.
SERVED = "10.10.1.50"
DAMPING = "ls /run/cloudvip-health; cibadmin --query --scope constraints | grep cloudvip-damping"


def in_rotation(test):
    """Run at most one thorough upgrade under a seed, because each builds a cluster."""
    return turn("further upgrades")(pytest.mark.rotate(pool="releases")(test))


def released(lab: Lab, commit: str, checkout: Path, engine: str, cloud: str = "oci", **variables) -> str:
    """Unpack a released version and start two bare nodes. Return the inventory of a pair with two VIP groups."""
    unpack(commit, checkout)
    public = {"public_ip": True, "tags": {"team": "shop"}} if cloud == "oci" else {}
    variables |= {
        "cloudvip_engine": engine,
        "cloudvip_cloud": cloud,
        # On a busy machine, a node may be silent for a while, and the released version's check may start late.
        "cloudvip_profile": "tolerant",
        "cloudvip_checks": [{"name": "ssh", "type": "tcp", "port": 22, "interval": 10, "timeout": 10}],
        "cloudvip_vips": [
            {"name": "web", "address": SERVED, "prefix": 24, **public},
            {"name": "api", "address": "10.10.1.51", "prefix": 24},
            {"name": "db", "address": "10.10.1.52", "prefix": 24, "group": "db", "preferred_node": "n2"},
        ],
    }
    (checkout / "inventory/lab-pair/group_vars/pair.yml").write_text(json.dumps(variables))
    lab.down()
    lab.run("up", "--cloud", cloud, "--topology", "pair", "--preinstalled")
    return str(checkout / "inventory/lab-pair")


def objects(lab: Lab) -> set[str]:
    """The OCIDs of all that is in the cloud."""
    network, identity = lab.network(), lab.identity()
    listed = (
        lab.control.raw_status(),
        network.list_public_ips("REGION", COMPARTMENT_ID).data,
        network.list_network_security_groups(compartment_id=COMPARTMENT_ID).data,
        identity.list_dynamic_groups(TENANCY_ID).data,
        identity.list_policies(COMPARTMENT_ID).data,
    )
    return set(re.findall(r"ocid1\.[\w.-]+", str(listed)))


def take_over(lab: Lab, inventory: str, in_cloud: bool = True, vips: int = 3) -> None:
    """Run today's version twice, and insist that no VIP moves or loses a packet. in_cloud: in Oracle Cloud."""
    lab.control.clear_faults()
    holders, since = lab.holders(), time.monotonic_ns()
    before = objects(lab) if in_cloud else set()
    targets = plan_targets(lab.control.status())

    with Probe(targets) as probe:
        lab.converge(inventory)
    measured = {target.name: probe.measure(target) for target in targets}

    assert len(holders) == vips <= len(targets)
    assert all(m.sent > 500 for m in measured.values())
    assert {name: m.lost for name, m in measured.items() if m.lost} == {}
    assert [event for event in lab.control.events(since) if event["kind"] == "moved"] == []
    assert lab.holders() == holders
    assert not in_cloud or before - objects(lab) == set()

    again = lab.converge(inventory)
    assert set(again.changed.values()) == {0}, again.output
    assert "Converge |" not in again.output, "a gate stays open"


def start_damping(lab: Lab, holder: str) -> None:
    """Bring version 0.4.0 to its limit of failures, at which it mutes keepalived's checks or bans the services."""
    times = json.dumps({"times": [time.time()] * 3})
    for node in NODES:
        for counter in ("check-main", "check-db", "service-main"):
            lab.sh(node, f"echo '{times}' >/run/cloudvip/damping-{counter}.json")
        lab.sh(node, "rm -f /run/cloudvip/service-failures-main.json")
    wait_until("the damping", lambda: lab.sh(holder, DAMPING, check=False), 60)


def history(lab: Lab, node: str) -> list[dict]:
    return json.loads(lab.sh(node, "cloudvip history --json"))


@pytest.mark.thorough
@in_rotation
@pytest.mark.rotate("commit", "cloud", "engine")
@pytest.mark.release(commit="d1d1889", engine="keepalived")
@pytest.mark.parametrize("engine", ENGINES)
# In a plain network, the claims of 766c948 identify interfaces by their MAC address.
@pytest.mark.parametrize(("commit", "cloud"), [("d1d1889", "oci"), ("766c948", "none")])
def test_a_pair_of_an_early_release_is_taken_over(lab, tmp_path, commit, cloud, engine):
    inventory = released(lab, commit, tmp_path, engine, cloud)
    lab.converge(inventory, checkout=tmp_path)

    take_over(lab, inventory, in_cloud=cloud == "oci")


@in_rotation
@pytest.mark.rotate("commit", "engine")
@pytest.mark.release(commit="766c948", engine="pacemaker")
@pytest.mark.parametrize(
    ("commit", "engine"),
    [
        ("9108459b", "pacemaker"),
        *(pytest.param("8c6c1723", engine, marks=pytest.mark.thorough) for engine in ENGINES),
        pytest.param("9108459b", "keepalived", marks=pytest.mark.thorough),
        *(pytest.param(commit, e, marks=pytest.mark.thorough) for commit in ("41aa3d85", "766c948") for e in ENGINES),
    ],
)
def test_a_pair_with_a_service_a_hook_fencing_and_a_history_is_taken_over(lab, tmp_path, commit, engine):
    fencing = {"cloudvip_fencing": "oci"} if engine == "pacemaker" else {}
    services = [{**service, "group": "main"} for service in WANTED["cloudvip_services"]]
    inventory = released(lab, commit, tmp_path, engine, **{**WANTED, **fencing, "cloudvip_services": services})
    for node in NODES:
        install_service(lab, node)
    lab.suit_old_releases()
    with listening() as hook:
        lab.converge(inventory, checkout=tmp_path)
        old = lab.holders()[SERVED]
        processes = {node: pid(lab, node) for node in NODES}
        events = {node: history(lab, node) for node in NODES}
        assert [node for node in NODES if processes[node]] == [old]
        assert events[old]
        if commit == "9108459b":
            start_damping(lab, old)

        take_over(lab, inventory)

        assert lab.sh(old, DAMPING, check=False) == ""
        assert {node: pid(lab, node) for node in NODES} == processes
        assert {node: history(lab, node) for node in NODES} == events
        assert not fencing or "allowed" in lab.sh("n1", "cloudvip doctor --verbose | grep 'fencing of n2'")
        hook.told.clear()
        lab.control.nemesis("kill", old)
        wait_until("the service on the other node", lambda: pid(lab, other(old)), 90)
        wait_until("the hook to be called", lambda: f"moved {other(old)}" in hook.words())


@contextlib.contextmanager
def answers_keep_their_keys(lab, nodes):
    def keys():
        said = {
            (node, word): lab.sh(node, f"cloudvip {word} --json") for node in nodes for word in ("status", "history")
        }
        return {(*asked, key) for asked, answer in said.items() for key in paths(json.loads(answer))}

    before = keys()
    yield
    assert before - keys() == set()


@pytest.mark.thorough
@in_rotation
@pytest.mark.rotate("commit", "engine")
@pytest.mark.release(commit="41aa3d85")
@pytest.mark.release(commit="9108459b")
@pytest.mark.release(commit="8c6c1723")
@pytest.mark.parametrize(
    ("commit", "engine"),
    [("00ddd675", "keepalived"), ("9108459b", "keepalived"), ("41aa3d85", "pacemaker"), ("8c6c1723", "pacemaker")],
)
def test_routers_with_customers_routes_and_a_public_ip_are_taken_over(lab, tmp_path, commit, engine):
    unpack(commit, tmp_path)
    routers = Routers(lab, tmp_path / "own", 2, engine, tmp_path)
    routers.settings["cloudvip_vips"][0]["public_ip"] = True
    routers.checkout = ROOT
    everybody = with_the_vendor("customer1", "customer2", "customer3")

    def routes():
        tables = [lab.network().get_route_table(table).data for table in routers.settings["route_tables"].values()]
        return {(table.id, rule.destination, rule.network_entity_id) for table in tables for rule in table.route_rules}

    def public_ips():
        found = lab.network().list_public_ips("REGION", COMPARTMENT_ID).data
        return {(each.id, each.ip_address, each.assigned_entity_id) for each in found}

    lab.down()
    lab.run("up", "--topology", "customers", "--nodes", "2", "--preinstalled")
    at_first = objects(lab)
    routers.run("site.yml", checkout=tmp_path)
    made = routes(), public_ips()
    assert [len(each) for each in made] == [4, 1]

    with routers.held(100) as connections:
        routers.wait_until_known(100)
        with answers_keep_their_keys(lab, routers.nodes):
            take_over(lab, str(routers.inventory))
            routers.wait_until_known(100)
        assert routers.reached() == everybody
        old = routers.cut_the_power()
        assert connections.survival().survived == 100
    assert routers.reached() == everybody
    assert (routes(), public_ips()) == made
    lab.control.nemesis("start", old)
    routers.wait_until_known(0)

    teardown = routers.run("playbooks/teardown.yml", *extra(cloudvip_teardown="vrouters"))

    # 00ddd675 does not tag the public IP that it creates. An untagged one stays, is free, and the user is told.
    left = public_ips()
    expected = [] if commit != "00ddd675" else [(True, None)]
    assert [(address in teardown.output, assigned) for _, address, assigned in left] == expected
    # The compartment's OCID appears only in the listing of such a public IP.
    assert objects(lab) == at_first.union(*({ocid, COMPARTMENT_ID} for ocid, _, _ in left))
    assert (routes(), lab.holders(), leftovers(lab, routers.nodes)) == (set(), {}, "")


@pytest.mark.thorough
@in_rotation
def test_a_pair_in_aws_with_fencing_an_elastic_ip_and_a_routed_vip_is_taken_over(lab, tmp_path):
    unpack("00ddd675", tmp_path)
    pair = Pair(lab, tmp_path / "own", "address", "pacemaker", tmp_path)
    pair.settings["cloudvip_fencing"] = "aws"
    pair.vips[0]["public_ip"] = True
    pair.vips.append({"name": "far", "address": "198.18.7.7/32"})

    def ids():
        return set(re.findall(r"\b[a-z-]+-[0-9a-f]{17}\b", str(pair.everything())))

    def elastic_ips():
        addresses = [each for each in pair.everything()[0]["Addresses"] if each not in bystanders.ELASTIC_IPS]
        return [(each["AllocationId"], each.get("PrivateIpAddress")) for each in addresses]

    def answering():
        return {ask("client", address) for address in ("10.10.1.50", "198.18.7.7")}

    lab.down()
    lab.run("up", "--cloud", "aws", "--topology", pair.topology, "--preinstalled")
    at_first = pair.everything()
    lab.suit_old_releases()
    pair.run("site.yml", checkout=tmp_path)
    pair.wait_until_well()
    old, made, elastic = pair.holder, ids(), elastic_ips()
    assert ([address for _, address in elastic], answering()) == (["10.10.1.50"], {old})

    with answers_keep_their_keys(lab, NODES):
        take_over(lab, str(pair.inventory), in_cloud=False, vips=2)
    assert made - ids() == set()
    assert "allowed" in lab.sh("n1", "cloudvip doctor --verbose | grep 'fencing of n2'")
    lab.control.nemesis("kill", old)
    wait_until("both VIPs on the other node", lambda: answering() == {other(old)}, 90)
    wait_until("the Elastic IP to follow", lambda: elastic_ips() == elastic)
    wait_until("the fencing to start it again", lambda: lab.control.power(old) == "RUNNING", 180)
    pair.wait_until_well()

    pair.run("playbooks/teardown.yml", *extra(cloudvip_teardown=pair.cluster))

    wait_until("an account as it was", lambda: pair.everything() == at_first)
    assert leftovers(lab, NODES) == ""
