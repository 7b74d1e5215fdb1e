# SPDX-License-Identifier: GPL-3.0-or-later
"""Set up the lab's namespaces, routes and cgroups on the host, and remove them again, even after a killed run."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import select
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from lab import paths, trees
from lab.fabric import ns
from lab.fabric.kernel import MTU
from lab.fabric.links import UPLINK, UPLINK_ADDRESS, UPLINK_HOST, UPLINK_HOST_ADDRESS, UPLINK_PREFIX
from lab.topology import API_ADDRESS, PUBLIC_ADDRESSES, Topology

PROGRAMS = {
    "podman": "podman",
    "runc": "runc",
    "mmdebstrap": "mmdebstrap",
    "ip": "iproute2",
    "nft": "nftables",
    "iptables-nft": "iptables",
    "dnsmasq": "dnsmasq-base",
    "ssh-keygen": "openssh-client",
}
_FORWARD = Path("/proc/sys/net/ipv4/ip_forward")
_RT_CGROUP = Path("/sys/fs/cgroup/cpu") / paths.PREFIX
# Seconds to wait for the nodes' processes to exit after they were killed.
_DYING_SECONDS = 60
LAYER = "{{.GraphDriver.Data.UpperDir}}"
"""The format with which `podman inspect` prints the directory of a container's writable layer."""
NODE_RT_RUNTIME_US = 80000
"""The CPU time for real-time processes that a node gets, in µs per second.

The sum over all labs must not exceed 950000.
"""


# The start of a record in the daemon's log. A record may span several lines.
_LOGGED = re.compile(r"\d{4}-\d\d-\d\d \S+ [A-Z]+ ")


class HostError(RuntimeError):
    """The host lacks something that the lab needs, or a command on it has failed."""


def missing() -> str | None:
    """Return a one-line reason why the lab cannot run on this machine, or None if it can."""
    if os.geteuid() != 0:
        return "the lab needs root: it makes network namespaces and containers"
    absent = sorted({package for program, package in PROGRAMS.items() if not shutil.which(program)})
    if absent:
        return f"packages are missing on this machine: {' '.join(absent)} (apt-get install {' '.join(absent)})"
    return None


