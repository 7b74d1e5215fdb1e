# SPDX-License-Identifier: GPL-3.0-or-later
"""The fence agent fence_cloudvip: parse the request, run the action, and map the result to an exit status.

Pacemaker writes the parameters to standard input, one `name=value` per line. Users may pass options instead.
"""

import os
from typing import TYPE_CHECKING, Callable, Dict, Sequence, TextIO

from cloudvip.base import crash
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.process import ProcessError, TimedOutError, run

if TYPE_CHECKING:
    from cloudvip.core.fencing import Fencing

DONE = 0
FAILED = 1
# Exit status of the action `status` for an instance that is off.
IS_OFF = 2

_OPTIONS = {"-o": "action", "--action": "action", "-n": "plug", "--plug": "plug"}
_POWER = ("on", "off", "reboot", "status")
# A query that times out fails the fencing, so a slow node gets as long as Pacemaker gives an operation by default.
_CRM_SECONDS = 20.0
# The values that Pacemaker accepts as true, case-insensitively. pcs writes `on`.
_TRUE = (b"true", b"on", b"yes", b"y", b"1")
_USAGE = """usage: fence_cloudvip -o ACTION [-n ID]
  on, off, reboot, status  the power of an instance; status returns 0 for on, 2 for off, and 1 if it is not known
  list                     the instances that can be fenced
  monitor, validate-all    whether the cloud answers this node, or it has the agents of the devices
  metadata                 the description for the cluster
"""


def _connect() -> "Fencing":
    from cloudvip.core.fencing import connect

    return connect()


def main(
    argv: Sequence[str], data: TextIO, output: TextIO, errors: TextIO, connect: Callable[[], "Fencing"] = _connect
) -> int:
    """Run one fence action, and return its exit status.

    argv: the program's name and options. data: the stream with the parameters, which is read if there are no options.
    connect: creates the Fencing object, which needs root and the network.
    """
    try:
        return _act(_options(argv[1:]) if len(argv) > 1 else _parameters(data), output, errors, connect)
    except Exception as error:
        errors.write(f"fence_cloudvip: {crash.report(error)}; {crash.REMEDY}\n")
        return FAILED


def _act(options: Dict[str, str], output: TextIO, errors: TextIO, connect: Callable[[], "Fencing"]) -> int:
    action = options.get("action", "reboot")
    plug = options.get("plug", "")
    # Handle `metadata` first: Pacemaker's controller requests it as an unprivileged user who cannot read our files.
    if action == "metadata":
        from cloudvip.engines.pacemaker.metadata import FENCE

        output.write(FENCE)
        return DONE
    if action not in (*_POWER, "list", "monitor", "validate-all") or (action in _POWER and not plug):
        errors.write(_USAGE)
        return FAILED
    if os.geteuid() != 0:
        errors.write("fence_cloudvip: this needs root\n")
        return FAILED
    # Lazy import: the action `metadata` does not need this module.
    from cloudvip.base.config import ConfigError

    name = options.get("nodename", plug)
    try:
        fencing = connect()
        if action in ("off", "reboot"):
            _refuse_in_maintenance(fencing, name, by_cluster="nodename" in options)
            if "nodename" in options:
                fencing.refuse_own_node(name)
                fencing.refuse_without_address()
        return _run(fencing, action, plug, name, output, by_cluster="nodename" in options)
    except (CloudError, ConfigError, OSError, TimedOutError) as error:
        errors.write(f"fence_cloudvip: {action} {name}: {error}\n")
        return FAILED


def _run(fencing: "Fencing", action: str, plug: str, name: str, output: TextIO, by_cluster: bool) -> int:
    if action == "status":
        is_off = fencing.is_off(plug)
        output.write("Status: {}\n".format("OFF" if is_off else "ON"))
        return IS_OFF if is_off else DONE
    if action == "list":
        output.write("".join(f"{instance_id},{node}\n" for node, instance_id in fencing.instances().items()))
    elif action == "on":
        fencing.switch_on(plug)
    elif action in _POWER:
        fencing.switch_off(
            plug,
            name,
            action == "reboot",
            lambda: not by_cluster or fencing.allow_restart(name, _restart_veto(name)),
        )
    else:
        fencing.check_ready()
    return DONE


def _restart_veto(name: str) -> str:
    """Return why a node's maintenance forbids its restart, if it does. crm_mon omits an offline node's attributes."""
    from cloudvip.engines.pacemaker.crm_mon import MAINTENANCE_ATTRIBUTE

    try:
        run(["crm_attribute", "--node", name, "--name", MAINTENANCE_ATTRIBUTE, "--query"], timeout=_CRM_SECONDS)
    except TimedOutError as error:
        return f"it may be in maintenance: {error}"
    except ProcessError:
        return ""
    return "it is in maintenance"


def _in_pacemaker_maintenance(name: str = "") -> bool:
    """Return whether a node, by default this one, is in Pacemaker's maintenance mode.

    Pacemaker itself would still fence such a node. Raises TimedOutError if the answer is unknown.
    """
    node = ["--node", name] if name else []
    # A transient attribute (lifetime `reboot`) overrides a permanent one, so query it first.
    for lifetime in ("reboot", "forever"):
        query = ["crm_attribute", *node, "--lifetime", lifetime, "--name", "maintenance", "--query", "--quiet"]
        try:
            value = run(query, timeout=_CRM_SECONDS).strip().lower()
        except TimedOutError:
            raise
        except ProcessError:
            # The attribute is not set, or `name` is an instance ID that a user has passed instead of a node name.
            continue
        if value:
            return value in _TRUE
    return False


def _refuse_in_maintenance(fencing: "Fencing", name: str, by_cluster: bool) -> None:
    """Raise CloudError if the target is in maintenance, or if the cluster fences from a node in maintenance."""
    if _in_pacemaker_maintenance(name):
        raise CloudError(ErrorKind.FATAL, "it is in maintenance, so it must not be fenced")
    # A node in maintenance would fence the holder and then serve nothing itself. Only manual fencing is allowed.
    if by_cluster and (fencing.mover.maintenance.in_force() or _in_pacemaker_maintenance()):
        raise CloudError(ErrorKind.FATAL, "this node is in maintenance, so it does not fence other nodes")


def _parameters(data: TextIO) -> Dict[str, str]:
    pairs = (line.strip().partition("=") for line in data)
    return {name: value for name, _equals, value in pairs}


def _options(words: Sequence[str]) -> Dict[str, str]:
    """Convert command-line options to fence parameters. An invalid option gives an empty action."""
    found: Dict[str, str] = {}
    rest = list(words)
    while rest:
        name, given, value = rest.pop(0).partition("=")
        if name not in _OPTIONS or not (given or rest):
            return {"action": ""}
        found[_OPTIONS[name]] = value if given else rest.pop(0)
    return found
