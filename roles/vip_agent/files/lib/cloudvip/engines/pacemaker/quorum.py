# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine from corosync's votes whether the cluster could lose one more node, and force a quorum."""

import re

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError, run, run_unchecked
from cloudvip.engines.engine import NO_SPARE, QuorumStatus

_SECONDS = 5.0


def quorum(config: Config) -> QuorumStatus:
    """Return the quorum status from corosync-quorumtool; empty if that fails or the engine is not Pacemaker."""
    site = config.file.object("site").values() if "site" in config.file.names() else {}
    # With another engine, a running corosync belongs to other software, as on a Proxmox host.
    if site.get("engine", "pacemaker") != "pacemaker":
        return QuorumStatus()
    try:
        shown = run(["corosync-quorumtool", "-s"], timeout=_SECONDS).decode("utf-8", "replace")
    except ProcessError:
        return QuorumStatus()
    return read(shown, site.get("quorum_device") or "")


def force_quorum() -> None:
    """Lower corosync's expected votes to the present ones, which also ends `wait_for_all`. Raises ProcessError.

    Nothing needs undoing: corosync keeps the number only in memory, and raises it with every vote that returns.
    """
    # Without quorum, the exit status is not 0.
    shown = run_unchecked(["corosync-quorumtool", "-s"], b"", _SECONDS)[1]
    votes = re.search(r"^Total votes:\s+(\d+)", shown, re.MULTILINE)
    if not votes:
        raise ProcessError(f"corosync-quorumtool shows no votes: {shown.strip()}")
    run(["corosync-quorumtool", "-e", votes.group(1)], timeout=_SECONDS)


def read(shown: str, device: str) -> QuorumStatus:
    """Parse the output of `corosync-quorumtool -s`. device: the name of the quorum device, which may be empty."""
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
    return QuorumStatus(text, "" if spare else "bring the lost nodes back", answers)