def run(*argv: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Run a program and wait for it. Raises HostError with its output if it fails."""
    done = subprocess.run(argv, input=stdin, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise HostError(f"{' '.join(argv)}: {(done.stderr or done.stdout).strip()}")
    return done


@contextlib.contextmanager
def locked(work: str) -> Iterator[None]:
    """Hold the machine-wide lock whose name is the argument `work`. It protects files or images shared by all labs."""
    with (paths.STATE / f"{work}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def set_up(topology: Topology, cloud: str) -> None:
    """Create the namespaces, the uplink with its NAT, and the nodes' cgroup. Call `tear_down` first."""
    paths.RUN.mkdir(mode=0o700, exist_ok=True)
    ns.create(paths.VCN_NETNS)
    for client in topology.clients:
        ns.create(paths.client_netns(client.name))
    run("ip", "link", "add", UPLINK_HOST, "mtu", str(MTU), "type", "veth",
        "peer", "name", UPLINK, "mtu", str(MTU), "netns", paths.VCN_NETNS)  # fmt: skip
    run("ip", "address", "add", f"{UPLINK_HOST_ADDRESS}/{UPLINK_PREFIX}", "dev", UPLINK_HOST)
    run("ip", "link", "set", UPLINK_HOST, "up")
    # Route all of the lab's subnets to the lab, not only those needed for SSH, so that no packet for a lab address
    # leaves this machine.
    public = [PUBLIC_ADDRESSES] if cloud == "oci" else []
    for cidr in {*([subnet.cidr for subnet in topology.subnets] or topology.cidrs), *public}:
        run("ip", "route", "add", str(cidr), "via", UPLINK_ADDRESS)
    if cloud != "none":
        run("ip", "route", "add", f"{API_ADDRESS}/32", "via", UPLINK_ADDRESS)
    forward(paths.PREFIX, UPLINK_HOST, [*map(str, {*topology.cidrs, *public}), UPLINK_ADDRESS])
    if (_RT_CGROUP.parent / "cpu.rt_runtime_us").exists():
        _RT_CGROUP.mkdir(exist_ok=True)
        # Ignore a failure: another lab may have reserved all of the kernel's real-time CPU time. Corosync then uses a
        # raised nice priority instead.
        with contextlib.suppress(OSError):
            (_RT_CGROUP / "cpu.rt_runtime_us").write_text(str(len(topology.nodes) * NODE_RT_RUNTIME_US))


def forward(table: str, link: str, sources: Sequence[str]) -> None:
    """Forward and masquerade the packets that arrive from `sources` on a lab's link."""
    # Store the original value of the sysctl ip_forward in the network link's alias, so that it can be restored when the
    # last lab is removed.
    before = next(iter(_forwarded_before().values()), _FORWARD.read_text().strip())
    run("ip", "link", "set", link, "alias", before)
    _FORWARD.write_text("1\n")
    rules = f"""
        table ip {table} {{
          chain postrouting {{
            type nat hook postrouting priority srcnat; policy accept;
            iifname "{link}" ip saddr {{ {", ".join(sources)} }} masquerade
          }}
          # All labs have the same addresses: while this one has no nodes, those of another would answer.
          chain forward {{
            type filter hook forward priority filter; policy accept;
            iifname "{link}" oifname "{paths.prefix("")}*" reject with icmp host-unreachable
          }}
        }}"""
    run("nft", "-f", "-", stdin=rules)
    allow_forwarding(link)


def undo_forward(table: str, link: str) -> None:
    """Remove the NAT and forwarding rules of a lab's link, and delete the link. Safe to call if they do not exist."""
    before = _forwarded_before()
    if [*before] == [link]:
        _FORWARD.write_text(before[link])
    subprocess.run(["ip", "link", "delete", link], capture_output=True, check=False)
    subprocess.run(["nft", "delete", "table", "ip", table], capture_output=True, check=False)
    undo_allow_forwarding(link)


def _forwarded_before() -> dict[str, str]:
    """Map each lab's host-side link to the value that the sysctl ip_forward had before the first lab was started."""
    links = json.loads(run("ip", "-json", "link").stdout)
    return {e["ifname"]: e["ifalias"] for e in links if e["ifname"].startswith(paths.prefix("")) and "ifalias" in e}


def _accept_rules(link: str) -> list[tuple[str, ...]]:
    return [("FORWARD", way, link, "-j", "ACCEPT") for way in ("-i", "-o")]


def allow_forwarding(link: str = UPLINK_HOST) -> None:
    """Accept a link's traffic in iptables' FORWARD chain, which Docker, ufw and cloud images often restrict."""
    # Add no rule if the FORWARD chain is empty and its policy is ACCEPT: the rule is not needed, and would leave an
    # empty table behind. Add it in every other case, also if listing fails: iptables cannot list some rules that nft
    # has added, but can still insert its own.
    listing = ["iptables", "--wait", "-S", "FORWARD"]
    if subprocess.run(listing, capture_output=True, text=True, check=False).stdout != "-P FORWARD ACCEPT\n":
        for rule in _accept_rules(link):
            run("iptables", "--wait", "-I", *rule)


def undo_allow_forwarding(link: str = UPLINK_HOST) -> None:
    """Remove the rules of `allow_forwarding`, if there are any."""
    for rule in _accept_rules(link):
        subprocess.run(["iptables", "--wait", "-D", *rule], capture_output=True, check=False)


def realtime_budget() -> bool:
    """Return whether the nodes' cgroup has been granted CPU time for real-time processes (cpu.rt_runtime_us)."""
    budget = _RT_CGROUP / "cpu.rt_runtime_us"
    return budget.exists() and int(budget.read_text()) > 0


def tear_down() -> None:
    """Remove everything that `set_up`, the daemon and the nodes left on the host. Idempotent."""
    _stop_daemon()
    remove_containers()
    undo_forward(paths.PREFIX, UPLINK_HOST)
    # A missing directory has no matches.
    for name in sorted(p.name for p in paths.NETNS.glob(f"{paths.PREFIX}-*")):
        for pid in subprocess.run(
            ["ip", "netns", "pids", name], capture_output=True, text=True, check=False
        ).stdout.split():
            kill(int(pid))
        ns.delete(name)
    _return_realtime_budget()
    remove_cgroups()
    if paths.RUN.exists():
        shutil.rmtree(paths.RUN)


def remove_containers() -> None:
    """Remove every container of the lab, running, paused, dead or half-made."""
    podman = shutil.which("podman")
    if podman is None:
        return
    deadline = time.monotonic() + _DYING_SECONDS
    while listed := run(podman, "ps", "--all", "--quiet", "--filter", f"label={paths.PREFIX}").stdout.split():
        # A paused container cannot be killed on cgroup v1.
        subprocess.run([podman, "unpause", *listed], capture_output=True, check=False)
        subprocess.run([podman, "kill", *listed], capture_output=True, check=False)
        inspect = [podman, "container", "inspect", "--format", LAYER, *listed]
        for layer in subprocess.run(inspect, capture_output=True, text=True, check=False).stdout.splitlines():
            if layer.startswith("/"):
                trees.empty(Path(layer))
        try:
            run(podman, "rm", "--force", "--time", "0", "--volumes", *listed)
        except HostError:
            # On a busy machine, podman stops waiting for the processes that it has killed before they are gone.
            if time.monotonic() > deadline:
                raise


def _return_realtime_budget() -> None:
    """Set cpu.rt_runtime_us of the nodes' cgroup to zero before the cgroup is removed.

    The kernel keeps a removed cgroup's real-time CPU share reserved for a while, and would deny it to the next lab.
    """
    if realtime_budget():
        # Zero the child cgroups first, because the kernel rejects a parent's cpu.rt_runtime_us below the sum of its
        # children's. A container that was killed together with its conmon leaves such a child behind.
        for child in _RT_CGROUP.glob("**/cpu.rt_runtime_us"):
            if child.parent != _RT_CGROUP:
                child.write_text("0")
        _retry_while_busy(lambda: (_RT_CGROUP / "cpu.rt_runtime_us").write_text("0"))


def _retry_while_busy(action: Callable[[], object]) -> None:
    """Retry a cgroup operation for up to 5 s, and then raise its OSError.

    The kernel rejects it while processes of the removed containers, such as conmon, are still exiting.
    """
    deadline = time.monotonic() + 5
    while True:
        try:
            action()
        except OSError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.02)
        else:
            return


