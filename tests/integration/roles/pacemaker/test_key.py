# SPDX-License-Identifier: GPL-3.0-or-later
"""corosync's authkey, and an existing cluster on the nodes: the one that Debian's packages start, or a foreign one."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.integration.roles.fake_nodes import Nodes
from tests.unit.plugins.plugin_utils._engines.test_membership import look

pytestmark = [pytest.mark.root, pytest.mark.ansible]
NAMES = ("vr1", "vr2")
ADDRESSES = {"vr1": "192.0.2.11", "vr2": "192.0.2.12"}
MODEL = {
    "engine": "pacemaker",
    "cluster": "web",
    "nodes": list(NAMES),
    "addresses": ADDRESSES,
    "groups": [{"name": "main"}],
}
STOPPED = [f"{name} systemctl stop {unit}.service" for name in NAMES for unit in ("pacemaker", "corosync")]


@pytest.fixture
def nodes(tmp_path: Path) -> Nodes:
    """Two nodes that run the one-node clusters which Debian's packages start."""
    nodes = Nodes(tmp_path, NAMES)
    nodes.run("pacemaker.service", "corosync.service")
    return nodes


def keys(nodes: Nodes) -> list[bytes]:
    return [(nodes.root / name / "etc/corosync/authkey").read_bytes() for name in NAMES]


def play(nodes: Nodes, *entries: str) -> list[str]:
    good, _, output = nodes.play("pacemaker", "plan", "key", *entries, cloudvip_nodes=NAMES, cloudvip_model=MODEL)
    assert good, output
    return nodes.calls()


def test_a_new_node_stops_debians_default_cluster_and_gets_the_authkey_while_a_member_keeps_running(
    nodes: Nodes,
) -> None:
    path = nodes.root / "vr1/etc/corosync/authkey"
    path.parent.mkdir(parents=True)
    path.write_bytes(b"of the cluster")

    assert sorted(play(nodes)) == sorted(call for call in STOPPED if call.startswith("vr2"))
    assert keys(nodes) == [b"of the cluster"] * 2


def test_corosync_reloads_a_new_authkey_only_when_all_members_have_it(nodes: Nodes) -> None:
    build(nodes, OURS, conf=look("vr1@192.0.2.11", "vr2@192.0.2.12")["conf"], key=b"old")
    new = b"never in a log " * 16
    (nodes.root / "vr2/etc/corosync/authkey.new").write_bytes(new)
    inputs = {"cloudvip_nodes": NAMES, "cloudvip_model": MODEL}

    nodes.program("corosync", '#!/bin/sh\ntest "$NODE" = vr2\n')
    good, _, output = nodes.play("pacemaker", "plan", "new_key", **inputs)
    assert (good, keys(nodes), nodes.calls()) == (False, [b"old"] * 2, []), output

    nodes.program("corosync", "#!/bin/sh\n")
    (nodes.root / "vr1/etc/corosync/authkey").write_bytes(new)
    good, _, output = nodes.play("pacemaker", "plan", "new_key", **inputs)
    assert (good, keys(nodes), nodes.calls()) == (True, [new] * 2, ["vr2 corosync-cfgtool -R"]), output
    files = nodes.root.glob("vr?/etc/corosync/authkey*")
    assert [(path.name, path.stat().st_mode & 0o777) for path in files] == [("authkey", 0o400)] * 2


THEIRS = '<primitive id="database" class="systemd" type="postgresql"/>'
OURS = '<primitive id="cloudvip-main" class="ocf" provider="cloudvip" type="vips"/>'
FOREIGN = "nodelist {\n  node {\n    ring0_addr: 10.0.0.11\n    name: a\n    nodeid: 1\n  }\n}\n"
SHIPPED = FOREIGN.replace("10.0.0.11", "127.0.0.1")


