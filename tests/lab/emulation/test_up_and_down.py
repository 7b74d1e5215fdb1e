# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab up` and `lab down`: the nodes' power, two labs at once, and the cleanup, also after a killed run."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import oci
import pytest

from lab import host, paths, shell
from lab.topology import ocid
from tests.lab.support.lab import Lab, wait_until


def traces(name: str = paths.LAB) -> dict[str, list[str]]:
    """Return the containers, namespaces, links, rules, cgroups, mounts, processes and files of a lab on this host."""
    prefix, run = paths.prefix(name), paths.run_directory(name)
    # Of another lab, only the link to its network namespace is visible here.
    links = ("cv-", "cvlup", f"{prefix}-") if name == paths.LAB else (f"{prefix}-",)
    # These tests run inside of their own lab's network namespace, so that namespace does not count as a leftover.
    namespaces = rf"{prefix}-" if name == paths.LAB else rf"{prefix}\b"

    def lines(*argv: str) -> list[str]:
        return subprocess.run(argv, capture_output=True, text=True, check=False).stdout.splitlines()

    return {
        "containers": lines("podman", "ps", "--all", "--quiet", "--filter", f"label={prefix}"),
        "namespaces": [line for line in lines("ip", "netns") if re.match(namespaces, line)],
        "links": [line for line in lines("ip", "-brief", "link") if line.startswith(links)],
        "routes": [line for line in lines("ip", "route") if any(f" {link}" in line for link in links)],
        "nat": [line for line in lines("nft", "list", "tables") if line.split()[-1] == prefix],
        "rules": [line for line in lines("iptables", "-S") if any(f" {link}" in line for link in links)],
        "cgroups": [str(p) for level in ("", "*/") for p in Path("/sys/fs/cgroup").glob(level + prefix)],
        "mounts": [line for line in Path("/proc/mounts").read_text().splitlines() if f"/{prefix}-" in line],
        "processes": [pid for pid, command in commands() if b"lab.server" in command and is_of(pid, name)],
        "files": [str(run)] if run.exists() else [],
    }


def commands() -> Iterator[tuple[str, bytes]]:
    """Yield the PID and the command line of each process on this host, except those that exit meanwhile."""
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            yield file.parent.name, file.read_bytes()


def is_of(pid: str, name: str) -> bool:
    """Return whether a process has this lab's name in its variable LAB."""
    with contextlib.suppress(OSError):
        variables = Path(f"/proc/{pid}/environ").read_text().split("\0")
        return name == next((v.removeprefix("LAB=") for v in variables if v.startswith("LAB=")), "")
    return False


def forwarding() -> str:
    return Path("/proc/sys/net/ipv4/ip_forward").read_text()


@pytest.fixture(scope="module")
def pair(lab: Lab) -> Lab:
    """Two bare nodes."""
    lab.up("--topology", "pair")
    return lab


def boot(lab: Lab, node: str) -> str:
    """The start time of a node's init process; empty while the node is off."""
    return lab.sh(node, "cut -d' ' -f22 /proc/1/stat", check=False)


def kill_the_daemon() -> None:
    pid = host.daemon_pid()
    assert pid is not None
    os.kill(pid, signal.SIGKILL)
    wait_until("the daemon's death", lambda: host.daemon_pid() is None)


def test_status_lists_the_nodes_as_text_and_as_json(pair: Lab) -> None:
    assert [n["name"] for n in json.loads(pair.run("status", "--json").stdout)["nodes"]] == ["n1", "n2"]
    assert {"n1", "n2", "client"} <= set(pair.run("status").stdout.split())


def test_a_program_on_a_node_reads_its_standard_input(pair: Lab) -> None:
    assert pair.run("exec", "n1", "--", "cat", stdin="one\ntwo\n").stdout == "one\ntwo\n"


@pytest.mark.usefixtures("pair")
def test_a_command_on_a_node_finishes_after_sigstop_and_sigcont() -> None:
    line = "(until grep -q stopped /proc/$$/status; do :; done; kill -CONT $$) & kill -STOP $$; echo continued"

    assert shell.exec_in("n1", ["sh", "-c", line]) == "continued\n"


def test_up_only_powers_on_the_nodes_that_are_off(pair: Lab) -> None:
    before = host.daemon_pid(), boot(pair, "n2")
    pair.sh("n1", "touch /kept")
    pair.run("power", "off", "n1")
    assert pair.control.status().node("n1").state == "STOPPED"

    pair.run("up", "--topology", "pair")

    assert pair.sh("n1", "ls /kept") == "/kept\n"
    assert (host.daemon_pid(), boot(pair, "n2")) == before


