# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of changes on a node, in a temporary root: what a removal deletes, restores, keeps and reports."""

from __future__ import annotations

import json
import os
import stat
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._record import marks
from ansible_collections.cloudvip.ha.plugins.module_utils._record.removal import Removal
from ansible_collections.cloudvip.ha.plugins.module_utils._record.store import Record
from ansible_collections.cloudvip.ha.plugins.modules import record
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived import lines

from tests.unit.interpreter import ROOT
from tests.unit.plugins.modules.test_files import run_module

# A fake systemctl. A unit is enabled, active or failed if the directory of that name has a file for it. The units
# `due.timer` and `due.path` start their service just before they are stopped.
SYSTEMCTL = """#!/bin/sh
cd "$CLOUDVIP_ROOT/../units" || exit
action=$1; shift
for unit; do case $action:$unit in
  *:--*) ;;
  show:*) ! test -e "active/$unit" || echo ActiveState=active; ! test -e "enabled/$unit" || echo UnitFileState=enabled;;
  start:*) touch "active/$unit";; enable:*) touch "enabled/$unit";;
  stop:due.timer|stop:due.path) touch active/due.service; rm -f "active/$unit";;
  stop:*) rm -f "active/$unit";; disable:*) rm -f "enabled/$unit";; reset-failed:*) rm -f "failed/$unit";;
esac; done
"""
PROGRAMS = {
    "systemctl": SYSTEMCTL,
    "sysctl": '#!/bin/sh\ncat "$CLOUDVIP_ROOT/../kernel"\n',
    "dpkg-query": "#!/bin/sh\ncase $2 in */packaged) exit 0;; esac; exit 1\n",
    "restorecon": '#!/bin/sh\necho "$@" >> "$CLOUDVIP_ROOT/../relabelled"\n',
    "rpm": "#!/bin/sh\nexit 1\n",
}
CONF, KEY, CIB = "/etc/corosync/corosync.conf", "/etc/corosync/authkey", "/var/lib/pacemaker/cib/cib.xml"
OURS = "# managed-by: cloudvip.ha.pacemaker\ncluster_name: web\n"
OLDER = "# A node that dies silently is given up after token + consensus\n"
NOTED = yaml.safe_load((ROOT / "roles/pacemaker/tasks/record.yml").read_text())[0]["cloudvip.ha.record"]
NOTED["units"] = ["pacemaker.service", "corosync.service"]
THEIRS = (
    "/etc/sysctl.d/90-cloudvip.conf", "/etc/nginx/conf.d/cloudvip.conf", "/etc/rsyslog.d/30-cloudvip.conf",
    "/etc/systemd/system/cloudvip-backup.service", "/etc/NetworkManager/conf.d/90-cloudvip.conf",
    "/etc/systemd/system/db.service.d/50-cloudvip.conf", "/etc/keepalived/keepalived.conf",
)  # fmt: skip


