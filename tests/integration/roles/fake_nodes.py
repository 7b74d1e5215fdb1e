# SPDX-License-Identifier: GPL-3.0-or-later
"""Fake nodes on which a role's tasks can run: local directories, with stubs of the programs that the tasks call."""

from __future__ import annotations

import json
import os
import re
import sys
from pathlib import Path
from typing import Any

import yaml

from tests.integration.playing import play
from tests.unit.interpreter import ROOT

PROGRAMS = (
    "systemctl", "cloudvip", "ip", "keepalived", "crm_attribute", "crm_mon", "corosync-cfgtool", "corosync-cmapctl",
    "corosync-quorumtool", "semodule", "systemd-run",
)  # fmt: skip
# Each stub logs its arguments, and keeps its state in files below the node's directory. keepalived becomes master of
# all its instances, but only from the second `ip` call on. corosync uses the file that it found at the first query,
# until it is reloaded.
PROGRAM = """#!{python} -IS
import os, pathlib, re, sys
root, node, me, args = pathlib.Path({root!r}), os.environ["NODE"], pathlib.Path(sys.argv[0]).name, sys.argv[1:]
home = root / node
conf = home / "etc/keepalived/keepalived.conf"
instances = re.findall(r"vrrp_instance (\\S+)", conf.read_text()) if conf.exists() else []

def say(*words):
    with (root / "calls").open("a") as calls:
        print(node, me, *words, file=calls)

if me == "systemctl":
    units = [arg.strip("'") for arg in args[1:] if not arg.startswith("-")]
    for number, unit in enumerate(units):
        running, enabled = home / "running" / unit, home / "enabled" / unit
        if args[0] == "show":
            print(end="\\n" if number else "")
            print("ActiveState=" + ("active" if running.exists() else "inactive"))
            print("UnitFileState=" + ("enabled" if enabled.exists() else "disabled"))
            print("LoadState=loaded")
        elif args[0] == "is-active":
            sys.exit(0 if running.exists() else 3)
        elif args[0] == "is-enabled":
            sys.exit(0 if enabled.exists() else 1)
        else:
            say(args[0], unit, *(instances if "keepalived" in unit and args[0] in ("start", "reload") else ()))
            file = enabled if args[0] in ("enable", "disable") else running
            file.touch() if args[0] in ("enable", "start", "restart", "reload") else file.unlink(missing_ok=True)
elif me == "systemd-run":
    say(args[args.index("--unit") + 1])
    (home / "watched").write_text(" ".join(args[args.index("sh") + 1 :]))
elif me == "ip":
    up = (home / "running/keepalived.service").exists()
    looked = home / "looked"
    markers = re.findall(r"192\\.0\\.2\\.\\d+/32", conf.read_text()) if up and looked.exists() else []
    looked.touch()
    say(*markers)
    print("lo UNKNOWN 127.0.0.1/8", *markers, "::1/128")
elif me == "cloudvip" and args[0] == "status":
    print((home / "status").read_text())
elif me == "keepalived" and "=" not in args[-1]:
    print("Keepalived v2.3.3", file=sys.stderr)
elif me == "keepalived" and "vrrp_instance probe" in pathlib.Path(args[1].partition("=")[2]).read_text():
    print("Unknown keyword 'cloudvip_no_keyword'", file=sys.stderr)
elif me == "keepalived":
    file = args[1].partition("=")[2]
    sys.exit(0 if args[0] == "--config-test" and "vrrp_instance" in pathlib.Path(file).read_text() else 5)
elif me == "crm_mon":
    print(f'<cluster_options maintenance-mode="{{str((root / "maintenance").exists()).lower()}}"/>')
elif me == "corosync-quorumtool":
    print("Quorate: Yes")
elif me == "corosync-cmapctl":
    file, read = home / "etc/corosync/corosync.conf", home / "corosync.conf.read"
    if file.exists() and not read.exists():
        read.write_text(file.read_text())
    text = read.read_text() if read.exists() else ""
    for key, value in re.findall(r"^ +(token|consensus): (\\d+)$", text, re.MULTILINE):
        print(f"totem.{{key}} (u32) = {{value}}")
    for key, value in re.findall(r"^ +(knet_ping_\\w+|exec_holder): (.+)$", text, re.MULTILINE):
        print(f"{{'totem.interface.0' if 'knet' in key else 'quorum.device.heuristics'}}.{{key}} (str) = {{value}}")
    for host in re.findall(r"^ +host: (\\S+)$", text, re.MULTILINE):
        print(f"quorum.device.net.host (str) = {{host}}")
    for n, (name, address) in enumerate(re.findall(r"name: (\\S+)\\n +nodeid: \\d+\\n +ring0_addr: (\\S+)", text)):
        print(f"nodelist.node.{{n}}.name (str) = {{name}}\\nnodelist.node.{{n}}.ring0_addr (str) = {{address}}")
else:
    say(*args)
    if me == "crm_attribute" and "--update" in args:
        (root / "maintenance").touch()
    elif me == "corosync-cfgtool":
        for read in root.glob("*/corosync.conf.read"):
            read.unlink()
"""


