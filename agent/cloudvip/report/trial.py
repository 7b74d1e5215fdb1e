# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip trial`: test a new agent version and configuration on this node before the playbook activates them.

The playbook stages both in a separate directory and runs this command from there. Nothing outside that directory is
written. Interfaces, services and the engine are set up only after the activation, so `cloudvip doctor` checks those.
"""

import importlib
import os
import shutil
import sys
import zipfile
from typing import Iterator, List, Optional

from cloudvip.base import crash, process
from cloudvip.base.clock import Deadline
from cloudvip.base.config import CONFIG_FILE, Config, ConfigError, read
from cloudvip.base.findings import Finding, Level, failure
from cloudvip.base.model import Presence
from cloudvip.base.netdev import NetdevError, find
from cloudvip.base.state import State
from cloudvip.clouds import CLOUDS
from cloudvip.core import checks
from cloudvip.core.config_file import load
from cloudvip.core.mover import Mover
from cloudvip.core.router import gate, kernel
from cloudvip.core.router.settings import routing_of
from cloudvip.engines.registry import ENGINES
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.router import probe_failure

_SECONDS = 60.0
_ARCHIVE = "/usr/lib/cloudvip/cloudvip.zip"
_PYTHON = "set vip_agent_python to a Python that all users can run, such as the distribution's"
# The restrictions of cloudvip-vrrp.service, the strictest of the units that call the cloud.
SANDBOX = (
    "CapabilityBoundingSet=CAP_NET_ADMIN",
    "NoNewPrivileges=yes",
    "PrivateTmp=yes",
    "ProtectHome=tmpfs",
    "ProtectSystem=strict",
    "ReadWritePaths=/run/cloudvip",
)
# The state file in which the sandboxed process returns its failures.
_SANDBOX_RESULT = "sandboxed"


def trial(directory: str) -> List[Finding]:
    """Test the agent and the configuration that are staged in a directory, and return the failures."""
    mover = _staged_mover(directory)
    archive = f"{directory}/cloudvip.zip"
    # The directory has no archive if the agent is unchanged. The installed one is tested then.
    broken = [*_modules(archive if os.path.exists(archive) else _ARCHIVE), *_agents(directory)]
    # A node in maintenance may be broken on purpose, and must not block a run. It is checked when it leaves
    # maintenance.
    return broken or ([] if mover.maintenance.read() else configuration(mover) or _sandboxed(mover, directory))


def _staged_mover(directory: str) -> Mover:
    return Mover(f"{directory}/config.json", State(f"{directory}/run"), checks_file=f"{directory}/checks.json")


def _sandboxed(mover: Mover, directory: str) -> List[Finding]:
    """Run trial_in_sandbox() in a transient unit if the cloud needs that, and return its failures."""
    config = mover.config()
    if not CLOUDS[config.cloud].sandboxed_trial:
        return []
    # systemd-run waits for a oneshot service without D-Bus, which its options --wait and --pipe need.
    unit = ["systemd-run", "--quiet", "--collect", "--service-type=oneshot", *(f"--property={p}" for p in SANDBOX)]
    if (_active(CONFIG_FILE) or config).cloud != config.cloud:
        # The running service keeps the sandbox of the other cloud, because a run does not restart it.
        unit.append("--property=ProtectHome=yes")
    command = [sys.executable, "-IS", f"{directory}/cloudvip", "trial", "--in-sandbox", directory]
    try:
        process.run([*unit, *command], timeout=_SECONDS + 2 * config.pace("claim_timeout"))
        found = read(mover.state.path(_SANDBOX_RESULT))
    except (ConfigError, process.ProcessError) as error:
        return [failure("sandbox", str(error), "see journalctl -e on the node")]
    return [failure(*each) for each in found]


def trial_in_sandbox(directory: str) -> None:
    """Run the cloud's own trial of a staged configuration, and store its failures. Raises ConfigError and OSError."""
    mover = _staged_mover(directory)
    node = ExaminedNode(mover, mover.config(), Deadline(mover.clock, _SECONDS))
    run = CLOUDS[node.config.cloud].sandboxed_trial
    found = run(node, _active(CONFIG_FILE), State(), mover.clock) if run else ()
    mover.state.write(_SANDBOX_RESULT, [(each.subject, each.text, each.remedy) for each in found])


