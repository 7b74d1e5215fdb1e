# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `node` enables forwarding on a router, and installs the programs that the other roles need."""

from __future__ import annotations

import pytest
from testinfra.host import Host

from lab.control import Status


@pytest.fixture
def interface(cloud: Status, name: str) -> str:
    """The interface of the node's VNIC."""
    (vnic,) = cloud.node(name).vnics
    return vnic.interface


def test_forwarding_is_on_now_and_after_sysctl_is_reloaded(host: Host) -> None:
    assert host.sysctl("net.ipv4.ip_forward") == 1
    host.run_test("systemctl restart systemd-sysctl.service")
    assert host.sysctl("net.ipv4.ip_forward") == 1


def test_the_reverse_path_filter_of_a_node_with_one_interface_is_left_alone(host: Host, interface: str) -> None:
    assert host.sysctl("net.ipv4.conf.all.rp_filter") == 1
    assert f"{interface}.rp_filter" not in host.file("/etc/sysctl.d/zz-cloudvip.conf").content_string


def test_icmp_redirects_are_off(host: Host, interface: str) -> None:
    # The kernel sends redirects if either of the two settings is on.
    assert [host.sysctl(f"net.ipv4.conf.{where}.send_redirects") for where in ("all", interface)] == [0, 0]


@pytest.mark.parametrize("program", ["ip", "openssl", "sysctl"])
def test_the_programs_that_other_roles_need_are_installed(host: Host, program: str) -> None:
    assert host.exists(program)


def test_chronyd_is_running_and_enabled(host: Host) -> None:
    assert host.service("chronyd").is_running
    assert host.service("chronyd").is_enabled
