# SPDX-License-Identifier: GPL-3.0-or-later
"""What the lab changes on the host, and how it takes every bit of it back, also after a run that was killed."""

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
# How long processes of the nodes may take to end after they were killed.
_DYING_SECONDS = 60
LAYER = "{{.GraphDriver.Data.UpperDir}}"
"""The format with which `podman inspect` prints the directory of a container's writable layer."""
NODE_RT_RUNTIME_US = 80000
"""A node's real-time budget, in µs per second. All labs of a machine may not exceed 950000 in sum."""


# How a line of the daemon's log begins; what it says may have more.
_LOGGED = re.compile(r"\d{4}-\d\d-\d\d \S+ [A-Z]+ ")


class HostError(RuntimeError):
    """The host cannot carry the lab; the message says what is missing."""


def missing() -> str | None:
    """One line that says why the lab cannot run here, or None."""
    if os.geteuid() != 0:
        return "the lab needs root: it makes network namespaces and containers"
    absent = sorted({package for program, package in PROGRAMS.items() if not shutil.which(program)})
    if absent:
        return f"packages are missing on this machine: {' '.join(absent)} (apt-get install {' '.join(absent)})"
    return None


def run(*argv: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Run a program to its end. Raises HostError with what it said when it fails."""
    done = subprocess.run(argv, input=stdin, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise HostError(f"{' '.join(argv)}: {(done.stderr or done.stdout).strip()}")
    return done


@contextlib.contextmanager
def alone(work: str) -> Iterator[None]:
    """Wait until no other lab does this work on the files and images that all labs share."""
    with (paths.STATE / f"{work}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def set_up(topology: Topology, cloud: str) -> None:
    """Namespaces, the uplink with its NAT, and the nodes' cgroup. Expects a clean host (`tear_down`)."""
    paths.RUN.mkdir(mode=0o700, exist_ok=True)
    ns.create(paths.VCN_NETNS)
    for client in topology.clients:
        ns.create(paths.client_netns(client.name))
    run("ip", "link", "add", UPLINK_HOST, "mtu", str(MTU), "type", "veth",
        "peer", "name", UPLINK, "mtu", str(MTU), "netns", paths.VCN_NETNS)  # fmt: skip
    run("ip", "address", "add", f"{UPLINK_HOST_ADDRESS}/{UPLINK_PREFIX}", "dev", UPLINK_HOST)
    run("ip", "link", "set", UPLINK_HOST, "up")
    # SSH needs the nodes' first subnets only, but no packet for another address of the lab may leave this machine.
    public = [PUBLIC_ADDRESSES] if cloud == "oci" else []
    for cidr in {*([subnet.cidr for subnet in topology.subnets] or topology.cidrs), *public}:
        run("ip", "route", "add", str(cidr), "via", UPLINK_ADDRESS)
    if cloud != "none":
        run("ip", "route", "add", f"{API_ADDRESS}/32", "via", UPLINK_ADDRESS)
    forward(paths.PREFIX, UPLINK_HOST, [*map(str, {*topology.cidrs, *public}), UPLINK_ADDRESS])
    if (_RT_CGROUP.parent / "cpu.rt_runtime_us").exists():
        _RT_CGROUP.mkdir(exist_ok=True)
        # Another lab may have the budget. Without it corosync runs with a higher priority instead.
        with contextlib.suppress(OSError):
            (_RT_CGROUP / "cpu.rt_runtime_us").write_text(str(len(topology.nodes) * NODE_RT_RUNTIME_US))


def forward(table: str, link: str, sources: Sequence[str]) -> None:
    """Have this network forward what comes from these sources by a lab's link, as if it were its own."""
    # Whether it did so before stands on the link, and goes with it: the last lab to go has to know.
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
    let_through(link)


def forward_no_more(table: str, link: str) -> None:
    """Take back what `forward` did, if it did anything, and the link too."""
    before = _forwarded_before()
    if [*before] == [link]:
        _FORWARD.write_text(before[link])
    subprocess.run(["ip", "link", "delete", link], capture_output=True, check=False)
    subprocess.run(["nft", "delete", "table", "ip", table], capture_output=True, check=False)
    let_through_no_more(link)


def _forwarded_before() -> dict[str, str]:
    """By the link of each lab in this network: what ip_forward was before the first of them."""
    links = json.loads(run("ip", "-json", "link").stdout)
    return {e["ifname"]: e["ifalias"] for e in links if e["ifname"].startswith(paths.prefix("")) and "ifalias" in e}


def _through(link: str) -> list[tuple[str, ...]]:
    return [("FORWARD", way, link, "-j", "ACCEPT") for way in ("-i", "-o")]


def let_through(link: str = UPLINK_HOST) -> None:
    """Have the host forward for the nodes where it refuses to: Docker, ufw and the images of clouds see to that."""
    # Where nothing is refused, a rule would only leave a table behind. Some rules of nft's are not listed, but a chain
    # with them can be added to.
    listing = ["iptables", "--wait", "-S", "FORWARD"]
    if subprocess.run(listing, capture_output=True, text=True, check=False).stdout != "-P FORWARD ACCEPT\n":
        for rule in _through(link):
            run("iptables", "--wait", "-I", *rule)


def let_through_no_more(link: str = UPLINK_HOST) -> None:
    """Take back what `let_through` did, if it did anything."""
    for rule in _through(link):
        subprocess.run(["iptables", "--wait", "-D", *rule], capture_output=True, check=False)


def realtime_budget() -> bool:
    """Whether the nodes have a share of the real-time time that the kernel hands out by cgroup."""
    budget = _RT_CGROUP / "cpu.rt_runtime_us"
    return budget.exists() and int(budget.read_text()) > 0


def tear_down() -> None:
    """Remove everything that `set_up`, the daemon and the nodes left on the host. Idempotent."""
    _stop_daemon()
    remove_containers()
    forward_no_more(paths.PREFIX, UPLINK_HOST)
    for name in sorted(p.name for p in paths.NETNS.glob(f"{paths.PREFIX}-*")) if paths.NETNS.is_dir() else []:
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
    """Give the budget back before the cgroup goes: the kernel counts that of a removed one for a while still, as it
    does that of the containers which have just gone, and then refuses it to the next lab."""
    if realtime_budget():
        # A container that was killed together with its conmon leaves its cgroup, and the kernel refuses a group less
        # than its children have.
        for child in _RT_CGROUP.glob("**/cpu.rt_runtime_us"):
            if child.parent != _RT_CGROUP:
                child.write_text("0")
        _once_let_go(lambda: (_RT_CGROUP / "cpu.rt_runtime_us").write_text("0"))


def _once_let_go(action: Callable[[], object]) -> None:
    """Do what the kernel refuses as long as something of the containers that have just gone, a conmon for example, is
    still on its way out. Raises OSError when that takes more than 5 s."""
    deadline = time.monotonic() + 5
    while True:
        try:
            action()
        except OSError:
            if time.monotonic() > deadline:
                raise
            select.select([], [], [], 0.02)
        else:
            return


def remove_cgroups(root: Path = Path("/sys/fs/cgroup")) -> None:
    """Remove those of the nodes: with cgroup v1 each controller has one, with v2 there is one for all."""
    for pattern in (paths.PREFIX, f"*/{paths.PREFIX}"):
        for group in root.glob(pattern):
            _remove_cgroup(group)


def _remove_cgroup(path: Path) -> None:
    for child in path.iterdir():
        if child.is_dir():
            _remove_cgroup(child)
    _once_let_go(path.rmdir)


def daemon_pid() -> int | None:
    """The daemon's pid if it is alive: the pid file alone may be stale and its number somebody else's by now."""
    try:
        pid = int(paths.PID_FILE.read_text())
        command = Path(f"/proc/{pid}/cmdline").read_bytes()
    except (OSError, ValueError):
        return None
    return pid if b"lab.server" in command else None


def complaints(log: Path = paths.LOG_FILE) -> str:
    """What the daemon's log has of errors, each with the end of its traceback; its last lines if there are none."""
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
