# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark's set-up: its inventories, and a fair run of each contender."""

import json
import re
import socket
import subprocess
from collections import Counter
from ipaddress import IPv4Address
from types import SimpleNamespace

import pytest
import yaml

from bench import adverts, failover, rig
from bench.failover import COUNTS, HOLDER, SUCCESSOR, TIMERS, TUTORIAL
from bench.measures import turns
from lab import topology

SHAPE = topology.load(str(rig.ROOT / "bench/topology.yml"))
VIPS = [f"10.20.1.{101 + n}" for n in range(10)]
MACHINES = {name: SHAPE.instance(name) for name in (HOLDER, SUCCESSOR)}
CONFIG = {"vrrp": {"main": 77}, "groups": {"main": {"revision": "a", "vips": [{"address": vip} for vip in VIPS]}}}


def test_the_repository_has_every_file_that_the_benchmark_names():
    source = "".join(file.read_text() for file in (rig.ROOT / "bench").glob("*.py")).replace('" / "', "/")
    named = re.findall(r'ROOT / "(?!\.cache)([^"]+)"', source)

    assert "bench/topology.yml" in named
    assert [path for path in named if not (rig.ROOT / path).exists()] == []


@pytest.mark.parametrize(
    ("inventory", "group", "by_subnet"),
    [("inventory", "steady", [11, 11, 10]), ("inventory_failover", "failover", [max(COUNTS)])],
)
def test_each_benchmark_inventory_matches_the_addresses_of_the_topology(inventory, group, by_subnet):
    folder = rig.ROOT / "bench" / inventory
    hosts = yaml.safe_load((folder / "hosts.yml").read_text())["cloudvip"]["children"][group]["hosts"]
    variables = yaml.safe_load((folder / f"group_vars/{group}.yml").read_text())
    addresses = {IPv4Address(vip["address"]) for vip in variables["cloudvip_vips"]}
    vips = Counter(subnet.name for subnet in SHAPE.subnets for address in addresses if address in subnet.cidr)

    assert sorted(vips.values(), reverse=True) == by_subnet
    if group == "failover":
        assert (variables["cloudvip_engine"], *vips) == ("keepalived", SHAPE.clients[0].vnics[0].subnet)
    assert all(host["ansible_host"] == str(SHAPE.instance(name).vnics[0].address) for name, host in hosts.items())


def test_cloudvip_and_the_baseline_take_turns_to_be_measured_first():
    order = []
    turns(4, lambda: order.append("ours"), lambda: order.append("theirs"))
    assert order == ["ours", "theirs", "theirs", "ours"] * 2


def test_injected_latency_is_cleared_when_a_measurement_times_out(monkeypatch, tmp_path):
    monkeypatch.setattr(rig, "CACHE", tmp_path)
    bench, faults, seen = rig.Rig(), [], []
    bench.control = SimpleNamespace(add_fault=faults.append, clear_faults=faults.clear)

    with pytest.raises(rig.BenchError, match="a claim: not within 0 s"), bench.latency(150, "n2"):
        failover.until(lambda: seen.extend(faults), "a claim", 0)

    assert ({(fault["latency_ms"], fault["node"]) for fault in seen}, faults) == ({(150, "n2")}, [])


@pytest.mark.parametrize(
    ("node", "peer", "role"), [(HOLDER, SUCCESSOR, ("MASTER", 200)), (SUCCESSOR, HOLDER, ("BACKUP", 100))]
)
def test_the_baseline_keepalived_conf_has_a_fixed_master_and_moves_the_vips_by_a_notify_script(node, peer, role):
    text = " ".join(failover.tutorial_configuration(MACHINES[node], MACHINES[peer]).split())
    own, other = (MACHINES[name].vnics[0].address for name in (node, peer))

    for words in (f"state {role[0]}", f"priority {role[1]}", "advert_int 1", "track_interface { ens3 ens5 ens6 }"):
        assert words in text
    for words in (f"unicast_src_ip {own}", f"unicast_peer {{ {other} }}", "notify_master /root/claim-vips"):
        assert words in text
    assert "virtual_ipaddress" not in text