def remove_cgroups(root: Path = Path("/sys/fs/cgroup")) -> None:
    """Remove the nodes' cgroups: one per controller with cgroup v1, a single one with v2."""
    for pattern in (paths.PREFIX, f"*/{paths.PREFIX}"):
        for group in root.glob(pattern):
            _remove_cgroup(group)


def _remove_cgroup(path: Path) -> None:
    for child in path.iterdir():
        if child.is_dir():
            _remove_cgroup(child)
    _retry_while_busy(path.rmdir)


def daemon_pid() -> int | None:
    """Return the daemon's PID, or None if it does not run. A stale PID file may name an unrelated process."""
    try:
        pid = int(paths.PID_FILE.read_text())
        command = Path(f"/proc/{pid}/cmdline").read_bytes()
    except (OSError, ValueError):
        return None
    return pid if b"lab.server" in command else None


def logged_errors(log: Path = paths.LOG_FILE) -> str:
    """Return the errors in the daemon's log, each with its traceback's last line, or else the log's last lines."""
    lines = log.read_text(encoding="utf-8", errors="replace").strip().splitlines()
    errors: list[list[str]] = []
    for line in lines:
        if _LOGGED.match(line):
            errors.append([line.partition(" ERROR ")[2]] if " ERROR " in line else [])
        elif errors and errors[-1] and line.strip() and not line[0].isspace():
            errors[-1][1:] = [line]
    return "\n".join("\n  ".join(error) for error in errors if error) or "\n".join(lines[-3:])


def _stop_daemon() -> None:
    pid = daemon_pid()
    if pid is not None:
        kill(pid, signal.SIGTERM)


def kill(pid: int, first: signal.Signals = signal.SIGKILL) -> None:
    """Signal a process and wait until it is gone; after 5 s it is killed."""
    try:
        fd = os.pidfd_open(pid)
    except ProcessLookupError:
        return
    try:
        signal.pidfd_send_signal(fd, first)
        if not _gone(fd, 5):
            signal.pidfd_send_signal(fd, signal.SIGKILL)
            _gone(fd, 5)
    except ProcessLookupError:
        pass
    finally:
        os.close(fd)


def _gone(fd: int, seconds: float) -> bool:
    poller = select.poll()
    poller.register(fd, select.POLLIN)
    return bool(poller.poll(seconds * 1000))
