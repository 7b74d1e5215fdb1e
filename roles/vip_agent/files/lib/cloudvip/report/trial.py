# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip trial`: whether a new program and configuration work on this node, before the playbook switches to them.

The playbook has put both into a directory of their own, and runs this from there. Nothing outside of it is written.
What the playbook only sets up after the switch (interfaces, services, the engine) is left to `cloudvip doctor`.
"""

import importlib
import os
import pwd
import shutil
import subprocess
import sys
import zipfile
from typing import Iterator, List

from cloudvip.base import crash, process
from cloudvip.base.clock import Deadline
from cloudvip.base.config import CONFIG_FILE, ConfigError, read
from cloudvip.base.findings import Finding, Level, failure
from cloudvip.base.model import Presence
from cloudvip.base.netdev import NetdevError, find
from cloudvip.base.state import State
from cloudvip.core import checks
from cloudvip.core.config_file import load
from cloudvip.core.mover import Mover
from cloudvip.core.router import gate, rules
from cloudvip.core.router.settings import routing_of
from cloudvip.core.router.watch import PROGRAM
from cloudvip.engines.registry import ENGINES
from cloudvip.report.doctor.node import Node
from cloudvip.report.doctor.router import unanswered

_SECONDS = 60.0
_PYTHON = "set vip_agent_python to a Python that all users can run, such as the distribution's"


def trial(directory: str) -> List[Finding]:
    """The failures of the program and the configuration in a directory."""
    mover = Mover(f"{directory}/config.json", State(f"{directory}/run"), checks_file=f"{directory}/checks.json")
    archive = f"{directory}/cloudvip.zip"
    # A new configuration comes without a program if that has not changed.
    broken = [*_modules(archive if os.path.exists(archive) else PROGRAM), *_agents(directory)]
    # The work on a node in maintenance must not block a run. The node proves its configuration when it returns.
    return broken or ([] if mover.maintenance.read() else configuration(mover))


def configuration(mover: Mover, in_force: str = CONFIG_FILE) -> List[Finding]:
    """What would make a claim with the mover's configuration fail, or make the holder let go."""
    try:
        node = Node(mover, mover.config(), Deadline(mover.clock, _SECONDS))
        node.interfaces = mover.netdev.read()
        findings = [*_checks(mover.checks_file), *_interfaces(node), *node.driver.examine(node), *_objects(node)]
        findings += [*_engines(node, in_force), *_nftables(node)]
    except (ConfigError, NetdevError) as error:
        return [failure("configuration", str(error), "correct the inventory")]
    return [finding for finding in findings if finding.level is Level.FAILURE]


def _modules(archive: str) -> Iterator[Finding]:
    """Load all modules. Most are only loaded when they are needed, which may be in the middle of a failover."""
    with zipfile.ZipFile(archive) as packed:
        sources = [name[len("src/") : -len(".py")] for name in packed.namelist() if name.startswith("src/")]
    for name in sorted(source.replace("/__init__", "").replace("/", ".") for source in sources):
        try:
            importlib.import_module(name)
        except Exception as error:
            text = f"{sys.executable} cannot load {name}: {crash.describe(error)}"
            yield failure("program", text, "keep the version of cloudvip that the nodes run, or use another Python")
            return


def _agents(directory: str) -> Iterator[Finding]:
    """Start the resource agents. /run may forbid to execute them directly."""
    for name in ("vips", "unit"):
        try:
            process.run([sys.executable, "-IS", f"{directory}/{name}", "meta-data"], timeout=_SECONDS)
        except process.ProcessError as error:
            yield failure(f"resource agent {name}", str(error), f"correct templates/vip_agent/{name}.j2")


def _checks(file: str) -> Iterator[Finding]:
    """Whether keepalived, which does not run health checks as root, could start this Python. Raises ConfigError."""
    if not checks.load(file) or read(file).get("user", "root") == "root":
        return
    # keepalived's user may not exist yet.
    nobody = pwd.getpwnam("nobody")

    def drop_root() -> None:
        os.setgroups([])
        os.setgid(nobody.pw_gid)
        os.setuid(nobody.pw_uid)

    try:
        subprocess.run([sys.executable, "-ISc", "import json"], cwd="/", preexec_fn=drop_root, check=True)
    except (OSError, subprocess.SubprocessError) as error:
        yield failure("health checks", f"only root can run {sys.executable}: {error}", _PYTHON)


def _interfaces(node: Node) -> Iterator[Finding]:
    for vip in node.vips:
        if find(node.interfaces, vip) is None:
            text = f"this node has no interface {vip.interface} with the address {vip.primary or vip.mac}"
            yield failure(vip.address, text, "attach it, or correct the inventory")


def _nftables(node: Node) -> Iterator[Finding]:
    """Have the kernel check a router's table without committing it, and see whether the kernel could set the gate."""
    routing, subject = routing_of(node.config), "SNAT and isolation"
    chains = rules.chains_of(routing, node.interfaces, routing.isolated, is_waiting=True)
    try:
        if routing.is_gated:
            chains.update(rules.gate_chains(routing.snat_addresses))
            gate.listing(node.mover.netdev)
        # The playbooks install nft before the trial. Who runs the role vip_agent alone may not have it yet.
        if chains and shutil.which("nft"):
            process.run(["nft", "--check", "--file", "-"], (rules.DELETE + rules.table(chains)).encode("utf-8"))
    except (NetdevError, process.ProcessError) as error:
        if isinstance(error.__cause__ or error, process.TimedOutError):
            yield unanswered(subject, error)
            return
        modules = "the module xfrm_user" if isinstance(error, NetdevError) else "the netfilter modules"
        remedy = f"install {modules} of the running kernel {os.uname().release}, or boot one that is complete"
        # nft prints the reason and the refused line, and then the errors that follow from the first one.
        yield failure(subject, ": ".join(line.strip() for line in str(error).splitlines()[:2])[:300], remedy)


def _engines(node: Node, in_force: str) -> Iterator[Finding]:
    try:
        before = load(in_force)
    except ConfigError:
        # The run is about to repair it.
        return
    for engine in ENGINES.values():
        yield from engine.examine_change(node, before)


def _objects(node: Node) -> Iterator[Finding]:
    """The VIPs that the cloud does not have as the configuration names them."""
    for address, holder in node.held.items():
        if holder.detail and holder.presence is not Presence.UNKNOWN:
            yield failure(address, holder.detail, "correct or remove vip_agent_private_ips")