class Nodes:
    """The nodes of a cluster, below a directory."""

    def __init__(self, root: Path, names: tuple[str, ...], skipped: tuple[str, ...] = ()) -> None:
        """Create empty nodes. The task files in `skipped` are left out, because they would change this machine."""
        self.root = root
        self.names = names
        self.skipped = skipped
        for name in names:
            for part in ("etc/keepalived", "running", "enabled"):
                (root / name / part).mkdir(parents=True)
        (root / "bin").mkdir()
        for program in PROGRAMS:
            self.program(program, PROGRAM.format(python=sys.executable, root=str(root)))

    def program(self, name: str, text: str) -> None:
        """Give all nodes a program."""
        (self.root / "bin" / name).write_text(text)
        (self.root / "bin" / name).chmod(0o755)

    def run(self, *units: str) -> None:
        """Mark these units as running and enabled on all nodes."""
        for name in self.names:
            for unit in units:
                for state in ("running", "enabled"):
                    (self.root / name / state / unit).touch()

    def calls(self) -> list[str]:
        """Return the stubs' calls since the previous call of this method, in order."""
        path = self.root / "calls"
        lines = path.read_text().splitlines() if path.exists() else []
        path.write_text("")
        return lines

    def _moved(self, value: Any) -> Any:
        """Rewrite a role's YAML so that it uses only paths below the node's directory, and has no delays."""
        if isinstance(value, dict):
            kept = {key: part for key, part in value.items() if key not in ("owner", "group")}
            return {key: 0 if key == "delay" else self._moved(part) for key, part in kept.items()}
        if isinstance(value, list):
            return [self._moved(part) for part in value]
        if not isinstance(value, str):
            return value
        text = re.sub(r"/usr/s?bin/(?=cloudvip|keepalived)", f"{self.root}/bin/", value)
        return re.sub(r"(?<![\w/])/(?=(etc|var/lib)/)", f"{self.root}/{{{{ inventory_hostname }}}}/", text)

    def play(self, role: str, *entries: str, **variables: Any) -> tuple[bool, int, str]:
        """Run a role's task files on all nodes. Return whether they passed, the number of changes, and the output."""
        copy = self.root / "roles" / role
        for file in sorted((ROOT / "roles" / role).rglob("*.yml")):
            target = copy / file.relative_to(ROOT / "roles" / role)
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_text(json.dumps(self._moved(yaml.safe_load(file.read_text()))))
        for name in self.skipped:
            (copy / f"tasks/{name}.yml").write_text("[]")
        if not (copy / "templates").exists():
            (copy / "templates").symlink_to(ROOT / "templates" / role)
            (copy / "files").symlink_to(ROOT / "roles" / role / "files")
        facts = {"os_family": "Debian", "distribution": "Debian", "distribution_major_version": "12", "pkg_mgr": "apt"}
        tasks = [{"set_fact": {**facts, "cacheable": True}}] + [
            {"include_role": {"name": str(copy), "tasks_from": entry}} for entry in entries
        ]
        environment = {"NODE": "{{ inventory_hostname }}", "PATH": f"{self.root}/bin:{os.environ['PATH']}"}
        environment["CLOUDVIP_ROOT"] = f"{self.root}/{{{{ inventory_hostname }}}}"
        all_nodes = {"hosts": "all", "gather_facts": False, "any_errors_fatal": True}
        playbook = [{**all_nodes, "environment": environment, "tasks": tasks}]
        played = play(self.root, playbook, f"{','.join(self.names)},", "--connection=local", **variables)
        return played.good, played.changes, played.output
