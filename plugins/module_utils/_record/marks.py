# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Recognise the roles' files by their exact path and a characteristic text in them (the mark).

This builds the record for nodes that were set up by a release without one. New files need no entry here.
"""

import glob
import os
import re
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, Dict, Iterator, Optional, Tuple

from .._migrations import COROSYNC_MARK
from .disk import content, local

# An entry of the record, as (kind, name, values).
Entry = Tuple[str, str, Dict[str, Any]]

KEY = "/etc/corosync/authkey"
HOSTS_BLOCK = re.compile(rb"(?ms)^# BEGIN cloudvip cluster (\S+)\n.*?^# END cloudvip cluster \1\n")
CONFIGURATIONS = {"pacemaker": "/etc/corosync/corosync.conf", "keepalived": "/etc/keepalived/keepalived.conf"}
# The beginning of the salt with which the role `pacemaker` hashes the password of hacluster.
SALT = b"cloudvip"
# A text in the record of releases up to 0.8.0, which have set that password with a random salt.
RANDOM_SALT = "hacluster also keeps its password"

_UNITS = "/etc/systemd/system"
_ARCHIVE = "/usr/lib/cloudvip/cloudvip.zip"
_OWN_LINES = "keepalived reads every file here that ends in .conf. The playbook writes only this one."
# For each role, the paths of its files, each with a text that every release has written into that file.
MARKS = {
    "node": {
        "/etc/sysctl.d/zz-cloudvip.conf": "A VIP's packets may arrive on one VNIC and leave by another",
        "/etc/needrestart/conf.d/cloudvip.conf": "(corosync|pacemaker|keepalived|cloudvip-vrrp)",
        "/etc/apt/apt.conf.d/52cloudvip-updates": "Update these by hand, on one node after the other.",
    },
    "firewall": {
        "/etc/firewalld/policies/cloudvip-peers.xml": "<short>cloudvip-peers</short>",
        "/etc/firewalld/policies/cloudvip-fw-bans.xml": "<short>cloudvip-fw-bans</short>",
        "/etc/firewalld/policies/cloudvip-forward.xml": "<short>cloudvip-forward</short>",
        "/etc/firewalld/policies/cloudvip-bans.xml": "<short>cloudvip-bans</short>",
        "/etc/firewalld/policies/cloudvip-ports.xml": "<short>cloudvip-ports</short>",
        "/etc/firewalld/policies/cloudvip-out.xml": "<short>cloudvip-out</short>",
        "/etc/firewalld/ipsets/cloudvip-routed.xml": "<short>cloudvip-routed</short>",
    },
    "vip_agent": {
        "/usr/sbin/cloudvip": _ARCHIVE,
        "/usr/sbin/fence_cloudvip": _ARCHIVE,
        "/usr/lib/ocf/resource.d/cloudvip/vips": _ARCHIVE,
        "/usr/lib/ocf/resource.d/cloudvip/unit": _ARCHIVE,
        "/usr/lib/tmpfiles.d/cloudvip.conf": "d /run/cloudvip ",
        f"{_UNITS}/cloudvip-farewell.service": "/usr/sbin/cloudvip history",
        f"{_UNITS}/cloudvip-history.path": "/run/cloudvip/events",
        f"{_UNITS}/cloudvip-history.service": "/usr/sbin/cloudvip history",
        f"{_UNITS}/cloudvip-interfaces.service": "/usr/sbin/cloudvip interfaces",
        f"{_UNITS}/cloudvip-interfaces.timer": "Also=cloudvip-interfaces.service",
        f"{_UNITS}/cloudvip-metrics.service": "/usr/sbin/cloudvip metrics",
        f"{_UNITS}/cloudvip-metrics.timer": "Write what monitoring has to know of the VIPs",
        f"{_UNITS}/cloudvip-notify.path": "/var/lib/cloudvip-notify",
        f"{_UNITS}/cloudvip-notify.service": "/usr/sbin/cloudvip notify",
        f"{_UNITS}/cloudvip-token.service": "/usr/sbin/cloudvip token",
        f"{_UNITS}/cloudvip-token.timer": "when half of its life is over",
        f"{_UNITS}/*.service.d/50-cloudvip.conf": "ConditionPathExists=/run/cloudvip/units/",
        "/etc/NetworkManager/conf.d/90-cloudvip.conf": "cloudvip-interfaces.service configures these.",
        "/etc/systemd/network/05-cloudvip.network": "cloudvip-interfaces.service configures these.",
        "/etc/systemd/network/*.d/90-cloudvip.conf": "systemd-networkd would take off what it has not put on",
    },
    "external": {f"{_UNITS}/cloudvip-elector.service": "/usr/sbin/cloudvip elector"},
    "keepalived": {
        CONFIGURATIONS["keepalived"]: "vrrp_script cloudvip_consumer {",
        "/etc/keepalived/conf.d/cloudvip.conf": _OWN_LINES,
        "/etc/keepalived/conf.d/*/cloudvip.conf": _OWN_LINES,
        f"{_UNITS}/cloudvip-vrrp.service": "/usr/sbin/cloudvip vrrp",
        f"{_UNITS}/keepalived.service.d/cloudvip.conf": "Wants=cloudvip-vrrp.service",
    },
    "pacemaker": {
        CONFIGURATIONS["pacemaker"]: COROSYNC_MARK,
        f"{_UNITS}/corosync.service.d/cloudvip.conf": "When systemd starts corosync after a failure",
    },
    "oci_cli": {
        "/usr/local/bin/oci": "/opt/cloudvip-oci-cli/",
        "/root/.oci/oci_cli_rc": "from the role oci_cli of cloudvip",
    },
}
# Files in /etc/cloudvip that cannot carry a mark, because JSON has no comments. They count as cloudvip's if the agent
# is installed.
_SETTINGS = (
    "config.json",
    "model.json",
    "checks.json",
    "notify.json",
    "fencing.json",
    "fencing-ca.pem",
    "fence-devices.json",
)
_PROGRAM_TREES = (
    "/usr/lib/cloudvip", "/var/lib/cloudvip", "/var/lib/cloudvip-notify", "/run/cloudvip", "/run/crm/cloudvip",
    "/run/cloudvip-notify", "/dev/shm/cloudvip",
)  # fmt: skip
_CLUSTER_STATE = (
    "/etc/corosync/qdevice/net",
    "/var/lib/corosync",
    "/var/lib/pacemaker/cib",
    "/var/lib/pacemaker/pengine",
)
_ENGINE_UNITS = {"pacemaker": ("pacemaker", "corosync", "corosync-qdevice"), "keepalived": ("keepalived",)}
# The role that created each system user, keyed by the user's name and GECOS comment.
_USERS = {
    ("keepalived_script", "Runs the checks of keepalived"): "keepalived",
    ("cloudvip-notify", "Tells others which VIPs have moved"): "vip_agent",
}
# Matches the directories that cloudvip must have created for its files, because no distribution's image has them.
_MADE = re.compile(r".*/(etc/systemd/(system|network)/[^/]+\.d|etc/keepalived/conf\.d(/[^/]+)?|cloudvip|\.oci)")


def _text(path: Path) -> str:
    return content(path).decode("utf-8", "replace")


def _is_our_cluster(configuration: str) -> bool:
    if "managed-by: cloudvip.ha.pacemaker" in configuration:
        return True
    if '"foreign_engine": true' in _text(local("/etc/cloudvip/config.json")):
        return False
    # pcs strips the comments, and so the mark, when it edits corosync.conf. Look for cloudvip's resources in the CIB of
    # the cluster with that name instead. Only those that the role has created have a revision.
    cib = _text(local("/var/lib/pacemaker/cib/cib.xml"))
    names = re.findall(r"(?m)^\s*cluster_name: *(\S+)", configuration)
    has_vips = re.search(r'provider="cloudvip"(?:(?!<primitive|</primitive).)*name="revision"', cib, re.DOTALL)
    return bool(has_vips) and any(f'name="cluster-name" value="{name}"' in cib for name in names)


def has_mark(path: Path) -> Optional[bool]:
    """Return whether a file carries cloudvip's mark, or None if no mark is defined for its path."""
    if path == local(KEY):
        return False
    if path in (local(f"/etc/cloudvip/{name}") for name in _SETTINGS):
        return True
    if path == local(CONFIGURATIONS["pacemaker"]) and _is_our_cluster(_text(path)):
        return True
    known = [m for paths in MARKS.values() for p, m in paths.items() if fnmatchcase(str(path), str(local(p)))]
    return any(mark in _text(path) for mark in known) if known else None


