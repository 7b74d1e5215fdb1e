# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel settings of a router."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from itertools import count
from pathlib import Path
from typing import Any

import pytest
from ansible.plugins.filter import core
from ansible_collections.cloudvip.ha.plugins.filter.cluster import vip_interfaces
from jinja2 import Environment, FileSystemLoader, StrictUndefined

from lab.fabric import ns
from tests.integration.playing import Played, play

pytestmark = pytest.mark.ansible
TEMPLATES = Path(__file__).parents[4] / "roles/node/templates"
NODE = "vr1.example.com"
# The first interface has a dot in its name, and the second does not exist.
INTERFACES = ("ens5.9", "ens6")
FORWARD, REDIRECT = "net.ipv4.ip_forward", "net.ipv4.conf.ens5/9.send_redirects"


class Node:
    """A node with its own network namespace, and a directory for its sysctl file."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.namespace = f"cvnode-{os.getpid()}"
        (directory / "bin").mkdir()
        for name in ("sysctl", "ip", "nft"):
            program = directory / "bin" / name
            program.write_text(f'#!/bin/sh\nexec nsenter --net=/run/netns/{self.namespace} {shutil.which(name)} "$@"\n')
            program.chmod(0o755)

    def sysctl(self, *arguments: str) -> list[str]:
        """Run sysctl in the node's namespace, and return the lines of its output."""
        done = subprocess.run([self.directory / "bin/sysctl", *arguments], capture_output=True, text=True, check=True)
        return done.stdout.splitlines()

    def play(self, *arguments: str, router: bool = True, entries: str = "forwarding", **model: object) -> Played:
        """Play the task files with these arguments of ansible-playbook, and further keys of the model."""
        vips = [{"bindings": {NODE: {"interface": interface}}} for interface in INTERFACES]
        variables: dict[str, Any] = {
            "node_model": {"router": router, "groups": [{"vips": vips}], **model},
            "__node_kernel_file": {"src": "zz-cloudvip.conf.j2", "dest": str(self.directory / "zz-cloudvip.conf")},
            "__node_modules_file": {
                "src": "modules.conf.j2",
                "dest": str(self.directory / "modules.conf"),
                "wanted": router,
            },
        }
        tasks = [{"include_role": {"name": "cloudvip.ha.node", "tasks_from": entry}} for entry in entries.split()]
        environment = {"PATH": f"{self.directory}/bin:{os.environ['PATH']}"}
        playbook = [{"hosts": "all", "gather_facts": False, "environment": environment, "tasks": tasks}]
        return play(self.directory, playbook, f"{NODE},", "--connection=local", "--diff", *arguments, **variables)


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Node]:
    """A node that does not forward, and has a strict reverse path filter."""
    node = Node(tmp_path)
    ns.create(node.namespace)
    try:
        subprocess.run(["ip", "-n", node.namespace, "link", "add", INTERFACES[0], "type", "veth"], check=True)
        node.sysctl("--write", f"{FORWARD}=0", "net.ipv4.conf.all.rp_filter=1", f"{REDIRECT}=1")
        node.sysctl("--write", "net.ipv4.conf.ens5/9.rp_filter=1")
        yield node
    finally:
        ns.delete(node.namespace)


@pytest.mark.root
def test_a_routers_sysctls_are_reloaded_when_they_drift_and_stay_until_the_entry_point_prune_runs(node: Node) -> None:
    def changes(*arguments: str, **options: Any) -> int:
        played = node.play(*arguments, **options)
        assert played.good, played.output
        return played.changes

    def settings() -> list[str]:
        return node.sysctl("--values", FORWARD, REDIRECT)

    assert (changes("--check"), settings()) == (2, ["0", "1"])
    assert (changes(), settings()) == (2, ["1", "0"])
    assert changes() == 0

    # An interrupted run has written the file, and has not loaded it.
    node.sysctl("--write", f"{REDIRECT}=1")
    assert (changes("--check"), settings()) == (1, ["1", "1"])
    assert (changes(), settings()) == (1, ["1", "0"])

    keeping = "--extra-vars=node_keep_settings=true"
    file, modules = node.directory / "zz-cloudvip.conf", node.directory / "modules.conf"
    changes(keeping, router=False)
    assert {f"{FORWARD} = 1", f"{REDIRECT} = 0"} <= set(file.read_text().splitlines())
    assert modules.exists()

    changes(keeping, router=False, entries="forwarding prune")
    assert (FORWARD in file.read_text(), modules.exists()) == (False, False)


