# SPDX-License-Identifier: GPL-3.0-or-later
"""Run nodes as podman containers with systemd. A boot has four steps: create, init, plug the VNICs, start.

`init` creates the namespaces without starting systemd, so that the VNICs exist before the first unit runs. The network
namespace is destroyed with the node, so a node that is off does not answer ARP.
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

# The exit status with which systemd in a container requests a reboot.
EXIT_REBOOT = 129
_PRIVILEGES = ("--privileged", "--ulimit", "nofile=20000:20000", "--ulimit", "nproc=9000:9000")


class NodeError(RuntimeError):
    """A podman command has failed. The message contains podman's error output."""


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
    """Test that containers start, using the host's own /usr instead of an image. Return the error, or None."""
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
    """Create a node's container without starting it. The CPU limit `cpus` does not apply to real-time processes."""
    realtime = [f"--cpu-rt-runtime={host.NODE_RT_RUNTIME_US}"] if has_realtime_share and host.realtime_budget() else []
    limit = [f"--cpus={cpus}"] if cpus else []
    await _podman(
        "create", "--name", paths.container(node), "--hostname", node, "--label", paths.PREFIX,
        "--network", "none", "--no-hosts", "--cgroup-parent", f"/{paths.PREFIX}", *realtime, *limit,
        *_PRIVILEGES, "--systemd", "always",
        # Corosync and Pacemaker would fill a container's default /dev/shm of 64 MB. On a real machine, it is half of
        # the RAM.
        "--shm-size", "512m", image, "/sbin/init",
    )  # fmt: skip


async def init(node: str, prepare: Callable[[Path], None]) -> tuple[int, int]:
    """Create the node's namespaces without booting it. Return the PIDs of its init and of podman's monitor, conmon.

    `prepare` is called with the node's root directory, to write files before the boot.
    """
    await _podman("init", paths.container(node))
    state = await _podman("inspect", paths.container(node), "--format", "{{.State.Pid}} {{.State.ConmonPid}}")
    pid, conmon = map(int, state.split())
    with ns.enter(netns(pid)):
        # A new namespace inherits the host's ip_forward, whereas a freshly booted kernel has it off.
        links.sysctl("ipv4/ip_forward", 0)
    prepare(Path(f"/proc/{pid}/root"))
    return pid, conmon


def set_name_server(root: Path, address: str) -> None:
    """Write a node's resolv.conf with this name server."""
    text = f"nameserver {address}\noptions timeout:2 attempts:2\n"
    (root / "etc/resolv.conf").write_text(text, encoding="ascii")


def netns(pid: int) -> Path:
    """The network namespace of a node whose init has this pid."""
    return Path(f"/proc/{pid}/ns/net")


def announce_links(pid: int) -> None:
    """Write the udev database entries of a node's interfaces. Its network manager waits for them."""
    root = Path(f"/proc/{pid}/root")
    known = root / "run/udev/data"
    known.mkdir(parents=True, exist_ok=True)
    for index in root.glob("sys/class/net/*/ifindex"):
        (known / f"n{index.read_text(encoding='ascii').strip()}").write_text("I:1\n", encoding="ascii")


async def start(node: str) -> None:
    await _podman("start", paths.container(node))


async def kill(node: str) -> None:
    """Cut a node's power by killing its container, even if that is paused."""
    await _podman("kill", "--signal", "KILL", paths.container(node))


def end(pid: int) -> None:
    """Kill a node's init by its PID. `podman kill` refuses a container that is initialized but not started."""
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)


async def stop(node: str) -> None:
    """Press the power button: an orderly shutdown, as far as systemd gets in 30 s."""
    await _podman("stop", "--time", "30", paths.container(node))


async def pause(node: str) -> None:
    await _podman("pause", paths.container(node))


async def unpause(node: str) -> None:
    """Resume a node if it is paused. A fence agent may have power-cycled it in the meantime."""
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
    """Return a node's exit code. Call this after its conmon has exited; podman may not know the code earlier."""
    return int(await _podman("inspect", paths.container(node), "--format", "{{.State.ExitCode}}"))


async def gone(pid: int) -> None:
    """Wait until the process has exited."""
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
    """Return whether the process has exited, even if it has not been reaped yet."""
    try:
        fd = os.pidfd_open(pid)
    except ProcessLookupError:
        return True
    try:
        return bool(select.select([fd], [], [], 0)[0])
    finally:
        os.close(fd)


def exec_argv(node: str, argv: list[str], *, options: Sequence[str] = ()) -> list[str]:
    """Return the `podman exec` command line that runs `argv` as root in a node. Stdin needs -i in `options`."""
    return ["podman", "--runtime", "runc", "exec", *options, paths.container(node), *argv]
