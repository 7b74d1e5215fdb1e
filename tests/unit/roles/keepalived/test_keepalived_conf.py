# SPDX-License-Identifier: GPL-3.0-or-later
"""The rendered keepalived.conf and the systemd units of the role `keepalived`."""

from __future__ import annotations

from collections import ChainMap
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.instances import keepalived_instances
from jinja2 import Environment, FileSystemLoader, StrictUndefined

ROOT = Path(__file__).parents[4]
ROLE = ROOT / "roles/keepalived"
PROFILES = yaml.safe_load((ROLE / "vars/main.yml").read_text())["__keepalived_profiles"]
KEYWORDS = ["down_timer_adverts"]
NODES = ["vr1", "vr2", "vr3"]
MACS = {"ens3": "02:00:17:00:00:03", "ens5": "02:00:17:00:00:05"}
CHECK = {
    "name": "web",
    "type": "tcp",
    "port": 80,
    "host": "127.0.0.1",
    "interval": 3,
    "timeout": 2,
    "fall": 4,
    "rise": 5,
}
Block = dict[str, Any]


def template(name: str, **variables: Any) -> str:
    environment = Environment(loader=FileSystemLoader(ROLE / "templates"), trim_blocks=True, undefined=StrictUndefined)
    environment.filters["comment"] = lambda text: f"# {text}"
    environment.filters["combine"] = lambda dictionaries: dict(ChainMap(*dictionaries))
    environment.globals["__keepalived_plan"] = {
        "consumer": {"timeout": 30, "interval": 2, "fall": 15},
        "reload": {"delay": 4, "timeout": 94},
    }
    return environment.get_template(name).render(ansible_managed="managed", **variables)


def model(*checks: Block, interfaces: tuple[str, ...] = ("ens3", "ens5")) -> Block:
    vips = [{"bindings": {node: {"interface": name, "mac": MACS[name]} for node in NODES}} for name in interfaces]
    return {
        "nodes": NODES,
        "addresses": {node: f"10.0.0.{number}" for number, node in enumerate(NODES, 11)},
        "interfaces": dict.fromkeys(NODES, "ens3"),
        "checks": list(checks),
        "groups": [
            {"name": name, "preferred_node": None, "virtual_router_id": number, "vips": vips}
            for number, name in enumerate(("main", "other"), 77)
        ],
    }


def written(
    wanted: Block, node: str = "vr1", profile: str = "fast", preempt_delay: int | None = None, known: Any = KEYWORDS
) -> str:
    """The text of keepalived.conf."""
    instances = keepalived_instances(wanted, node, **PROFILES[profile], preempt_delay=preempt_delay, known=[known])
    return template(
        "keepalived.conf.j2",
        inventory_hostname=node,
        keepalived_startup_delay=2,
        keepalived_model=wanted,
        __keepalived_instances=instances,
    )


def conf(wanted: Block, **options: Any) -> Block:
    """Parse the rendered keepalived.conf into nested dictionaries, keyed by keyword or by a block's first line."""
    text = written(wanted, **options)
    lines = [line.strip() for line in text.splitlines()]
    top: Block = {}
    stack = [top]
    for line in (line for line in lines if line and not line.startswith("#")):
        if line.endswith(" {"):
            assert line not in stack[-1]
            stack.append(stack[-1].setdefault(line.removesuffix(" {"), {}))
        elif line == "}":
            stack.pop()
        else:
            word, _, rest = (line, "", "") if line.startswith("include") else line.partition(" ")
            assert word not in stack[-1]
            stack[-1][word] = rest
    assert stack == [top]
    return top


def main(wanted: Block | None = None, **options: Any) -> Block:
    """The instance of the group main."""
    found: Block = conf(wanted or model(), **options)["vrrp_instance main"]
    return found