class Node:
    def __init__(self, directory: Path) -> None:
        self.root, self.units, self.kernel = directory / "node", directory / "units", directory / "kernel"
        for state in ("active", "enabled", "failed"):
            (self.units / state).mkdir(parents=True)
        for path in ("/etc/systemd/system", "/var/lib"):
            self.at(path).mkdir(parents=True)

    def at(self, path: str) -> Path:
        return Path(f"{self.root}{path}")

    def put(self, path: str, text: str, mode: int = 0o644) -> None:
        self.at(path).parent.mkdir(parents=True, exist_ok=True)
        self.at(path).write_text(text)
        self.at(path).chmod(mode)

    def unit(self, name: str, *states: str) -> None:
        for state in states:
            (self.units / state / name).touch()

    def state(self) -> dict[str, Any]:
        paths = [*self.root.rglob("*"), *self.units.rglob("*")]
        return {str(p).removeprefix(str(self.root)): (p.stat().st_mode, p.is_file() and p.read_text()) for p in paths}

    def write(self, role: str | None, files: dict[str, str], *absent: str) -> dict[str, Any]:
        entries = [{"path": str(self.at(path)), "content": text} for path, text in files.items()]
        return run_module({"record": role, "files": entries, "absent": [str(self.at(path)) for path in absent]})

    def note(self, role: str, **given: Any) -> None:
        paths = {k: [str(self.at(p)) for p in given.get(k, [])] for k in ("files", "written", "trees", "contents")}
        names = {kind: given.get(kind, []) for kind in ("units", "report_only_units", "users", "settings")}
        watched = {str(self.at(path)): what for path, what in given.get("watched", {}).items()}
        record.add_entries(Record(check_mode=False), {"role": role, **paths, **names, "watched": watched})

    def remove(self, *roles: str, check: bool = False) -> list[str]:
        left = []
        for role in roles or marks.MARKS:
            removal = Removal(Record(check), role)
            removal.remove()
            left += [line.replace(str(self.root), "") for line in removal.leftovers]
        return left

    def build_cluster(self) -> None:
        """Make and record the same changes as the role pacemaker."""
        self.note(**NOTED)
        if not self.at(KEY).exists():
            self.put(KEY, "our key")
            self.note("pacemaker", written=[KEY])
        self.put(CONF, OURS)
        self.put(
            CIB, '<nvpair name="cluster-name" value="web"/><primitive provider="cloudvip"><nvpair name="revision"/>'
        )
        self.unit("pacemaker.service", "active", "enabled")


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    for name, text in PROGRAMS.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path / "node"))
    return Node(tmp_path)


@pytest.mark.parametrize("was_enabled", [False, True])
def test_a_released_unit_is_stopped_and_stays_enabled_only_if_it_was_before(node: Node, was_enabled: bool) -> None:
    node.unit("db.service", *["enabled"] * was_enabled)
    node.note("vip_agent", report_only_units=["db.service"])
    node.unit("db.service", "active", "enabled")
    running = node.state()

    def release(check: bool) -> list[str]:
        removal = Removal(Record(check), "vip_agent")
        removal.give_back(["db.service"])
        return removal.done

    planned = release(check=True)
    assert node.state() == running
    assert (release(check=False), release(check=False)) == (planned, [])
    assert [path.parent.name for path in node.units.glob("*/db.service")] == ["enabled"] * was_enabled
    assert not node.at("/var/lib/cloudvip-record").exists()


@pytest.mark.parametrize("trigger", ["due.timer", "due.path"])
def test_uninstalling_stops_a_service_that_its_timer_or_path_unit_starts_meanwhile(node: Node, trigger: str) -> None:
    node.write("vip_agent", {f"/etc/systemd/system/{unit}": "ours" for unit in ("due.service", trigger)})
    node.unit(trigger, "active", "enabled")

    node.remove()

    assert list((node.units / "active").iterdir()) == []


@pytest.mark.parametrize(("label", "is_reset"), [("var_lib_t", True), ("chosen_by_the_user_t", False)])
def test_a_backup_that_selinux_has_relabelled_is_restored_with_the_default_label(
    node, tmp_path, monkeypatch, label, is_reset
):
    def getxattr(path, *_, **__):
        return f"system_u:object_r:{label if path.name in ('keepalived.conf', 'cib') else 'var_lib_t'}:s0\0".encode()

    node.put("/etc/keepalived/keepalived.conf", "theirs")
    node.put(CIB, "theirs")
    node.write("keepalived", {"/etc/keepalived/keepalived.conf": "ours"})
    node.note("keepalived", contents=[os.path.dirname(CIB)])
    monkeypatch.setattr(os, "getxattr", getxattr)
    (tmp_path / "relabelled").touch()

    node.remove()

    calls = (tmp_path / "relabelled").read_text().replace(str(node.root), "").splitlines()
    assert calls == ["-R /etc/keepalived/keepalived.conf", "-R /var/lib/pacemaker/cib"] * is_reset


