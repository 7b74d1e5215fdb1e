# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine `existing_pacemaker` on a node: its status, from a CIB and a crm_mon with the owner's names."""

import io
from types import SimpleNamespace

import pytest
from cloudvip.base import process
from cloudvip.engines.existing_pacemaker import status as existing
from cloudvip.engines.pacemaker import ocf
from cloudvip.engines.registry import engine_status

from tests.unit.agent.fakes import POD1, TRANSIT, VNICS

MONITOR = '<operations><op name="monitor" interval="10s"/></operations>'


def primitive(name, agent, **parameters):
    provider, kind = agent.split(":")
    pairs = "".join(f'<nvpair name="{key}" value="{value}"/>' for key, value in parameters.items())
    attributes = f"<instance_attributes>{pairs}</instance_attributes>"
    return f'<primitive id="{name}" provider="{provider}" type="{kind}">{attributes}{MONITOR}</primitive>'


DISK, SHARE = primitive("disk", "heartbeat:Filesystem"), primitive("share", "heartbeat:nfsserver")
GROUP = f'<group id="files">{DISK}{primitive("address", "cloudvip:vips", group="main")}{SHARE}</group>'

TEMPLATE = primitive("ours", "cloudvip:vips", group="main").replace("primitive", "template")
PROBE = '<lrm_resource id="address" provider="cloudvip"><lrm_rsc_op operation="monitor" rc-code="{}"/></lrm_resource>'


@pytest.fixture
def pacemaker(bench, monkeypatch, tmp_path):
    """A cluster that a test may change. `status()` fails for any command that is not a query."""
    cluster = SimpleNamespace(resources=GROUP, state="active", node="", resource="", shown="", more="")
    cluster.probes = cluster.simulation = ""
    bench.amend(foreign_engine=True, node="n1")

    def cib():
        status = f'<status><node_state uname="db-a">{cluster.probes}</node_state></status>'
        return f"<cib><configuration><resources>{cluster.resources}</resources></configuration>{status}</cib>"

    def run(argv, *_, **__):
        return {
            "systemctl show": cluster.state,
            "cibadmin --query": cib(),
            "crm_simulate --xml-pipe": cluster.simulation,
            "crm_node --name": "db-a",
            "crm_mon --one-shot": f"""<r><nodes><node name="db-a" online="true" {cluster.node}/></nodes><resources>
                <resource id="address" resource_agent="ocf:cloudvip:vips" {cluster.resource}/>{cluster.shown}
                </resources>{cluster.more}</r>""",
        }[" ".join(argv[:2])].encode()

    def status():
        if cluster.state != "active" and cluster.resources:
            (tmp_path / "cib.xml").write_text(cib())
        return engine_status(bench.mover, bench.mover.config())

    monkeypatch.setattr(process, "run", run)
    monkeypatch.setattr(existing, "CIB_FILE", str(tmp_path / "cib.xml"))
    cluster.status = status
    return cluster


def test_a_resource_under_any_id_is_found_and_the_rest_of_the_cluster_is_untested(pacemaker):
    status = pacemaker.status()

    assert (status.name, status.obstacles, status.unreachable) == ("existing_pacemaker", (), ())
    assert [(each.kind, each.text) for each in status.findings] == [("untested", "quorum, fencing and constraints")]


@pytest.mark.parametrize(
    ("change", "kinds", "remedy"),
    [
        ({"resources": DISK}, ["no resource"], "site.yml prints"),
        ({"resources": GROUP.replace('"main"', '"other"')}, ["no resource"], "site.yml prints"),
        ({"resources": "", "state": "inactive"}, ["no resource", "no member"], ""),
        ({"state": "inactive"}, ["standby", "no member"], "pcs cluster start"),
        ({"state": "failed"}, ["no member"], "pcs cluster start"),
        ({"node": 'standby="true"'}, ["standby"], "pcs node unstandby db-a"),
        ({"resource": 'target_role="Stopped"'}, ["setup"], "--resource address --meta --delete-parameter target-role"),
        ({"resource": 'managed="false"'}, ["maintenance"], "is-managed"),
        ({"more": '<bans><ban id="cli-ban" resource="files" node="db-a"/></bans>'}, ["setup"], "files --clear"),
        ({"more": '<bans><ban id="cli-ban" resource="disk" node="db-a"/></bans>'}, ["setup"], "disk --clear"),
        ({"more": '<bans><ban id="cli-ban" resource="files" node="db-b"/></bans>'}, [], ""),
        ({"more": '<bans><ban id="lags" resource="files" node="db-a"/></bans>'}, [], ""),
        ({"probes": PROBE.format(5)}, ["setup"], "pcs resource cleanup address"),
        ({"probes": PROBE.format(7)}, [], ""),
        ({"resources": TEMPLATE + '<primitive id="address" template="ours"/>'}, [], ""),
    ],
)
def test_an_obstacle_has_a_remedy_for_the_owner(pacemaker, change, kinds, remedy):
    vars(pacemaker).update(change)

    obstacles = pacemaker.status().obstacles

    assert [each.kind for each in obstacles] == kinds
    assert all(remedy in each.remedy for each in obstacles)