def test_the_baseline_script_moves_one_vip_after_the_other_with_the_oci_cli():
    script = failover.tutorial_script("vnic-n2", VIPS).replace(rig.CLI, "echo $OCI_CLI_AUTH")
    said = subprocess.check_output(["/bin/sh", "-c", script], env={}, text=True)
    command = "instance_principal network vnic assign-private-ip --vnic-id vnic-n2 --ip-address"
    assert said.splitlines() == [f"{command} {vip} --unassign-if-already-assigned" for vip in VIPS]


def test_trimming_config_json_to_fewer_vips_changes_its_vip_checksum_and_keeps_its_vrrp_settings():
    cut = [json.loads(failover.with_vips(json.dumps(CONFIG), VIPS[:count])) for count in COUNTS]
    assert len({config["groups"]["main"]["revision"] for config in cut}) == len(COUNTS)
    assert (cut[0]["vrrp"], cut[0]["groups"]["main"]["vips"]) == (CONFIG["vrrp"], [{"address": VIPS[0]}])


def test_cloudvip_and_the_baseline_run_one_at_a_time_and_are_ready_before_each_measured_failover():
    log, vnic = [], SimpleNamespace(interface="ens3", vnic_id="vnic", address="")

    def node(name):
        def sh(command, data=b""):
            log.append(f"{name}: {command}" + f" [{data.count(b'10.20.1.')}]" * (rig.CONFIG in command))
            return "0"

        return SimpleNamespace(sh=sh)

    pair = SimpleNamespace(
        machines={name: SimpleNamespace(name=name, vnics=[vnic]) for name in MACHINES},
        nodes={name: node(name) for name in MACHINES},
        vips=[SimpleNamespace(address=vip) for vip in VIPS],
        configurations=dict.fromkeys(MACHINES, json.dumps(CONFIG)),
        keepalived={name: dict.fromkeys(MACHINES, "") for name in TIMERS},
        hear=lambda: log.append("heard"),
        held=lambda count: not log.append(f"holds {count}"),
        put_away=lambda vips: log.append(f"gets {len(vips)}"),
        fail_over=lambda count: log.append(f"fails with {count}"),
    )
    results = failover.failovers(pair, 2)

    assert [(r.contender, r.vips, len(r.outages)) for r in results] == [
        (name, count, 2) for name in (TUTORIAL, *TIMERS) for count in COUNTS
    ]
    # The playbook has left keepalived running.
    running, text = set(MACHINES), "\n".join(log)
    for name, verb in re.findall(r"(n.): (?:systemctl |cat > /etc/)(stop|start|restart|) ?keepalived", text):
        assert verb or not running, "a contender was configured while another one ran"
        (running.add if "start" in verb else running.discard)(name)
    assert not running
    # In the tutorial's set-up, the standby would claim the VIPs if keepalived stopped on the holder first.
    assert re.findall(r"(n.): systemctl stop keepalived\n", text) == [SUCCESSOR, HOLDER] * 2
    tutorial = r"(?:.* && systemctl stop cloudvip-vrrp\n){2}heard\n(?:.* pgrep .*\n){2}gets (\d+)\nfails with \1\n"
    ours = r"\[(\d+)\]\n.* \[\1\]\n(?:.* start keepalived\n){2}.* apply\nholds \1\nfails with \1\n"
    assert list(map(int, re.findall(tutorial, text))) == [*COUNTS] * 2
    assert list(map(int, re.findall(ours, text))) == [*COUNTS] * 2 * len(TIMERS)


def test_the_advert_interval_is_timed_between_two_adverts_and_ignores_health_messages():
    header = b"\x45" + bytes(19)
    advert, health = header + b"\x31\x33", header + b"\x30\x00cloudvip!{}"
    here, there = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM)
    with here, there:
        for packet in (advert, advert, health, advert):
            there.send(packet)
        heard = adverts.listen(here)
        assert 0 <= heard["interval"] < heard["at"]
        here.settimeout(0.001)
        with pytest.raises(TimeoutError):
            adverts.listen(here)
