# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine from corosync's votes whether the cluster could lose one more node, and force a quorum."""

import contextlib
import re
from typing import Iterable

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError, run, run_unchecked
from cloudvip.base.state import State
from cloudvip.engines.engine import NO_SPARE, QuorumStatus

_SECONDS = 5.0
DEVICE_UNIT = "corosync-qdevice.service"
# The state file that exists while force_quorum() has taken the quorum device's vote away.
DEVICE_SUSPENDED = "quorum-device-suspended"
_SET_DEVICE_VOTES = ("corosync-cmapctl", "-s", "quorum.device.votes", "u32")


def quorum(config: Config) -> QuorumStatus:
    """Return the quorum status from corosync-quorumtool; empty if that fails or the engine is not Pacemaker."""
    # With another engine, a running corosync belongs to other software, as on a Proxmox host.
    if config.site.get("engine", "pacemaker") != "pacemaker":
        return QuorumStatus()
    try:
        shown = run(["corosync-quorumtool", "-s"], timeout=_SECONDS).decode("utf-8", "replace")
    except ProcessError:
        return QuorumStatus()
    return read(shown, config.site.get("quorum_device") or "", config.site.get("addresses") or ())


def force_quorum(config: Config, state: State) -> None:
    """Lower corosync's expected votes to the present ones, which also ends `wait_for_all`. Raises ProcessError.

    corosync keeps the number only in memory, and raises it with every vote that returns. It counts even a dead quorum
    device (get_total_votes in its votequorum.c), so such a device has no vote until restore_device().
    """
    if config.site.get("quorum_device") and _count("Total votes") == _count("Nodes"):
        state.write(DEVICE_SUSPENDED, {"majority": len(config.site["addresses"]) // 2 + 1})
        # corosync-qdevice does not run without its vote.
        run(["systemctl", "stop", DEVICE_UNIT])
        run([*_SET_DEVICE_VOTES, "0"])
    run(["corosync-quorumtool", "-e", str(_count("Total votes"))])


def restore_device(state: State) -> None:
    """Give a suspended quorum device its vote back once the nodes keep their quorum without it. Raises OSError."""
    suspended = state.read(DEVICE_SUSPENDED)
    with contextlib.suppress(ProcessError):
        if suspended and _count("Nodes") >= suspended["majority"]:
            # This fails without quorum, as while force_quorum() is still at work.
            run(["corosync-quorumtool", "-s"])
            run([*_SET_DEVICE_VOTES, "1"])
            run(["systemctl", "start", "--no-block", DEVICE_UNIT])
            state.remove(DEVICE_SUSPENDED)


def _count(label: str) -> int:
    # Without quorum, the exit status is not 0.
    shown = run_unchecked(["corosync-quorumtool", "-s"], b"", _SECONDS)[1]
    found = re.search(rf"^{label}:\s+(\d+)", shown, re.MULTILINE)
    if not found:
        raise ProcessError(f"corosync-quorumtool shows no votes: {shown.strip()}")
    return int(found.group(1))


def read(shown: str, device: str, nodes: Iterable[str] = ()) -> QuorumStatus:
    """Parse the output of `corosync-quorumtool -s`. device: the name of the quorum device, which may be empty.

    nodes: the names of all nodes of the cluster.
    """
    votes = re.search(r"^Total votes:\s+(\d+)$.*^Quorum:\s+(\d+)", shown, re.MULTILINE | re.DOTALL)
    if not votes:
        return QuorumStatus()
    # In two-node mode, one node keeps the quorum alone. That mode can outlast the configuration of a quorum device,
    # because corosync learns of the device later than this program.
    pair = votes.group(1) == "2" and re.search(r"^Flags:.*\b2Node\b", shown, re.MULTILINE)
    spare = pair or int(votes.group(1)) > int(votes.group(2))
    text = "one more node can be lost" if spare else NO_SPARE
    # With a quorum device, each node has flags such as A,V,NMW: the device is alive, votes, and has no master_wins.
    answers = bool(re.search(r"^.*\bA,V,\w+ .*\(local\)$", shown, re.MULTILINE)) if device and not pair else None
    if answers is False:
        remedy = f"systemctl status corosync-qdevice; on {device}: systemctl status corosync-qnetd; is TCP 5403 open?"
        return QuorumStatus(f"the quorum device {device} does not answer this node; {text}", remedy, answers)
    if spare:
        return QuorumStatus(text, "", answers)
    # Each member has a line that ends with its name.
    members = re.findall(r"^ +\d+ +\d+ .*?(\S+)(?: \(local\))? *$", shown, re.MULTILINE)
    lost = ", ".join(sorted(set(nodes).difference(members)))
    return QuorumStatus(text, f"bring {lost or 'the lost nodes'} back", answers)