def test_a_lacking_resource_concerns_only_its_group(pacemaker, bench):
    bench.configure(TRANSIT, new=[POD1])
    bench.amend(foreign_engine=True)

    assert [each.groups for each in pacemaker.status().obstacles] == [("new",)]


def test_another_agent_whose_stop_would_take_a_vip_away_is_a_defect_once_our_resource_exists(pacemaker):
    old = primitive("old", "heartbeat:ocivip", secondary_private_ip=POD1["address"])
    honest = primitive("block", "heartbeat:portblock", ip=POD1["address"]) + primitive("ip", "heartbeat:IPaddr2", ip="")

    def defects(resources, shown=""):
        pacemaker.resources, pacemaker.shown = resources, shown
        return [each.subject for each in pacemaker.status().findings if each.kind == "defect"]

    assert (defects(old), defects(GROUP + honest), defects(GROUP + old)) == ([], [], ["old"])
    orphan = '<resource id="old" resource_agent="ocf:heartbeat:ocivip" orphaned="true" active="true"/>'
    assert defects(GROUP, orphan) == ["old"]


@pytest.mark.parametrize(
    ("agent", "parameter", "kinds"),
    [("aws-vpc-move-ip", "ip", ["defect"]), ("own-script", "vip", [""]), ("IPsrcaddr", "ipaddress", [])],
)
def test_a_rival_is_known_by_the_address_in_its_parameters(pacemaker, agent, parameter, kinds):
    pacemaker.resources += primitive("other", f"heartbeat:{agent}", **{parameter: f"{POD1['address']}/28"})

    assert [each.kind for each in pacemaker.status().findings if each.subject == "other"] == kinds


def test_a_resource_without_a_monitor_is_a_defect(pacemaker):
    pacemaker.resources = GROUP.replace(MONITOR, "")

    assert [each.subject for each in pacemaker.status().findings if each.kind == "defect"] == ["address"]


@pytest.mark.parametrize(("state", "count"), [("Started db-a", 0), ("Stopped", 1)])
def test_a_failover_that_the_owners_rules_prevent_is_untested(pacemaker, state, count):
    pacemaker.shown = '<resource id="address" resource_agent="ocf:cloudvip:vips"><node name="db-b"/></resource>'
    pacemaker.simulation = f"Revised cluster status:\n  * address (ocf:cloudvip:vips): {state}"

    status = pacemaker.status()

    assert status.obstacles == ()
    assert [each.kind for each in status.findings if "would not start address" in each.text] == ["untested"] * count


@pytest.mark.usefixtures("root")
def test_no_run_adds_or_removes_an_address_before_the_group_has_its_resource(bench):
    def run(*vips):
        bench.configure(*vips)
        bench.amend(foreign_engine=True)
        assert [bench.cloudvip(command)[0] for command in ("adopt", "apply")] == [0, 0]
        assert [bench.has(vip["address"]) for vip in (TRANSIT, POD1)] == [True, False]

    bench.ip.addresses[TRANSIT["interface"]][TRANSIT["address"]] = 28
    bench.cloud.move(TRANSIT, VNICS[TRANSIT["interface"]])
    bench.cloud.move(POD1, VNICS[POD1["interface"]])

    for vips in ([TRANSIT, POD1], [TRANSIT], [], [TRANSIT, POD1]):
        run(*vips)

    bench.audits(1)
    assert bench.has(POD1["address"])


def test_an_ordinary_monitor_audits_only_if_no_other_does(bench, monkeypatch):
    def monitor():
        bench.clock.sleep(10)
        environment = {"OCF_RESKEY_group": "main", "OCF_RESKEY_CRM_meta_interval": "10000"}
        assert ocf.main(["vips", "monitor"], environment, io.StringIO(), io.StringIO(), lambda: bench.mover) == 0
        return bench.state.read("audit-main")

    monkeypatch.setattr(process, "detach", lambda work: work())
    bench.mover.claim("main", 50)
    bench.lose(POD1)

    assert [bool(monitor()) for _ in range(9)] == [False] * 8 + [True]
    assert monitor()["reclaims"].keys() == {POD1["address"]}


def test_fencing_without_a_device_is_a_warning(pacemaker, bench):
    bench.amend(site={"instances": {"n1": "ocid1.a"}})

    assert [each.subject for each in pacemaker.status().findings] == ["cluster", "fencing"]
    pacemaker.resources += primitive("power", ":fence_cloudvip")
    assert [each.subject for each in pacemaker.status().findings] == ["cluster"]


@pytest.mark.usefixtures("root")
def test_a_move_names_the_command_of_pcs(bench):
    bench.amend(foreign_engine=True)

    code, _output, errors = bench.cloudvip("move", "main")

    assert (code, "use pcs resource move" in errors) == (4, True)


@pytest.mark.usefixtures("root")
def test_an_adoption_ends_when_the_old_agent_has_taken_the_vips_to_another_node(bench):
    bench.amend(foreign_engine=True)
    bench.mover.claim("main", 50)
    for vip in (TRANSIT, POD1):
        del bench.ip.addresses[vip["interface"]][vip["address"]]

    assert bench.cloudvip("adopt") == (0, "", "")
    bench.lose(TRANSIT, POD1)
    assert bench.cloudvip("adopt") == (0, "main: released\n", "")
