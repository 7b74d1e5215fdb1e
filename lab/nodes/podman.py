# SPDX-License-Identifier: GPL-3.0-or-later
"""A node is a container with systemd, in a life cycle that treats it as a machine: create, init, plug, start.

`init` makes the namespaces without starting systemd, so that the VNICs are there before the first unit runs; and the
network namespace dies with the node, so that a node without power does not go on answering ARP.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import select
import signal
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from lab import host, paths, trees
from lab.fabric import links, ns

# How systemd in a container tells its runtime what it wants: the exit status of its reboot(2) and poweroff(2).
EXIT_REBOOT = 129
_PRIVILEGES = ("--privileged", "--ulimit", "nofile=20000:20000", "--ulimit", "nproc=9000:9000")


class NodeError(RuntimeError):
    """podman refused; the message is its own."""


async def _podman(*arguments: str) -> str:
    process = await asyncio.create_subprocess_exec(
        "podman", "--runtime", "runc", "--cgroup-manager", "cgroupfs", *arguments,
        stdout=asyncio.subprocess.PIPE, stderr=asyncio.subprocess.PIPE,
    )  # fmt: skip
    out, error = await process.communicate()
    if process.returncode != 0:
        raise NodeError(f"podman {arguments[0]}: {error.decode(errors='replace').strip()}")
    return out.decode().strip()


def obstacle() -> str | None:
    """Start a container of the machine's own programs, which needs no image. Return why that has failed, or None."""
    volumes = [f"--volume={path}:{path}:ro" for path in ("/usr", "/bin", "/lib", "/lib64") if os.path.exists(path)]
    with tempfile.TemporaryDirectory(prefix="cloudvip-lab-trial-") as root:
        try:
            asyncio.run(
                _podman("run", "--rm", "--network", "none", *_PRIVILEGES, *volumes, "--rootfs", root, "/bin/true")
            )
        except NodeError as error:
            return f"containers do not start on this machine: {error}"
    return None


async def create(node: str, image: str, cpus: float, *, has_realtime_share: bool) -> None:
    """Make a node's container; it has no process yet. `cpus` does not limit real-time processes."""
    realtime = [f"--cpu-rt-runtime={host.NODE_RT_RUNTIME_US}"] if has_realtime_share and host.realtime_budget() else []
    limit = [f"--cpus={cpus}"] if cpus else []
    await _podman(
        "create", "--name", paths.container(node), "--hostname", node, "--label", paths.PREFIX,
        "--network", "none", "--no-hosts", "--cgroup-parent", f"/{paths.PREFIX}", *realtime, *limit,
        *_PRIVILEGES, "--systemd", "always",
        # Corosync and Pacemaker fill the 64 MB that a container has by default. A machine has half of its memory.
        "--shm-size", "512m", image, "/sbin/init",
    )  # fmt: skip


async def init(node: str, prepare: Callable[[Path], None]) -> tuple[int, int]:
    """Make the node's namespaces. Returns the pids of its future init and of the conmon that outlives it.

    `prepare` is given the root of its disk, to write there what it is to find.
    """
    await _podman("init", paths.container(node))
    state = await _podman("inspect", paths.container(node), "--format", "{{.State.Pid}} {{.State.ConmonPid}}")
    pid, conmon = map(int, state.split())
    with ns.enter(netns(pid)):
        # A namespace begins with the machine's setting, a kernel with this one.
        links.sysctl("ipv4/ip_forward", 0)
    prepare(Path(f"/proc/{pid}/root"))
    return pid, conmon


def set_name_server(root: Path, address: str) -> None:
    """Have a node ask this name server."""
    text = f"nameserver {address}\noptions timeout:2 attempts:2\n"
    (root / "etc/resolv.conf").write_text(text, encoding="ascii")


def netns(pid: int) -> Path:
    """The network namespace of a node whose init has this pid."""
    return Path(f"/proc/{pid}/ns/net")


def announce_links(pid: int) -> None:
    """Have a node know its interfaces as if it had udev: its network manager waits for that."""
    root = Path(f"/proc/{pid}/root")
    known = root / "run/udev/data"
    known.mkdir(parents=True, exist_ok=True)
    for index in root.glob("sys/class/net/*/ifindex"):
        (known / f"n{index.read_text(encoding='ascii').strip()}").write_text("I:1\n", encoding="ascii")


async def start(node: str) -> None:
    await _podman("start", paths.container(node))


async def kill(node: str) -> None:
    """Cut the power. A paused node is cut as well."""
    await _podman("kill", "--signal", "KILL", paths.container(node))


def end(pid: int) -> None:
    """Cut the power of a node whose init has this pid: podman kills none that it has not started."""
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)


async def stop(node: str) -> None:
    """Press the power button: an orderly shutdown, as far as systemd gets in 30 s."""
    await _podman("stop", "--time", "30", paths.container(node))


async def pause(node: str) -> None:
    await _podman("pause", paths.container(node))


async def unpause(node: str) -> None:
    """Let a node go on. One that was powered off and on meanwhile, by a fence agent for example, does already."""
    if "true" in await _podman("inspect", paths.container(node), "--format", "{{.State.Paused}}"):
        await _podman("unpause", paths.container(node))


async def remove(node: str) -> None:
    """Remove the container of a node that is off, if it has one."""
    with contextlib.suppress(NodeError):
        await asyncio.to_thread(trees.empty, await layer(node))
    await _podman("rm", "--force", "--time", "0", "--ignore", "--volumes", paths.container(node))


async def layer(node: str) -> Path:
    """The directory with the files by which a node's disk differs from its image."""
    found = await _podman("container", "inspect", paths.container(node), "--format", host.LAYER)
    if not found.startswith("/"):
        raise NodeError("saving and restoring need podman's storage driver overlay: see `podman info`")
    return Path(found)


async def exit_code(node: str) -> int:
    """How a node ended whose conmon is gone: until then podman may not know yet."""
    return int(await _podman("inspect", paths.container(node), "--format", "{{.State.ExitCode}}"))


async def gone(pid: int) -> None:
    """Return when the process has ended."""
    try:
        fd = os.pidfd_open(pid)
    except ProcessLookupError:
        return
    loop = asyncio.get_running_loop()
    ended = asyncio.Event()
    loop.add_reader(fd, ended.set)
    try:
        await ended.wait()
    finally:
        loop.remove_reader(fd)
        os.close(fd)


def has_ended(pid: int) -> bool:
    """Whether the process is dead, waited for or not."""
    try:
        fd = os.pidfd_open(pid)
    except ProcessLookupError:
        return True
    try:
        return bool(select.select([fd], [], [], 0)[0])
    finally:
        os.close(fd)


def exec_argv(node: str, argv: list[str], *, options: Sequence[str] = ()) -> list[str]:
    """The command that runs `argv` inside a node as root. It reads nothing, unless podman's options say so."""
    return ["podman", "--runtime", "runc", "exec", *options, paths.container(node), *argv]