def test_uninstalling_deletes_only_our_files_and_restores_those_that_we_replaced(node: Node) -> None:
    for path in THEIRS:
        node.put(path, "about cloudvip\n")
    node.put("/etc/needrestart/conf.d/cloudvip.conf", "theirs\n", 0o600)
    node.unit("cloudvip-backup.service", "active", "enabled")
    before = node.state()

    for version in "12":
        node.write("node", {"/etc/needrestart/conf.d/cloudvip.conf": version, "/etc/new/deep/file": version})
    node.write("vip_agent", {"/etc/systemd/system/cloudvip-new.timer": "ours"}, THEIRS[4])
    node.unit("cloudvip-new.timer", "active", "enabled", "failed")
    assert stat.S_IMODE(node.at("/var/lib/cloudvip-record").stat().st_mode) == 0o700
    built = node.state()

    assert (node.remove(check=True), node.state()) == ([], built)
    assert (node.remove(), node.state()) == ([], before)


def test_uninstalling_keeps_files_that_were_written_without_being_recorded_as_ours(node: Node) -> None:
    node.write(None, {"/etc/cloudvip-app.conf": "mine"})
    before = node.state()

    node.remove()

    assert node.state() == before
    assert not node.at("/var/lib/cloudvip-record").exists()


def test_a_file_that_a_role_overwrote_is_restored_when_the_role_no_longer_needs_it(node: Node) -> None:
    node.put(THEIRS[4], "theirs")
    node.write("vip_agent", {THEIRS[4]: "ours"})

    changed = [node.write("vip_agent", {}, THEIRS[4])["changed"] for _ in range(2)]

    assert (changed, node.at(THEIRS[4]).read_text()) == ([True, False], "theirs")


def test_uninstalling_reports_the_files_units_and_sysctls_that_it_leaves_behind(node: Node) -> None:
    node.kernel.write_text("1\n")
    node.note(
        "node", settings=["net.ipv4.conf.all.rp_filter"], report_only_units=["chrony.service"], watched={"/w": "why"}
    )
    node.write("node", {"/etc/a/ours": "", "/etc/b": "ours", "/etc/packaged/ours": ""})
    node.kernel.write_text("2\n")
    node.unit("chrony.service", "active")
    for path in ("/etc/a/theirs", "/etc/b", "/w"):
        node.put(path, "theirs")

    assert node.remove() == [
        "/etc/b: it is not as cloudvip wrote it",
        "/etc/a: the directory has files that cloudvip did not write: theirs",
        "chrony.service is running and not enabled. Before cloudvip, it was stopped and not enabled",
        "kernel settings until the next boot: net.ipv4.conf.all.rp_filter is 2 (was 1)",
        "/w: why",
    ]
    assert node.at("/etc/b").read_text() == "theirs"
    assert node.at("/etc/packaged").is_dir()


@pytest.mark.parametrize("had_cluster", [False, True])
def test_removing_our_cluster_restores_the_previous_configuration_and_key(node: Node, had_cluster: bool) -> None:
    node.at(CIB).parent.mkdir(parents=True)
    if had_cluster:
        for path in (CONF, KEY, CIB):
            node.put(path, "theirs", 0o640)
        node.unit("corosync.service", "enabled")
    before = node.state()

    node.build_cluster()
    node.build_cluster()
    # pcs rewrites corosync.conf without our marker comment.
    node.put(CONF, "cluster_name: web\n")

    assert (node.remove(), node.state()) == ([], before)


def test_a_corosync_key_that_was_replaced_after_we_wrote_it_is_kept(node: Node) -> None:
    node.build_cluster()
    node.put(KEY, "renewed")

    assert node.remove()[0] == f"{KEY}: it is not as cloudvip wrote it"
    assert node.at(KEY).read_text() == "renewed"


def test_a_foreign_cluster_that_has_replaced_ours_is_left_running(node: Node) -> None:
    node.build_cluster()
    node.put(CONF, "cluster_name: theirs\n")
    node.put(KEY, "theirs")
    node.put(f"{KEY}.new", "their next key")
    before = {path: state for path, state in node.state().items() if "cloudvip-record" not in path}

    node.remove()

    assert node.state() == before


