# SPDX-License-Identifier: GPL-3.0-or-later
"""The obstacles to a takeover that the agent derives from the state of Pacemaker and keepalived."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from xml.etree import ElementTree

import pytest
from cloudvip.base import process
from cloudvip.base.findings import DEFECT
from cloudvip.base.process import ProcessError
from cloudvip.engines.engine import PERMANENT_KINDS, STANDBY, AgentResource, EngineStatus
from cloudvip.engines.keepalived import engine as keepalived
from cloudvip.engines.keepalived.adverts import Adverts
from cloudvip.engines.pacemaker import engine as pacemaker
from cloudvip.engines.pacemaker.crm_mon import find_obstacles
from cloudvip.engines.pacemaker.scheduler import Scheduler
from cloudvip.engines.registry import engine_status

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fake_selinux import SELinux
from tests.unit.agent.fakes import POD1, TRANSIT

# The output of `crm_mon --one-shot --include=all --output-as=xml` for a pair, without the parts that are not read.
WELL = """<pacemaker-result>
  <summary>
    <current_dc present="true" name="n1" with_quorum="true"/>
    <cluster_options stonith-enabled="false" no-quorum-policy="stop" maintenance-mode="false"/>
  </summary>
  <nodes>
    <node name="n1" id="1" online="true" standby="false" maintenance="false" pending="false" unclean="false"/>
    <node name="n2" id="2" online="true" standby="false" maintenance="false" pending="false" unclean="false"/>
  </nodes>
  <resources>
    <resource id="cloudvip-main" resource_agent="ocf:cloudvip:vips" role="Started" managed="true">
      <node name="n1" id="1"/>
    </resource>
    <resource id="web" resource_agent="systemd:nginx" role="Started" managed="false"/>
  </resources>
  <node_history>
    <node name="n2"><resource_history id="cloudvip-main" migration-threshold="1" fail-count="0"/></node>
  </node_history>
  <bans><ban id="other" resource="web" node="n2" weight="-1000000"/></bans>
</pacemaker-result>"""


CIB = """<cib><primitive id="cloudvip-main" provider="cloudvip" type="vips"><instance_attributes>
  <nvpair name="group" value="main"/><nvpair name="revision" value="r2"/>
</instance_attributes></primitive></cib>"""


def obstacles(text: str, node: str = "n2") -> list[str]:
    return [obstacle.text for obstacle in find_obstacles(ElementTree.fromstring(text), node)]


@pytest.mark.parametrize(
    ("well", "forgotten", "said"),
    [
        ('maintenance-mode="false"', 'maintenance-mode="true"', "the cluster is in maintenance mode"),
        ('id="2" online="true" standby="false"', 'id="2" online="true" standby="true"', "this node is in standby"),
        ('name="n2" id="2" online="true"', 'name="n2" id="2" online="false"', "this node is not a member"),
        ('with_quorum="true"', 'with_quorum="false"', "the cluster has no quorum"),
        ('role="Started" managed="true"', 'role="Started" managed="false"', "cloudvip-main is not managed"),
        ('managed="true"', 'managed="true" target_role="Stopped"', "cloudvip-main is to be stopped"),
        ('managed="true"', 'managed="true" target_role="stopped"', "cloudvip-main is to be stopped"),
        (
            'id="other" resource="web"',
            'id="cli-ban-cloudvip-main-on-n2" resource="cloudvip-main"',
            "cloudvip-main is banned from this node by the constraint cli-ban-cloudvip-main-on-n2",
        ),
        ('fail-count="0"', 'fail-count="INFINITY"', "cloudvip-main has failed on this node"),
    ],
)
def test_each_pacemaker_state_that_prevents_a_takeover_is_reported(well: str, forgotten: str, said: str) -> None:
    assert well in WELL
    (found,) = obstacles(WELL.replace(well, forgotten))
    assert found.startswith(said)


@pytest.fixture
def systemd(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """The state of each unit on a node with Pacemaker; all the cluster's are active at first."""
    units = dict.fromkeys(pacemaker.UNITS + keepalived.UNITS, "active")

    def run(argv: Sequence[str], *_input: object, **_: float) -> bytes:
        if argv[0] == "crm_simulate":
            then = units.get("then", "Started n2")
            return f"Revised Cluster Status:\n  * cloudvip-main\t(ocf:cloudvip:vips):\t {then}".encode()
        if "--property=UnitFileState" in argv:
            return units.get("file", "enabled").encode()
        if "--property=MainPID" in argv:
            return b"77"
        if argv[1] == "meta-data" and "agent" in units:
            raise ProcessError(units["agent"])
        if "list-jobs" in argv:
            return units.get("jobs", "").encode()
        if argv[0] == "systemctl":
            return "\n\n".join(units[unit] for unit in argv if unit in units).encode()
        if "active" not in units["pacemaker.service"]:
            raise ProcessError("crm_mon failed")
        return {"crm_node": "n2\n", "cibadmin": CIB}.get(argv[0], WELL).encode()

    monkeypatch.setattr(process, "run", run)
    monkeypatch.setattr(keepalived, "_MARK", str(tmp_path / "_KEEPALIVED_MARK"))
    monkeypatch.setattr(keepalived, "KEEPALIVED", str(tmp_path / "_KEEPALIVED_FILE"))
    monkeypatch.setattr(pacemaker, "_MARK", str(tmp_path / "_PACEMAKER_MARK"))
    (tmp_path / "_PACEMAKER_MARK").touch()
    return units