@pytest.mark.parametrize(("profile", "seconds"), [("fast", 0.5), ("balanced", 1.2), ("tolerant", 20)])
@pytest.mark.parametrize("known", [KEYWORDS, []])
def test_the_vrrp_master_down_interval_matches_the_configured_timing_profile(
    profile: str, seconds: float, known: list[str]
) -> None:
    found = main(profile=profile, known=known)

    silence = float(found["advert_int"]) * int(found.get("down_timer_adverts", 3))
    assert seconds <= round(silence, 6) < seconds + 0.03


def test_every_instance_starts_as_backup_and_does_not_preempt() -> None:
    found = [main(node=node) for node in NODES]

    assert {instance["state"] for instance in found} == {"BACKUP"}
    assert all("nopreempt" in instance and "preempt_delay" not in instance for instance in found)


def test_preempt_delay_replaces_nopreempt() -> None:
    found = main(preempt_delay=300)

    assert found["preempt_delay"] == "300"
    assert "nopreempt" not in found


def test_keywords_that_the_installed_keepalived_lacks_are_omitted() -> None:
    assert main().keys() >= set(KEYWORDS)
    assert not main(known=[]).keys() & set(KEYWORDS)


def test_a_vrrp_instance_has_only_a_dummy_address_on_loopback_and_none_of_the_real_vips() -> None:
    found = conf(model())

    assert {name: list(block["virtual_ipaddress"].items()) for name, block in found.items() if "instance" in name} == {
        "vrrp_instance main": [("192.0.2.77/32", "dev lo scope host no_track")],
        "vrrp_instance other": [("192.0.2.78/32", "dev lo scope host no_track")],
    }
    assert found["vrrp_instance main"]["virtual_router_id"] == "77"


def test_adverts_are_exchanged_by_unicast_with_the_other_nodes_only() -> None:
    found = conf(model(), node="vr2")

    assert list(found["vrrp_instance main"]["unicast_peer"]) == ["10.0.0.11", "10.0.0.13"]
    assert found["vrrp_instance main"]["unicast_src_ip"] == "10.0.0.12"
    assert found["global_defs"].keys() >= {"vrrp_check_unicast_src"}
    assert found["global_defs"]["vrrp_version"] == "3"


def test_keepalived_writes_vrrp_state_changes_to_cloudvip_s_notify_fifo() -> None:
    assert conf(model())["global_defs"]["vrrp_notify_fifo"] == "/run/cloudvip/vrrp.fifo"


def test_an_instance_does_not_go_into_fault_for_the_link_of_one_vip() -> None:
    assert "track_interface" not in main()


def test_interfaces_are_identified_by_ip_or_mac_address_to_survive_a_rename() -> None:
    found = conf(model())

    assert list(found) >= ["$address_10_0_0_11=ens3", "$mac_020017000005=ens5", "include /run/cloudvip/interfaces.conf"]
    assert found["vrrp_instance main"]["interface"] == "$address_10_0_0_11"


def test_every_instance_tracks_a_script_for_each_health_check() -> None:
    found = conf(model(CHECK))

    assert found["vrrp_script web"] == {
        "script": '"/usr/sbin/cloudvip check --optional web"',
        "interval": "3",
        # A busy node may take long to start the program, which ends the check itself after two seconds.
        "timeout": "12",
        "fall": "4",
        "rise": "5",
    }
    assert all(
        list(found[f"vrrp_instance {name}"]["track_script"]) == ["cloudvip_consumer", "web"]
        for name in ("main", "other")
    )


def test_only_the_instance_of_its_group_tracks_a_check_with_a_group() -> None:
    found = conf(model(CHECK, {**CHECK, "name": "api", "group": "other"}))

    assert list(found["vrrp_instance main"]["track_script"]) == ["cloudvip_consumer", "web"]
    assert list(found["vrrp_instance other"]["track_script"]) == ["cloudvip_consumer", "web", "api"]
    assert "vrrp_script api" in found


def test_a_first_master_that_starts_without_a_group_has_no_unused_script() -> None:
    wanted = model({**CHECK, "group": "other"})

    assert "vrrp_script web" not in conf({**wanted, "groups": wanted["groups"][:1]})