def entries(recorded: Dict[str, Any]) -> Iterator[Entry]:
    """Yield record entries for the files, users and other items on the node that a mark proves to be cloudvip's.

    :param recorded: the files that are already in the record, whose related entries are therefore there too
    """
    for role, paths in MARKS.items():
        for pattern in paths:
            for name in sorted(glob.glob(str(local(pattern)))):
                if has_mark(Path(name)):
                    yield from _with_file(role, pattern, Path(name), name not in recorded)
    for line in _text(local("/etc/passwd")).splitlines():
        owner = _USERS.get((line.partition(":")[0], "".join(line.split(":")[4:5])))
        if owner:
            yield "users", line.partition(":")[0], {"role": owner}
    if HOSTS_BLOCK.search(content(local("/etc/hosts"))):
        yield "blocks", str(local("/etc/hosts")), {"role": "node"}


def _with_file(role: str, pattern: str, path: Path, is_new: bool) -> Iterator[Entry]:
    """Yield the record entries of a marked file, and of the directories, units and settings that accompany it."""
    if pattern == "/usr/sbin/cloudvip":
        # The role firewall may have created /etc/cloudvip before the agent was installed.
        yield "directories", str(local("/etc/cloudvip")), {"role": role}
    if pattern in ("/usr/sbin/cloudvip", "/usr/sbin/fence_cloudvip"):
        yield from (("trees", str(local(tree)), {"role": role}) for tree in _PROGRAM_TREES)
    if not is_new:
        return
    if pattern == CONFIGURATIONS.get(role):
        yield from _with_engine(role, path)
    yield "files", str(path), {"role": role}
    if _MADE.fullmatch(str(path.parent)):
        yield "directories", str(path.parent), {"role": role}
    if pattern == "/usr/sbin/cloudvip":
        settings = [local(f"/etc/cloudvip/{name}") for name in _SETTINGS]
        yield from (("files", str(file), {"role": role}) for file in settings if file.exists())
    elif pattern == "/usr/local/bin/oci":
        yield "trees", str(local("/opt/cloudvip-oci-cli")), {"role": role}
    elif pattern.endswith("/cloudvip-metrics.service"):
        for directory in re.findall(r'--textfile "(.+)"', _text(path)):
            yield "files", os.path.join(directory.replace("%%", "%"), "cloudvip.prom"), {"role": role}
    elif pattern.endswith("/zz-cloudvip.conf"):
        yield from (("settings", key, {"role": role}) for key in re.findall(r"(?m)^(net\.\S+) =", _text(path)))


def _with_engine(role: str, configuration: Path) -> Iterator[Entry]:
    replaced = Path(f"{configuration}.dist")
    if replaced.exists():
        yield "files", str(configuration), {"role": role, "original": str(replaced)}
        yield "files", str(replaced), {"role": role}
    for unit in _ENGINE_UNITS[role]:
        yield "units", f"{unit}.service", {"role": role, "enabled": False, "active": False}
    if role == "pacemaker":
        yield from (("contents", str(local(directory)), {"role": role}) for directory in _CLUSTER_STATE)
        # Nothing proves who created corosync's authkey, so a teardown never deletes it. The key stays in place if the
        # node was in a cluster before (Debian's default corosync.conf has only the loopback address). Otherwise it is
        # renamed, because it would keep the node from joining another cluster.
        had_cluster = replaced.exists() and "127.0.0.1" not in _text(replaced)
        yield "files", str(local(KEY)), {"role": role, "aside": not had_cluster}