def look(bench: Bench) -> EngineStatus:
    return engine_status(bench.mover, bench.mover.config())


@pytest.mark.usefixtures("systemd")
def test_the_cluster_status_is_empty_before_pacemaker_or_keepalived_is_installed(bench: Bench, tmp_path: Path) -> None:
    (tmp_path / "_PACEMAKER_MARK").unlink()

    assert look(bench) == EngineStatus("")


@pytest.mark.usefixtures("systemd")
@pytest.mark.parametrize(("new", "is_reported"), [("", False), ("requested", False), ("installed", True)])
def test_an_unfinished_rotation_of_the_corosync_authkey_is_reported_but_blocks_no_takeover(
    bench: Bench, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, new: str, is_reported: bool
) -> None:
    monkeypatch.setattr(pacemaker, "_KEY", str(tmp_path / "authkey"))
    (tmp_path / "authkey").write_text("installed")
    if new:
        (tmp_path / "authkey.new").write_text(new)

    status = look(bench)

    assert (status.obstacles, [each.subject for each in status.findings]) == ((), ["corosync's key"] * is_reported)


def test_a_stopped_pacemaker_is_reported_as_preventing_a_takeover(bench: Bench, systemd: dict[str, str]) -> None:
    assert look(bench)[:3] == ("pacemaker", (), "")

    systemd["pacemaker.service"] = "failed"

    (obstacle,) = look(bench).obstacles
    assert obstacle.text == "pacemaker.service does not run (failed)"


@pytest.mark.parametrize(
    ("slow", "hint"), [("NetworkManager-wait-online.service", "nmcli device"), ("cloud-init.service", "list-jobs")]
)
def test_a_cluster_service_waiting_for_a_systemd_boot_job_is_reported_with_that_job_s_name(
    bench: Bench, systemd: dict[str, str], slow: str, hint: str
) -> None:
    systemd.update(dict.fromkeys(pacemaker.UNITS, "inactive"))
    systemd["jobs"] = (
        f"7  corosync.service start waiting\n8  pacemaker.service start waiting\n91 {slow} start running\n"
    )

    found = look(bench).obstacles

    assert [obstacle.text for obstacle in found] == [
        f"{unit} waits for the start of {slow}" for unit in pacemaker.UNITS
    ]
    assert all(hint in obstacle.remedy and "systemctl start" not in obstacle.remedy for obstacle in found)


def test_a_resource_agent_that_cannot_run_is_reported_as_preventing_a_takeover(
    bench: Bench, systemd: dict[str, str]
) -> None:
    systemd["agent"] = "vips cannot be run: Permission denied"

    assert texts(bench) == ["Pacemaker could not run the resource agent: vips cannot be run: Permission denied"]