def build(nodes: Nodes, *primitives: str, conf: str = FOREIGN, key: bytes = b"") -> None:
    """Give all nodes the CIB, the corosync.conf and optionally the key of an existing cluster."""
    for name in NAMES:
        cib = nodes.root / name / "var/lib/pacemaker/cib/cib.xml"
        cib.parent.mkdir(parents=True)
        cib.write_text(f"<cib><configuration><resources>{''.join(primitives)}</resources></configuration></cib>")
        (nodes.root / name / "etc/corosync").mkdir()
        (nodes.root / name / "etc/corosync/corosync.conf").write_text(conf)
        if key:
            (nodes.root / name / "etc/corosync/authkey").write_bytes(key)


def test_a_cluster_with_foreign_resources_is_refused_and_not_stopped(nodes: Nodes) -> None:
    build(nodes, OURS, THEIRS)

    good, changed, output = nodes.play("pacemaker", "plan", "key", cloudvip_nodes=NAMES, cloudvip_model=MODEL)

    assert (good, changed, nodes.calls()) == (False, 0, [])
    assert "cib.xml has the resources database: expected none" in output


@pytest.mark.parametrize(
    ("primitives", "conf"),
    [((OURS,), FOREIGN), ((THEIRS,), "# A node that dies silently is given up after token + consensus")],
)
def test_a_cloudvip_cluster_that_has_lost_its_key_is_stopped(
    nodes: Nodes, primitives: tuple[str, ...], conf: str
) -> None:
    build(nodes, *primitives, conf=conf)

    assert sorted(play(nodes)) == sorted(STOPPED)


def test_the_first_run_replaces_debians_default_cluster_and_backs_up_its_corosync_conf(nodes: Nodes) -> None:
    build(nodes, conf=SHIPPED)
    kept = nodes.root / "vr1/etc/corosync/corosync.conf.dist"

    assert sorted(call for call in play(nodes, "configure") if " stop " in call) == sorted(STOPPED)
    first, second = keys(nodes)
    assert (len(first), first) == (256, second)

    kept.with_suffix("").write_text("another\n")
    assert [call for call in play(nodes, "configure") if " stop " in call] == []
    assert keys(nodes) == [first, second]
    assert (kept.read_text(), kept.stat().st_mode & 0o777) == (SHIPPED, 0o600)


def test_a_node_that_was_removed_from_the_cluster_is_stopped_when_it_rejoins_and_not_during_preflight(
    nodes: Nodes,
) -> None:
    members = [f"node {{\n name: {n}\n nodeid: {a[-1]}\n ring0_addr: {a}\n}}\n" for n, a in ADDRESSES.items()]
    build(nodes, OURS, conf="".join(members), key=b"of the cluster")
    (nodes.root / "vr1/etc/corosync/corosync.conf").write_text(members[0] + members[1].replace("2", "3"))
    inputs = {"cloudvip_nodes": NAMES, "cloudvip_model": MODEL}

    good, changed, output = nodes.play("pacemaker", "preflight", **inputs)
    assert (good, changed, nodes.calls()) == (True, 0, []), output

    good, _, output = nodes.play("pacemaker", "preflight", "rejoin", **inputs)
    assert (good, nodes.calls()) == (True, STOPPED[2:]), output
    assert (nodes.root / "vr2/var/lib/pacemaker/outdated/authkey").exists()


def make_new(nodes: Nodes, *names: str) -> None:
    """Reset these nodes to the state in which the packages leave them."""
    for name in names:
        (nodes.root / name / "etc/corosync/authkey").unlink()
        (nodes.root / name / "var/lib/pacemaker/cib/cib.xml").unlink()
        (nodes.root / name / "etc/corosync/corosync.conf").write_text(SHIPPED)
    nodes.program("cibadmin", "#!/bin/sh\n")
    # Drop the CIB's owner and group, which only real nodes have. Run the real install, which also reads the piped key.
    nodes.program("install", '#!/bin/sh\n[ "$1" = --owner=hacluster ] && shift 2\nexec /usr/bin/install "$@"\n')


