# SPDX-License-Identifier: GPL-3.0-or-later
"""Give each named lab an outer network namespace that acts as its host, so that labs can share IP addresses."""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from ipaddress import IPv4Interface, IPv4Network
from pathlib import Path

from lab import host, paths
from lab.control import LabError
from lab.fabric import ns

# The addresses of the links between the host and each lab's namespace: a part of the unrouted benchmarking range
# 198.18.0.0/15. Links inside a lab use another part.
_UPLINKS = IPv4Network("198.19.128.0/17")
_INSIDE = "uplink"
# A lab's name becomes part of a link's name, which Linux limits to 15 characters.
_NAME = re.compile(r"[a-z0-9]{1,8}")


def check_name(name: str) -> None:
    """Raise LabError if `name` is not a valid name for a lab."""
    if not _NAME.fullmatch(name):
        raise LabError(f"--name {name}: expected 1 to 8 small letters and digits, such as b")


def is_in_named_namespace() -> bool:
    """Return whether this thread runs in a named network namespace, either a lab's or one that the user has made."""
    own = Path("/proc/thread-self/ns/net").stat().st_ino
    for file in paths.NETNS.glob("*"):
        # Another lab's namespace may be deleted during this loop.
        with contextlib.suppress(FileNotFoundError):
            if file.stat().st_ino == own:
                return True
    return False


def go(name: str, *, make: bool) -> None:
    """Re-execute this command in a lab's network namespace.

    If that is missing, create it with `make`, or raise LabError.
    """
    environment = _prepare(name, make=make)
    ns.move(paths.prefix(name))
    os.execve(sys.executable, _command(), environment)


def down(name: str) -> int:
    """Run this command, `lab down`, in a lab's namespace, and remove the namespace. Return the exit status."""
    environment = _prepare(name, make=True)
    with ns.enter(paths.prefix(name)):
        status = subprocess.run(_command(), env=environment, check=False).returncode
    remove(name)
    return status


def _prepare(name: str, *, make: bool) -> dict[str, str]:
    """Make sure that a lab's namespace exists, and return the environment for commands in it."""
    if os.geteuid() != 0:
        raise LabError("the lab needs root")
    if not ns.exists(paths.prefix(name)):
        if not make:
            raise LabError(f"lab {name} is not up: run `lab --name {name} up`")
        build(name)
    # Give each lab its own SSH control sockets: Ansible names them by address, and all labs use the same addresses.
    return {**os.environ, "LAB": name, "ANSIBLE_SSH_CONTROL_PATH_DIR": str(paths.run_directory(name) / "ssh")}


def _command() -> list[str]:
    return [sys.executable, *sys.orig_argv[1:]]


def remove(name: str) -> None:
    """Remove a lab's namespace and its uplink. Processes that remain in it lose their connectivity."""
    namespace = paths.prefix(name)
    inside = subprocess.run(["ip", "netns", "pids", namespace], capture_output=True, text=True, check=False)
    for pid in map(int, inside.stdout.split()):
        # Kill the SSH master connections, which Ansible keeps open for a minute.
        with contextlib.suppress(OSError):
            if Path(f"/proc/{pid}/comm").read_text() == "ssh\n":
                host.kill(pid)
    with _locked():
        host.undo_forward(namespace, _outside(namespace))
        ns.delete(namespace)


def _outside(namespace: str) -> str:
    return f"{namespace}-up"


@contextlib.contextmanager
def _locked() -> Iterator[None]:
    """Hold a machine-wide lock, so that two labs that start at once do not choose the same uplink addresses."""
    paths.STATE.mkdir(mode=0o755, exist_ok=True)
    directory = os.open(paths.STATE, os.O_RDONLY)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX)
        yield
    finally:
        os.close(directory)


def free_uplink(taken: str) -> IPv4Network:
    """Return the first /30 for an uplink that overlaps nothing in `taken`, the output of `ip -oneline -4 address`."""
    used = [IPv4Interface(line.split()[3]).network for line in taken.splitlines()]
    return next(net for net in _UPLINKS.subnets(new_prefix=30) if not any(net.overlaps(other) for other in used))


def build(name: str) -> None:
    """Create a lab's namespace with a NAT uplink, for package downloads and DNS. Raises HostError."""
    namespace = paths.prefix(name)
    outside = _outside(namespace)
    with _locked():
        uplink = free_uplink(host.run("ip", "-oneline", "-4", "address").stdout)
        machine, lab = uplink.hosts()
        ns.create(namespace)
        host.run("ip", "link", "add", outside, "type", "veth", "peer", "name", _INSIDE, "netns", namespace)
        host.run("ip", "address", "add", f"{machine}/{uplink.prefixlen}", "dev", outside)
        host.run("ip", "link", "set", outside, "up")
        host.run("ip", "-n", namespace, "address", "add", f"{lab}/{uplink.prefixlen}", "dev", _INSIDE)
        host.run("ip", "-n", namespace, "link", "set", _INSIDE, "up")
        host.run("ip", "-n", namespace, "route", "add", "default", "via", str(machine))
        host.forward(namespace, outside, [str(lab)])