@pytest.mark.root
def test_a_node_that_is_no_router_keeps_ip_forward_and_gets_a_loose_rp_filter_only_where_it_is_needed(
    node: Node,
) -> None:
    keys = FORWARD, "net.ipv4.conf.all.rp_filter", "net.ipv4.conf.ens5/9.rp_filter"

    for loose, expected in (([], "1"), ([INTERFACES[0]], "2")):
        played = node.play(router=False, loose_interfaces={NODE: loose})

        assert played.good, played.output
        assert node.sysctl("--values", *keys) == ["0", "1", expected]
    assert node.play(router=False, loose_interfaces={NODE: loose}).changes == 0


@contextmanager
def host_behind(node: Node, interface: str, number: int) -> Iterator[str]:
    """Connect the host 10.0.NUMBER.2 to a new interface of the node, and yield the host's namespace."""
    name = f"{node.namespace}-{number}"
    ns.create(name)
    on_node = f"link add {interface} up type veth peer name eth0 netns {name}"
    if interface == "docker0":
        on_node = (
            f"link add docker0 up type bridge\nlink add veth9 up master docker0 type veth peer name eth0 netns {name}"
        )
    on_host = f"link set eth0 up\naddress add 10.0.{number}.2/24 dev eth0\nroute add default via 10.0.{number}.1"
    try:
        for where, lines in (
            (node.namespace, f"{on_node}\naddress add 10.0.{number}.1/24 dev {interface}"),
            (name, on_host),
        ):
            subprocess.run(["ip", "-n", where, "-batch", "-"], input=lines + "\n", text=True, check=True)
        yield name
    finally:
        ns.delete(name)


def reaches(host: str, number: int) -> bool:
    knock = f"import socket; socket.create_connection(('10.0.{number}.2', 9), 1)"
    done = subprocess.run(["ip", "netns", "exec", host, sys.executable, "-c", knock], capture_output=True, check=False)
    return b"ConnectionRefusedError" in done.stderr


@pytest.mark.root
@pytest.mark.parametrize(("before", "has_containers"), [("0", False), ("1", False), ("0", True)])
def test_a_former_router_keeps_only_the_forwarding_that_its_owner_needs(
    node: Node, before: str, has_containers: bool
) -> None:
    node.sysctl("--write", f"{FORWARD}={before}")
    subprocess.run(["ip", "-n", node.namespace, "link", "delete", INTERFACES[0]], check=True)
    with ExitStack() as hosts:
        names = (*INTERFACES, *["docker0"] * has_containers)
        outer, _inner, *containers = (hosts.enter_context(host_behind(node, *each)) for each in zip(names, count(1)))
        assert node.play().good
        assert reaches(outer, 2)

        played = node.play("--extra-vars=node_keep_settings=true", router=False, entries="forwarding prune")

        assert played.good, played.output
        assert reaches(outer, 2) is (before == "1")
        for container in containers:
            assert (reaches(container, 1), reaches(container, 2)) == (True, True)
            assert node.play().good
            assert reaches(outer, 2)


def test_a_router_sends_no_redirects_from_the_interfaces_that_it_has() -> None:
    def vip(**interfaces: str) -> dict[str, object]:
        return {"bindings": {f"{node}.example.com": {"interface": name} for node, name in interfaces.items()}}

    # vr1 has no VNIC for the last VIP yet.
    vips = [vip(vr1="ens3", vr2="eth0"), vip(vr1="ens5.9", vr2="eth1"), vip(vr1="ens5.9", vr2="eth1"), vip(vr2="eth2")]
    environment = Environment(loader=FileSystemLoader(TEMPLATES), trim_blocks=True, undefined=StrictUndefined)
    environment.filters.update({**core.FilterModule().filters(), "cloudvip.ha.vip_interfaces": vip_interfaces})

    lines = (
        environment.get_template("zz-cloudvip.conf.j2")
        .render(
            ansible_managed="managed",
            inventory_hostname=NODE,
            node_model={"router": True, "groups": [{"vips": vips[:2]}, {"vips": vips[2:]}]},
        )
        .splitlines()
    )

    assert [line for line in lines if "send_redirects" in line] == [
        f"net.ipv4.conf.{name}.send_redirects = 0" for name in ("all", "default", "ens3", "ens5/9")
    ]
