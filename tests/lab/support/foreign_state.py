# SPDX-License-Identifier: GPL-3.0-or-later
"""Put other people's files and settings on nodes, and find the changes that a removed cluster has not reported."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path
from typing import Any

from tests.lab.support.lab import Lab

# The node's name, and for each category that `node_state.py` collects (files, units, ...), each item's state by name.
Snapshot = dict[str, Any]

UNIT = "cloudvip-backup.service"
FILES = {
    "/etc/sysctl.d/90-cloudvip.conf": "net.ipv4.tcp_keepalive_time = 601\nnet.ipv4.conf.all.rp_filter = 1\n",
    "/etc/nginx/conf.d/cloudvip.conf": "server { listen 8081; }\n",
    "/etc/rsyslog.d/30-cloudvip.conf": ':programname, isequal, "cloudvip" /var/log/cloudvip.log\n',
    "/etc/oci-utils.conf.d/90-cloudvip.conf": "[vnic]\nenabled = false\n",
    "/etc/cloudvip/notes.txt": "Ask the network team before you add a VIP.\n",
    # The roles write these two, and delete the third if no interface needs it.
    "/etc/needrestart/conf.d/cloudvip.conf": "$nrconf{restart} = 'l';\n",
    "/etc/keepalived/conf.d/cloudvip.conf": "# Our own checks will go here.\n",
    "/etc/NetworkManager/conf.d/90-cloudvip.conf": "[main]\ndns=none\n",
    "/etc/cloudvip-backup.nft": (
        "table inet cloudvip_backup\nflush table inet cloudvip_backup\n"
        "table inet cloudvip_backup {\n chain in_ {\n  type filter hook input priority 5\n  tcp dport 873 drop\n }\n}\n"
    ),
    # This unit restores the address and the nftables rules after a boot.
    f"/etc/systemd/system/{UNIT}": (
        "[Unit]\nDescription=Back up what the VIPs serve\n[Service]\n"
        "ExecStartPre=ip address replace 203.0.113.77/32 dev lo\nExecStartPre=nft --file /etc/cloudvip-backup.nft\n"
        "ExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
    ),
}

# Paths that the system itself, or the scripts and daemons of installed packages, may change.
_CHURN = re.compile(
    r"""/etc/(ld\.so\.cache|(passwd|group|g?shadow|sub[ug]id)-?|rc.\.d/.*|alternatives/.*|\.pwd\.lock)
    |/etc/(firewalld/.*\.old|.*\.(dpkg-dist|rpmnew)|pacemaker/authkey|pam\.d/common-session)
    |/(etc|usr/local/share)/(sgml|xml)(/.*)?
    |/usr/share/polkit-1/.*
    |/var/lib/(apt|dpkg|dnf|rpm|ucf|systemd|dbus|pam|sudo|polkit-1|pcsd|python|NetworkManager)(/.*)?
    |/var/lib/(sgml-base|xml-core|heartbeat)(/.*)?
    |.*/(__pycache__|\.ansible|\.cache)(/.*)?""",
    re.VERBOSE,
)
# Installing a package does not excuse that one of these units runs or is enabled.
_ENGINES = {"corosync.service", "corosync-qdevice.service", "pacemaker.service", "keepalived.service", "pcsd.service"}
# Patterns of sysctls that the kernel changes as a side effect, each with the sysctl that causes the change.
_FOLLOWERS = {
    r"net\.ipv4\.conf\.(?!all)[^.]+\.(rp_filter|send_redirects)": r"net.ipv4.conf.default.\1",
    r"net\.ipv4\.conf\.[^.]+\.(forwarding|accept_redirects)": "net.ipv4.ip_forward",
}


def add_foreign_state(lab: Lab, node: str) -> None:
    """Give a bare node other people's files, a running unit, an address, firewall rules and kernel settings."""
    lab.sh(node, "command -v nft || apt-get install --yes --no-install-recommends nftables")
    writes = (f"mkdir -p {Path(p).parent} && printf %s {shlex.quote(text)} >{p}" for p, text in FILES.items())
    lab.sh(node, " && ".join(writes))
    lab.sh(node, f"sysctl --load=/etc/sysctl.d/90-cloudvip.conf && systemctl enable --now {UNIT}")


def snapshot(lab: Lab, node: str) -> Snapshot:
    """Return a node's packages, files, units, users, addresses, routes, firewall and sysctls."""
    node_state = Path(__file__).with_name("node_state.py").read_text()
    return {"node": node, **json.loads(lab.sh(node, f"python3 -Ic {shlex.quote(node_state)}"))}


def unexplained(before: Snapshot, after: Snapshot, teardown_output: str) -> list[str]:
    """Return the differences between two snapshots that neither a new package nor the teardown's report explains."""
    new = {name for name, version in after["packages"].items() if before["packages"].get(name) != version}
    packaged = {path for path, package in after["owners"].items() if package in new}
    listed = _listed(teardown_output, after["node"])
    return [
        f"{after['node']}: {kind} {name}: {old or 'missing'} -> {now or 'missing'}"
        for kind in ("files", "units", "users", "network", "firewall", "settings")
        for name in sorted({*before[kind], *after[kind]})
        for old, now in [(before[kind].get(name, ""), after[kind].get(name, ""))]
        if old != now and not _is_of_package(kind, name, old, now, packaged) and not _is_listed(kind, name, now, listed)
    ]


def _listed(output: str, node: str) -> list[str]:
    """Return a node's entries in the list of leftovers that teardown.yml and remove_node.yml print at their end."""
    _, _, teardown = output.partition("These stay:")
    _, _, removal = output.partition(f"These stay on {node}:")
    lines = re.findall(rf"(?m)^\s*- (?:\w+, )*{node}(?:, \w+)*: (.*)", teardown)
    return lines + re.findall(r"(?m)^\s*- (.*)", removal.partition("\nPLAY")[0])


def _is_of_package(kind: str, name: str, old: str, now: str, packaged: set[str]) -> bool:
    if kind == "files" and _CHURN.fullmatch(name):
        return "cloudvip" not in name
    if "cloudvip" in name or "cloudvip" in now or "failed" in now:
        return False
    if kind == "files":
        # A link that enables a package's unit counts as the unit.
        return not old and (
            name in packaged or now.removeprefix("link to ") in packaged or now == "directory for links"
        )
    if kind == "units":
        is_idle = now in ("", "disabled inactive")
        return not old and f"/usr/lib/systemd/system/{name}" in packaged and (is_idle or name not in _ENGINES)
    if kind == "users":
        return not old and name != "keepalived_script"
    return kind == "firewall" and not old and "firewalld" in name and "/usr/sbin/firewalld" in packaged


def _paths(line: str) -> list[Path]:
    """Return the paths in an entry of the leftovers: its subject, or the files that it names in that directory."""
    subject = Path(line.partition(":")[0])
    _, _, names = line.partition("did not write: ")
    return [subject / name for name in names.split(", ")] if names else [subject]


def _is_listed(kind: str, name: str, now: str, listed: list[str]) -> bool:
    if kind == "files":
        paths = [path for line in listed if line.startswith("/") for path in _paths(line)]
        # A deleted file is a fault even if the list of leftovers names it.
        return bool(now) and any(Path(name).is_relative_to(path) or Path(name) in path.parents for path in paths)
    if kind == "firewall" and "cloudvip" in now and "firewalld" in name:
        return any(line.startswith("firewalld keeps the empty policies") for line in listed)
    names = {name, *(re.sub(pattern, leader, name) for pattern, leader in _FOLLOWERS.items())}
    return any(names & set(line.replace(":", " ").split()) for line in listed)