def test_a_node_stays_stopped_after_poweroff_and_runs_again_after_reboot(pair: Lab) -> None:
    first = boot(pair, "n2")

    pair.sh("n1", "systemctl poweroff", check=False)
    pair.sh("n2", "systemctl reboot --force --force", check=False)

    wait_until("n1 to be stopped", lambda: pair.control.status().node("n1").state == "STOPPED")
    wait_until("n2 to boot again", lambda: boot(pair, "n2") not in ("", first))
    pair.control.nemesis("start", "n1")
    wait_until("both to run", lambda: {n.state for n in pair.control.status().nodes} == {"RUNNING"})


def test_nodes_run_after_rapid_power_cycles(pair: Lab) -> None:
    def cycle(node: str) -> None:
        pair.control.nemesis("kill", node)
        pair.control.nemesis("start", node)

    with ThreadPoolExecutor() as pool:
        for _ in range(10):
            list(pool.map(cycle, ["n1", "n2"]))
    assert {n.state for n in pair.control.status().nodes} == {"RUNNING"}


def test_an_instance_can_be_launched_beside_the_nodes_of_a_topology(pair: Lab) -> None:
    models, first = oci.core.models, pair.network().get_vnic(pair.control.status().node("n1").vnics[0].vnic_id).data
    details = models.LaunchInstanceDetails(
        compartment_id=first.compartment_id,
        availability_domain=first.availability_domain,
        display_name="n3",
        shape="VM.Standard.E4.Flex",
        source_details=models.InstanceSourceViaImageDetails(image_id=ocid("image", "x86_64")),
        create_vnic_details=models.CreateVnicDetails(subnet_id=first.subnet_id, assign_public_ip=False),
        instance_options=models.InstanceOptions(are_legacy_imds_endpoints_disabled=True),
    )

    launched = pair.compute().launch_instance(details).data

    wait_until("n3 runs", lambda: pair.control.status().node("n3").state == "RUNNING", 60)
    wait_until(
        "n3 reaches n1", lambda: pair.sh("n3", f"bash -c 'head -1 < /dev/tcp/{first.private_ip}/22'", check=False)
    )
    pair.compute().terminate_instance(launched.id)
    assert [node.name for node in pair.control.status().nodes] == ["n1", "n2"]


def test_two_labs_run_independently_and_down_removes_the_second_completely(pair: Lab) -> None:
    def beside(*arguments: str) -> str:
        return pair.run("--name", "two", *arguments).stdout

    before = forwarding()
    pair.sh("n1", "touch /first")
    listing = ("ansible", "n1", "-i", "inventory/lab-pair", "-m", "ansible.builtin.command", "-a", "ls /")
    try:
        assert pair.run("--name", "two", "up", "--topology", "none-such", check=False).returncode
        assert "first" not in pair.run("--name", "two", "run", "--", *listing, check=False).stdout
        beside("up", "--topology", "pair")
        assert "first" not in beside("run", "--", *listing)
        assert "first" not in beside("exec", "n1", "--", "ls", "/")
        assert "first" in pair.run("run", "--", *listing).stdout
    finally:
        beside("down")
    assert not any(traces("two").values()), traces("two")
    assert forwarding() == before
    assert {n.state for n in pair.control.status().nodes} == {"RUNNING"}


def test_up_replaces_the_remains_of_a_killed_lab_and_down_leaves_nothing(lab: Lab) -> None:
    lab.up("--topology", "pair")
    subprocess.run(["podman", "kill", paths.container("n2")], check=True, capture_output=True)
    kill_the_daemon()
    assert "lab up" in lab.run("status", check=False).stderr

    lab.run("up", "--topology", "pair")
    assert {n.state for n in lab.control.status().nodes} == {"RUNNING"}

    lab.control.nemesis("hang", "n1")
    kill_the_daemon()
    lab.down()
    assert not any(traces().values()), traces()


def test_up_replaces_the_cgroups_of_killed_containers_and_down_leaves_nothing(lab: Lab) -> None:
    lab.down()
    before = forwarding()
    # Such a cgroup remains when the containers die together with the processes that would clean up after them.
    legacy = Path("/sys/fs/cgroup/cpu")
    dead = (legacy if legacy.exists() else legacy.parent) / paths.PREFIX / "libpod-dead"
    dead.mkdir(parents=True)
    if host.realtime_budget():
        for group, budget in ((dead.parent, 100_000), (dead, 80_000)):
            (group / "cpu.rt_runtime_us").write_text(str(budget))
    lab.run("up", "--topology", "pair")
    lab.down()
    assert not any(traces().values()), traces()
    assert forwarding() == before
