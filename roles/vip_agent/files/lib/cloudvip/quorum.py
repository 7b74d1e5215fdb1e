# SPDX-License-Identifier: GPL-3.0-or-later
"""What the loss of one more node would mean, by the votes that corosync counts."""

import re
from typing import Iterator, NamedTuple, Optional

from cloudvip.config import Config
from cloudvip.findings import Finding, Node, ok, warning
from cloudvip.process import ProcessError, run

_SECONDS = 5.0
_NO_SPARE = "if one more node is lost, all VIPs stop"


class Votes(NamedTuple):
    """What the votes mean, empty if that is not known, and what to do about it, empty if all is well.

    device: whether the quorum device answers this node; None without one.
    """

    text: str = ""
    remedy: str = ""
    device: Optional[bool] = None

    @property
    def survives_loss(self) -> Optional[bool]:
        """Whether the cluster would keep its quorum without one more node; None if that is not known."""
        return not self.text.endswith(_NO_SPARE) if self.text else None


def quorum(config: Config) -> Votes:
    """What corosync says of the votes."""
    site = config.file.object("site").values() if "site" in config.file.names() else {}
    # Beside another engine, a corosync is somebody else's, as on a Proxmox host.
    if site.get("engine", "pacemaker") != "pacemaker":
        return Votes()
    try:
        shown = run(["corosync-quorumtool", "-s"], timeout=_SECONDS).decode("utf-8", "replace")
    except ProcessError:
        return Votes()
    return read(shown, site.get("quorum_device") or "")


def read(shown: str, device: str) -> Votes:
    """The same, from the output of corosync-quorumtool and the name of the quorum device, which may be empty."""
    votes = re.search(r"^Total votes:\s+(\d+)$.*^Quorum:\s+(\d+)", shown, re.MULTILINE | re.DOTALL)
    if not votes:
        return Votes()
    # Of two nodes without a device, one goes on with half of the votes. Corosync learns of a device after this node.
    pair = votes.group(1) == "2" and re.search(r"^Flags:.*\b2Node\b", shown, re.MULTILINE)
    spare = pair or int(votes.group(1)) > int(votes.group(2))
    text = "one more node can be lost" if spare else _NO_SPARE
    # With a device, there is a column such as A,V,NMW: alive, votes, no master that wins alone.
    answers = bool(re.search(r"^.*\bA,V,\w+ .*\(local\)$", shown, re.MULTILINE)) if device and not pair else None
    if answers is False:
        remedy = f"systemctl status corosync-qdevice; on {device}: systemctl status corosync-qnetd; is TCP 5403 open?"
        return Votes(f"the quorum device {device} does not answer this node; {text}", remedy, answers)
    return Votes(text, "" if spare else "bring the lost nodes back", answers)


def look(node: Node) -> Iterator[Finding]:
    """Whether one more node could be lost."""
    votes = quorum(node.config)
    if votes.text:
        yield warning("quorum", votes.text, votes.remedy) if votes.remedy else ok("quorum", votes.text)
