# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of a node before installation and after teardown excuses only packages and reported leftovers."""

from __future__ import annotations

from typing import Any

import pytest

from tests.lab.support.foreign_state import unexplained

OUTPUT = """These stay:
    - the packages
    - n1: /etc/cloudvip: the directory has files that cloudvip did not write: notes.txt
    - n0, n1, n2: kernel settings until the next boot: net.ipv4.conf.default.rp_filter is 2
    - n2: web.service is stopped and enabled. Before cloudvip, it was running and enabled
"""
OWNERS = dict.fromkeys(("/etc/corosync/corosync.conf", "/usr/lib/systemd/system/corosync.service"), "corosync")


def state(kind: str, name: str, value: str, **packages: str) -> dict[str, Any]:
    nothing: dict[str, Any] = {one: {} for one in ("files", "units", "users", "network", "firewall", "settings")}
    return {**nothing, "node": "n1", "packages": packages, "owners": OWNERS, kind: {name: value} if value else {}}


@pytest.mark.parametrize(
    ("kind", "name", "old", "now", "explained"),
    [
        ("files", "/etc/corosync/corosync.conf", "", "text", True),
        ("files", "/etc/corosync/corosync.conf", "", "text names cloudvip", False),
        ("files", "/etc/corosync/authkey", "", "key", False),
        ("files", "/etc/cloudvip/notes.txt", "text", "", False),
        ("files", "/etc/cloudvip/config.json", "", "text", False),
        ("units", "corosync.service", "", "disabled inactive", True),
        ("units", "corosync.service", "", "enabled inactive", False),
        ("units", "cloudvip-token.service", "", "without a file failed", False),
        ("units", "web.service", "enabled active", "enabled inactive", False),
        ("users", "keepalived_script", "", "999", False),
        ("network", "eth0 inet 10.10.1.50/24", "", "present", False),
        ("firewall", "policies of firewalld", "", "text names cloudvip", False),
        ("settings", "net.ipv4.conf.eth0.rp_filter", "0", "2", True),
        ("settings", "net.ipv4.conf.all.rp_filter", "1", "2", False),
    ],
)
def test_after_a_teardown_only_changes_made_by_packages_or_reported_by_the_playbook_may_remain(
    kind: str, name: str, old: str, now: str, explained: bool
) -> None:
    found = unexplained(state(kind, name, old), state(kind, name, now, corosync="3"), OUTPUT)

    assert (found == []) == explained