def test_every_instance_tracks_whether_the_fifo_consumer_is_running() -> None:
    script = conf(model())["vrrp_script cloudvip_consumer"]["script"]

    assert script == '"/usr/bin/env systemctl is-active --quiet cloudvip-vrrp.service"'
    assert list(main()["track_script"]) == ["cloudvip_consumer"]


def test_the_track_script_and_the_systemd_watchdog_of_the_fifo_consumer_have_the_same_timeout() -> None:
    check = conf(model())["vrrp_script cloudvip_consumer"]

    assert int(check["timeout"]) == int(check["interval"]) * int(check["fall"]) == 30
    assert settings("cloudvip-vrrp.service.j2")["WatchdogSec"] == ["30"]


def test_check_scripts_run_as_an_unprivileged_user() -> None:
    assert conf(model(CHECK))["global_defs"].keys() >= {"enable_script_security"}
    assert conf(model(CHECK))["global_defs"]["script_user"] == "keepalived_script"


def settings(name: str, **extra: object) -> dict[str, list[str]]:
    """Render a unit, and return the list of values of each setting."""
    found: dict[str, list[str]] = {}
    for line in template(name, keepalived_model={**model(), **extra}, inventory_hostname="vr1").splitlines():
        key, separator, value = line.partition("=")
        if separator and not line.startswith("#"):
            found.setdefault(key, []).extend(value.split())
    return found


def test_the_fifo_consumer_is_always_restarted_and_its_exit_does_not_stop_keepalived() -> None:
    unit, keepalived = settings("cloudvip-vrrp.service.j2"), settings("cloudvip.conf.j2")

    assert (unit["Restart"], unit["StartLimitIntervalSec"]) == (["always"], ["0"])
    assert keepalived["Wants"] == keepalived["After"] == ["cloudvip-vrrp.service"]
    assert not keepalived.keys() & {"Requires", "BindsTo", "PartOf", "Requisite"}


def test_keepalived_starts_only_with_the_fifo_consumer_and_is_always_restarted() -> None:
    keepalived = settings("cloudvip.conf.j2")

    assert "cloudvip-vrrp.service" in keepalived["ExecStartPre"]
    assert (keepalived["Restart"], keepalived["StartLimitIntervalSec"]) == (["always"], ["0"])


def test_the_unit_s_rttime_limit_is_below_keepalived_s_own_so_that_a_reload_cannot_get_it_killed() -> None:
    soft, hard = settings("cloudvip.conf.j2")["LimitRTTIME"][0].split(":")

    assert (soft, hard) == ("500ms", "1s")
    assert int(conf(model())["global_defs"]["vrrp_rlimit_rttime"]) > 1_000_000


def test_keepalived_conf_never_resets_track_files_and_a_reload_waits_for_the_startup_delay() -> None:
    unit = settings("cloudvip.conf.j2")

    assert "init_file" not in written(model())
    assert "+ 4 > /run/cloudvip/vrrp-reloadable" in " ".join(unit["ExecStartPost"])
    assert "/run/cloudvip/vrrp-reloadable" in " ".join(unit["ExecReload"][: unit["ExecReload"].index("-HUP")])


def test_the_fifo_consumer_has_only_network_capabilities_and_a_read_only_file_system() -> None:
    unit = settings("cloudvip-vrrp.service.j2")

    assert unit["CapabilityBoundingSet"] == ["CAP_NET_ADMIN", "CAP_NET_RAW"]
    assert (unit["ProtectSystem"], unit["ReadWritePaths"]) == (["strict"], ["/run/cloudvip"])


def test_only_the_loss_of_a_heartbeat_link_leaves_an_instance_out_of_the_fault_state() -> None:
    assert "dont_track_primary" in main({**model(), "heartbeat_links": NODES})
    assert "dont_track_primary" not in main()