def configuration(mover: Mover, active_file: str = CONFIG_FILE) -> List[Finding]:
    """Return the failures that would make a claim fail, or a holder release, under the mover's configuration."""
    try:
        node = ExaminedNode(mover, mover.config(), Deadline(mover.clock, _SECONDS))
        node.interfaces = mover.netdev.read()
        findings = [*_checks(mover.checks_file), *_interfaces(node), *node.driver.examine(node), *_objects(node)]
        findings += [*_engines(node, active_file), *_nftables(node)]
    except (ConfigError, NetdevError) as error:
        return [failure("configuration", str(error), "correct the inventory")]
    return [finding for finding in findings if finding.level is Level.FAILURE]


def _modules(archive: str) -> Iterator[Finding]:
    """Import every module of the agent. Most imports are lazy, so an error would otherwise surface in a failover."""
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
    """Run each OCF resource agent's `meta-data` action, through the interpreter because /run may be mounted noexec."""
    for name in ("vips", "unit"):
        try:
            process.run([sys.executable, "-IS", f"{directory}/{name}", "meta-data"], timeout=_SECONDS)
        except process.ProcessError as error:
            yield failure(f"resource agent {name}", str(error), f"correct templates/vip_agent/{name}.j2")


def _checks(file: str) -> Iterator[Finding]:
    """Check that a non-root user can run this Python, as keepalived's health checks must. Raises ConfigError."""
    if not checks.load(file) or read(file).get("user", "root") == "root":
        return
    try:
        # Test as `nobody`, because keepalived's user may not exist yet.
        process.run_as("nobody", [sys.executable, "-ISc", "import json"], _SECONDS)
    except process.ProcessError as error:
        yield failure("health checks", f"only root can run {sys.executable}: {error}", _PYTHON)


def _interfaces(node: ExaminedNode) -> Iterator[Finding]:
    for vip in node.vips:
        if find(node.interfaces, vip) is None:
            text = f"this node has no interface {vip.interface} with the address {vip.primary or vip.mac}"
            yield failure(vip.address, text, "attach it, or correct the inventory")


def _nftables(node: ExaminedNode) -> Iterator[Finding]:
    """Dry-run the router's nftables table, and check that the kernel supports the XFRM policies of router/gate.py."""
    routing = routing_of(node.config)
    subject = "SNAT and isolation"
    chains = kernel.all_chains(routing, node.interfaces, routing.isolated, is_waiting=True, has_gate=routing.is_gated)
    try:
        if routing.is_gated:
            gate.listing(node.mover.netdev)
        # The playbooks install nft before the trial, but it may be missing if the role vip_agent is used alone.
        if chains and shutil.which("nft"):
            kernel.check_table(chains)
    except (NetdevError, process.ProcessError) as error:
        if isinstance(error.__cause__ or error, process.TimedOutError):
            yield probe_failure(subject, error)
            return
        modules = "the module xfrm_user" if isinstance(error, NetdevError) else "the netfilter modules"
        remedy = f"install {modules} of the running kernel {os.uname().release}, or boot one that is complete"
        # Keep nft's first two lines, the reason and the rejected rule. The rest are follow-up errors.
        yield failure(subject, ": ".join(line.strip() for line in str(error).splitlines()[:2])[:300], remedy)


def _active(file: str) -> Optional[Config]:
    """Return the active configuration; None if it is missing or broken, so that there is nothing to compare."""
    try:
        return load(file)
    except ConfigError:
        return None


def _engines(node: ExaminedNode, active_file: str) -> Iterator[Finding]:
    before = _active(active_file)
    if before:
        for engine in ENGINES.values():
            yield from engine.examine_change(node, before)


def _objects(node: ExaminedNode) -> Iterator[Finding]:
    """Yield a failure for each VIP whose cloud object is missing or does not match the configuration."""
    for address, holder in node.locations.items():
        if holder.detail and holder.presence is not Presence.UNKNOWN:
            yield failure(address, holder.detail, "correct or remove vip_agent_private_ips")