@pytest.mark.usefixtures("systemd")
def test_a_vip_group_without_a_pacemaker_resource_is_reported_as_preventing_a_takeover(bench: Bench) -> None:
    bench.configure(TRANSIT, second=[POD1])

    assert texts(bench) == ["Pacemaker does not have a resource for each VIP group"]


SERVICES = WELL.replace(
    "</resources>",
    """<group id="cloudvip.services.main">
      <resource id="cloudvip.service.disk" resource_agent="ocf::heartbeat:Filesystem" role="Started">
        <node name="n1"/>
      </resource>
      <resource id="cloudvip.service.web" resource_agent="ocf::cloudvip:unit" role="Started"/>
    </group></resources>""",
)


def test_a_failed_essential_service_is_reported_as_preventing_a_takeover() -> None:
    history = '<resource_history id="cloudvip.service.web" migration-threshold="2" fail-count="2"/><resource_history'

    assert obstacles(SERVICES) == []
    assert obstacles(SERVICES.replace("<resource_history", history)) == ["service web has failed on this node"]


@pytest.mark.usefixtures("systemd")
def test_the_engine_status_lists_pacemaker_s_agent_resources_and_unreachable_nodes(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(globals(), "WELL", SERVICES.replace('id="1" online="true"', 'id="1" online="false"'))

    assert look(bench).agents == (AgentResource("disk", "ocf:heartbeat:Filesystem", "n1", "Started"),)
    assert look(bench).unreachable == ("n1",)


def texts(bench: Bench) -> list[str]:
    return [obstacle.text for obstacle in look(bench).obstacles]


@pytest.fixture
def adverts(bench: Bench, systemd: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Adverts:
    """Make the node n2 a keepalived backup, and return the adverts that it receives, at first from the master n1."""
    del systemd
    # Pacemaker's marker file also exists, but keepalived's takes precedence.
    (tmp_path / "_KEEPALIVED_MARK").touch()
    (tmp_path / "_KEEPALIVED_FILE").write_text("vrrp_instance main {\n    advert_int 0.1\n}\n")
    site = {"addresses": {"n1": "10.0.0.1", "n2": "10.0.0.2"}}
    bench.amend(vrrp={"main": 77}, node="n2", site=site)
    found = Adverts({77: "10.0.0.1"}, {77: "10.0.0.1"})
    monkeypatch.setattr(keepalived, "listen", lambda *_: found)
    monkeypatch.setattr(keepalived, "has_socket", lambda: True)
    monkeypatch.setattr("cloudvip.engines.peers._UFW", str(tmp_path / "ufw.conf"))
    return found


@pytest.mark.usefixtures("adverts")
def test_keepalived_in_fault_state_or_a_stopped_fifo_consumer_is_reported_as_preventing_a_takeover(
    bench: Bench, systemd: dict[str, str]
) -> None:
    assert look(bench)[:3] == ("keepalived", (), "")

    bench.state.write("vrrp-main", {"word": "FAULT"})
    assert texts(bench) == [
        "keepalived is in FAULT for group main: a health check fails, or the heartbeat's link is down"
    ]

    bench.state.write("weight-main", -254)
    assert "it failed to take the VIPs or a service failed" in texts(bench)[0]

    systemd["cloudvip-vrrp.service"] = "inactive"
    assert texts(bench) == ["cloudvip-vrrp.service does not run (inactive)"]


@pytest.mark.usefixtures("adverts")
def test_a_keepalived_confined_by_selinux_is_reported_as_preventing_a_takeover(bench, tmp_path, monkeypatch):
    policy = SELinux(tmp_path / "selinux", monkeypatch)
    policy.labels[Path(keepalived.FIFO)] = "var_run_t"
    policy.start("77", "keepalived_t")

    (obstacle,) = look(bench).obstacles
    assert "the policy module cloudvip_keepalived is not loaded" in obstacle.text
    assert obstacle.kind in PERMANENT_KINDS

    policy.permissive.add("keepalived_t")
    assert texts(bench) == []
    policy.start("77", "unconfined_service_t")
    assert texts(bench) == []


def test_a_firewall_that_drops_vrrp_adverts_is_reported_instead_of_the_resulting_fault_state(
    bench: Bench, adverts: Adverts, tmp_path: Path
) -> None:
    bench.state.write("vrrp-main", {"word": "FAULT"})
    bench.state.write("weight-main", -254)
    (tmp_path / "ufw.conf").write_text("# comment\nENABLED=yes\n")
    adverts.accepted.clear()

    (obstacle,) = look(bench).obstacles

    assert obstacle.text == "it does not hear n1: the firewall of this node drops the VRRP adverts"
    assert obstacle.remedy.endswith("ufw allow from 10.0.0.1")
    assert obstacle.kind in PERMANENT_KINDS


@pytest.mark.usefixtures("adverts")
def test_a_backup_whose_keepalived_has_lost_its_vrrp_socket_is_reported_as_unable_to_take_over(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    bench.state.write("vrrp-main", {"word": "BACKUP"})
    monkeypatch.setattr(keepalived, "has_socket", lambda: False)

    assert texts(bench) == ["keepalived has lost its socket, so it neither hears nor sends adverts"]


def test_missing_vrrp_adverts_are_reported_on_a_backup_but_not_on_the_master(bench: Bench, adverts: Adverts) -> None:
    adverts.accepted.clear()
    adverts.arrived.clear()

    bench.state.write("vrrp-main", {"word": "BACKUP"})
    assert texts(bench) == ["it does not hear n1: no VRRP advert of group main arrives at this node"]

    bench.state.write("vrrp-main", {"word": "MASTER"})
    assert (texts(bench), look(bench).master_of) == ([], ("main",))


@pytest.mark.usefixtures("adverts")
def test_a_stopped_and_disabled_keepalived_counts_as_standby(bench: Bench, systemd: dict[str, str]) -> None:
    systemd["keepalived.service"] = "inactive"
    assert look(bench).obstacles[0].kind != STANDBY

    systemd["file"] = "disabled"
    assert look(bench).obstacles[0].kind == STANDBY


def test_a_simulated_failover_that_leaves_the_vip_group_stopped_is_reported_as_preventing_a_takeover(bench, systemd):
    systemd["then"] = "Stopped"

    (found,) = look(bench).obstacles

    assert found.text == "if n1 failed, Pacemaker would not start cloudvip-main on this node"


@pytest.mark.parametrize("has_disk", [False, True])
@pytest.mark.parametrize(
    ("devices", "action", "said"),
    [
        ("<item/>", "Fence (reboot) n1 'lost'", []),
        ("", "Fence (reboot) n1 'lost'", ["this node has no device"]),
        ("<item/>", "", ["Pacemaker would not fence n1"]),
    ],
)
def test_an_active_node_that_could_not_be_fenced_prevents_the_takeover_of_a_shared_disk(
    monkeypatch, devices, action, said, has_disk
):
    disk = '<resource id="cloudvip.service.disk" resource_agent="ocf:heartbeat:Dummy"><node name="n1"/></resource>'
    seen = ElementTree.fromstring(WELL.replace("<resources>", "<resources>" + disk) if has_disk else WELL)
    started = "".join(f"  * {name} (agent): Started n2\n" for name in ("cloudvip-main", "cloudvip.service.disk"))
    answers = {
        "cibadmin": '<cib><primitive class="stonith"/></cib>',
        "stonith_admin": f"<list>{devices}</list>",
        "crm_simulate": f"{action}\nRevised Cluster Status:\n{started}",
    }
    monkeypatch.setattr(process, "run", lambda argv, *_, **__: answers[argv[0]].encode())

    losses = Scheduler(seen).failover_problems("n2", is_fencing=True)

    assert [(text in loss.text, loss.is_vital) for text, loss in zip(said, losses, strict=True)] == [
        (True, has_disk)
    ] * len(said)


SPLIT = {"main": [TRANSIT], "edge": [POD1]}, {"main": [POD1]}
RENAMED = {"edge": [TRANSIT, POD1]}, {"main": [TRANSIT, POD1]}


def regroup(bench, groups, former):
    """Write config.json as a run does before it reconfigures the engine, which knows only `main`."""
    bench.amend(
        groups={name: {"revision": f"r{len(vips)}", "vips": vips} for name, vips in groups.items()},
        former_groups={name: [vip["address"] for vip in vips] for name, vips in former.items()},
        vrrp={name: {"main": 77, "edge": 78}[name] for name in groups},
    )


@pytest.fixture(params=["pacemaker", "keepalived", "keepalived before its reload"])
def engine_with_main(request, bench, systemd, tmp_path):
    del systemd
    if request.param != "pacemaker":
        request.getfixturevalue("adverts")
        bench.state.write("vrrp-main", {"word": "BACKUP"})
    if request.param.endswith("reload"):
        (tmp_path / "_KEEPALIVED_FILE").write_text("vrrp_instance main {\n}\nvrrp_instance edge {\n}\n")


@pytest.mark.usefixtures("engine_with_main")
@pytest.mark.parametrize("change", [SPLIT, RENAMED])
def test_a_new_vip_group_that_still_fails_over_with_its_old_group_is_reported_but_blocks_no_takeover(bench, change):
    regroup(bench, *change)

    assert texts(bench) == []
    assert [(finding.subject, finding.kind) for finding in look(bench).findings] == [("group edge", DEFECT)]


@pytest.mark.usefixtures("engine_with_main")
def test_a_new_vip_group_with_a_vip_that_no_existing_cluster_resource_would_start_blocks_a_takeover(bench):
    regroup(bench, RENAMED[0], SPLIT[1])

    assert texts(bench)


@pytest.mark.usefixtures("systemd")
def test_vips_split_off_from_a_group_whose_pacemaker_resource_is_already_updated_need_their_own_resource(bench):
    regroup(bench, {"main": [TRANSIT, {**TRANSIT, "address": "172.20.136.141"}], "edge": [POD1]}, SPLIT[1])

    assert texts(bench) == ["Pacemaker does not have a resource for each VIP group"]


@pytest.mark.parametrize("change", [SPLIT, RENAMED])
def test_a_fault_of_the_old_vrrp_instance_is_also_reported_for_the_vip_group_that_replaces_it(bench, adverts, change):
    regroup(bench, *change)
    bench.state.write("vrrp-main", {"word": "FAULT"})
    assert [obstacle.groups for obstacle in look(bench).obstacles] == [("main", "edge")]

    bench.state.write("vrrp-main", {"word": "BACKUP"})
    for senders in adverts:
        # The health messages use the virtual router 0.
        senders[0] = senders.pop(77)
    assert texts(bench) == ["it does not hear n1: no VRRP advert of group main arrives at this node"]


@pytest.mark.usefixtures("systemd")
@pytest.mark.parametrize(("policy", "has_disk"), [("ignore", True), ("ignore", False), ("stop", True)])
def test_no_quorum_policy_set_to_ignore_is_reported_if_the_cluster_has_a_shared_disk(
    bench: Bench, monkeypatch: pytest.MonkeyPatch, policy: str, has_disk: bool
) -> None:
    status = ElementTree.fromstring(WELL.replace('policy="stop"', f'policy="{policy}"'))
    monkeypatch.setattr("cloudvip.engines.pacemaker.crm_mon.query", lambda: status)
    disk = {"device": "/dev/vg/data", "directory": "/srv"} if has_disk else None
    bench.amend(ocf_services={"main": [{"name": "data", "essential": True, "agent": "a:b:c", "disk": disk}]})

    assert [each.subject for each in look(bench).findings] == ["no-quorum-policy"] * (policy == "ignore" and has_disk)


@pytest.mark.usefixtures("systemd")
@pytest.mark.parametrize("agent", ["systemd:nginx", "ocf:cloudvip:unit"])
def test_a_resource_that_the_user_has_added_is_reported_until_a_run_ends_the_freeze(
    bench: Bench, monkeypatch: pytest.MonkeyPatch, agent: str
) -> None:
    status = ElementTree.fromstring(WELL.replace('policy="stop"', 'policy="freeze"').replace("systemd:nginx", agent))
    monkeypatch.setattr("cloudvip.engines.pacemaker.crm_mon.query", lambda: status)

    assert ["web could run twice" in each.text for each in look(bench).findings] == [True] * (agent == "systemd:nginx")
