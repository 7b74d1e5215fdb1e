# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine `existing_pacemaker` on a node: its status, from a CIB and a crm_mon with the owner's names."""

from types import SimpleNamespace

import pytest
from cloudvip.base import process
from cloudvip.engines.existing_pacemaker import engine as existing
from cloudvip.engines.registry import engine_status

from tests.unit.roles.vip_agent.fakes import POD1, TRANSIT


def primitive(name, agent, **parameters):
    provider, kind = agent.split(":")
    pairs = "".join(f'<nvpair name="{key}" value="{value}"/>' for key, value in parameters.items())
    attributes = f"<instance_attributes>{pairs}</instance_attributes>"
    return f'<primitive id="{name}" provider="{provider}" type="{kind}">{attributes}</primitive>'


DISK, SHARE = primitive("disk", "heartbeat:Filesystem"), primitive("share", "heartbeat:nfsserver")
GROUP = f'<group id="files">{DISK}{primitive("address", "cloudvip:vips", group="main")}{SHARE}</group>'


@pytest.fixture
def pacemaker(bench, monkeypatch, tmp_path):
    """A cluster that a test may change. `status()` fails for any command that is not a query."""
    cluster = SimpleNamespace(resources=GROUP, state="active", node="", resource="", shown="", more="")
    bench.amend(foreign_engine=True, node="n1")

    def cib():
        return f"<cib><configuration><resources>{cluster.resources}</resources></configuration></cib>"

    def run(argv, **_):
        return {
            "systemctl show": cluster.state,
            "cibadmin --query": cib(),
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
