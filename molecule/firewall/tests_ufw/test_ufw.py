# SPDX-License-Identifier: GPL-3.0-or-later
"""ufw stays as its user has set it up."""

from __future__ import annotations

import pytest
from testinfra.host import Host


def test_ufw_is_active_and_has_only_the_user_s_rules(host: Host) -> None:
    assert "Status: active" in host.check_output("ufw status")
    assert host.check_output("ufw show added").splitlines()[1:] == ["ufw allow 22/tcp"]


@pytest.mark.parametrize("name", ["before.rules", "after.rules", "before6.rules", "after6.rules"])
def test_ufw_s_files_differ_from_the_package_s_only_in_our_rules(host: Host, name: str) -> None:
    lines = host.file(f"/etc/ufw/{name}").content_string.splitlines()

    packaged = host.file(f"/usr/share/ufw/iptables/{name}").content_string.splitlines()
    assert [line for line in lines if "--comment cloudvip" not in line] == packaged