def test_the_nodes_of_a_new_cluster_get_a_short_dc_deadtime(nodes: Nodes) -> None:
    build(nodes, key=b"of the cluster")
    make_new(nodes, *NAMES)

    good, _, output = nodes.play("pacemaker", "plan", "first_cib", cloudvip_nodes=NAMES, cloudvip_model=MODEL)

    assert good, output
    assert sorted(nodes.calls()) == [f"{name} crm_attribute --name dc-deadtime --update 1s" for name in NAMES]


def test_a_joining_node_gets_its_cib_before_the_members_expect_its_vote(tmp_path: Path) -> None:
    nodes = Nodes(tmp_path, NAMES, skipped=("install",))
    nodes.run("pacemaker.service", "corosync.service")
    build(nodes, OURS, conf=look("vr1@192.0.2.11")["conf"], key=b"of the cluster")
    make_new(nodes, "vr2")
    inputs = {"cloudvip_nodes": NAMES, "cloudvip_model": MODEL, "__pacemaker_installed": {"changed": False}}

    good, _, output = nodes.play("pacemaker", "plan", "converge", **inputs)

    assert good, output
    assert [call for call in nodes.calls() if "dc-deadtime" in call or call.endswith(" -R")] == [
        "vr2 crm_attribute --name dc-deadtime --update 20s",
        "vr1 corosync-cfgtool -R",
    ]
    assert keys(nodes) == [b"of the cluster"] * 2


def test_a_leaving_node_stops_corosync_only_if_cloudvip_manages_it(nodes: Nodes) -> None:
    build(nodes, key=b"of the hypervisors")
    (nodes.root / "vr2/etc/corosync/corosync.conf").write_text("# managed-by: cloudvip.ha.pacemaker\n")

    good, _, output = nodes.play("pacemaker", "leave", cloudvip_model={**MODEL, "engine": "none"})

    assert good, output
    assert [call for call in nodes.calls() if " stop " in call] == STOPPED[2:]


@pytest.mark.parametrize(
    ("entry", "variable", "refusal"),
    [
        ("forget", "pacemaker_leaving_node", "expected a node whose corosync has stopped"),
        # Only remove_node.yml stops the node, so its variable must have no effect in another run.
        ("preflight", "cloudvip_removed_node", "is not in the inventory, but still runs"),
    ],
)
def test_removing_a_member_whose_corosync_still_runs_is_refused(
    nodes: Nodes, entry: str, variable: str, refusal: str
) -> None:
    member = look("vr1@192.0.2.11", "vr2@192.0.2.12", "vr3@192.0.2.13")
    build(nodes, OURS, conf=member["conf"], key=b"of the cluster")
    nodes.program("corosync-cmapctl", f"#!/bin/sh\necho '{member['running']}runtime.members.3.status (str) = joined'\n")

    good, _, output = nodes.play("pacemaker", entry, cloudvip_nodes=NAMES, cloudvip_model=MODEL, **{variable: "vr3"})

    assert (good, refusal in output) == (False, True), output


def test_units_that_a_failed_run_has_written_are_loaded_by_the_next_run(tmp_path: Path) -> None:
    nodes = Nodes(tmp_path, NAMES, skipped=("install", "first_cib", "start"))
    systemctl = (tmp_path / "bin/systemctl").rename(tmp_path / "systemctl")

    def run(reload: str) -> tuple[bool, int, str]:
        nodes.program("systemctl", f'#!/bin/sh\n[ "$1" = daemon-reload ] && {reload}\nexec {systemctl} "$@"\n')
        return nodes.play("pacemaker", "plan", "converge", cloudvip_nodes=NAMES, cloudvip_model=MODEL)

    good, _, output = run("exit 1")
    assert (good, (tmp_path / "vr1/etc/systemd/system/pacemaker.service.d").exists()) == (False, True), output

    good, _, output = run(f"touch {tmp_path}/$NODE/reloaded")
    assert (good, len(list(tmp_path.glob("vr?/reloaded")))) == (True, len(NAMES)), output