@pytest.mark.parametrize(
    ("parameter", "config"),
    [("group", ""), ("revision", json.dumps({"foreign_engine": True}, indent=4))],
)
def test_a_foreign_cluster_that_uses_our_agent_is_left_running(node: Node, parameter: str, config: str) -> None:
    resources = f'<primitive provider="cloudvip"><nvpair name="{parameter}"/></primitive><nvpair name="revision"/>'
    node.put(CIB, f'<nvpair name="cluster-name" value="web"/>{resources}')
    node.put(CONF, "cluster_name: web\n")
    node.put("/etc/cloudvip/config.json", config)
    node.unit("pacemaker.service", "active", "enabled")
    before = node.state()

    node.remove("pacemaker")

    assert node.state() == before


def older_program(node: Node) -> None:
    node.put("/usr/sbin/cloudvip", 'os.open("/usr/lib/cloudvip/cloudvip.zip")')
    for path in ("/usr/lib/cloudvip/cloudvip.zip", "/etc/cloudvip/config.json", "/srv/100%/cloudvip.prom"):
        node.put(path, "{}")
    node.put(
        "/etc/systemd/system/cloudvip-metrics.service", f'/usr/sbin/cloudvip metrics --textfile "{node.root}/srv/100%%"'
    )
    node.put("/etc/systemd/system/web.service.d/50-cloudvip.conf", "ConditionPathExists=/run/cloudvip/units/%n")
    node.unit("cloudvip-metrics.service", "failed")


@pytest.mark.parametrize("updated", [False, True])
def test_uninstalling_finds_the_unrecorded_files_of_an_old_release_by_path_and_marker_comment(
    node: Node, updated: bool
) -> None:
    for path in (*THEIRS, "/usr/sbin/x", "/usr/lib/x", "/srv/100%/x"):
        node.put(path, "about cloudvip\n")
    node.put("/etc/hosts", "127.0.0.1 localhost\n")
    before = node.state()
    older_program(node)
    node.put("/etc/hosts", "127.0.0.1 localhost\n# BEGIN cloudvip cluster a\n192.0.2.1 n1\n# END cloudvip cluster a\n")

    if updated:
        node.write("vip_agent", {"/usr/sbin/cloudvip": "new", "/etc/cloudvip/config.json": "new"})

    assert (node.remove(), node.state()) == ([], before)


@pytest.mark.parametrize("updated", [False, True])
@pytest.mark.parametrize(("replaced", "key"), [("", f"{KEY}.old"), ("ring0_addr: 192.0.2.1", KEY)])
def test_uninstalling_never_deletes_a_corosync_key_whose_origin_an_old_release_did_not_record(
    node: Node, replaced: str, key: str, updated: bool
) -> None:
    for path, text in {CONF: OLDER, KEY: "whose?", CIB: "ours", f"{CONF}.dist": replaced}.items():
        if text:
            node.put(path, text)
    node.unit("pacemaker.service", "active", "enabled")
    if updated:
        node.build_cluster()

    left = node.remove()

    files = {path: text for path, (_, text) in node.state().items() if text is not False}
    assert files == {key: "whose?", **({CONF: replaced} if replaced else {})}
    assert [line.partition(":")[0] for line in left] == [key]


@pytest.mark.parametrize("role", marks.CONFIGURATIONS)
def test_our_corosync_conf_and_keepalived_conf_are_recognised_by_their_marker_comment(node: Node, role: str) -> None:
    pacemaker = yaml.safe_load((ROOT / "roles/pacemaker/vars/main.yml").read_text())["__pacemaker_mark"]
    mark = {"pacemaker": pacemaker, "keepalived": lines.MARK}[role]
    node.put(marks.CONFIGURATIONS[role], mark)

    assert marks.has_mark(node.at(marks.CONFIGURATIONS[role]))


@pytest.mark.parametrize("text", [json.dumps({"version": 2}), "{"])
def test_no_file_is_written_if_the_record_of_installed_files_is_unreadable(node: Node, text: str) -> None:
    node.put("/var/lib/cloudvip-record/record.json", text)

    result = node.write("node", {"/etc/file": ""})

    assert "record.json: expected a record of version 1" in result["msg"]
    assert not node.at("/etc/file").exists()
