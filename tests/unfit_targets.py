# SPDX-License-Identifier: GPL-3.0-or-later
"""Each operation that moves a group, and each kind of target to which it must refuse to move one.

The agent's test_unfit_targets.py runs their planning code against the findings that each damage causes.
tests/soak/routers/test_refusals.py runs the real playbooks against one real damage.
"""

import re
from typing import NamedTuple

OPERATIONS = ("move.yml", "drill.yml", "update.yml", "remove_node.yml", "maintenance.yml", "cloudvip move")


class Unfit(NamedTuple):
    """Regular expressions for the cause and the remedy that a refusal must state after the node's name."""

    cause: str
    way_out: str

    def is_named(self, node, refusal):
        return bool(re.search(rf"{node}\b.*({self.cause}).*({self.way_out})", " ".join(refusal.split())))


UNFIT = {
    "out of date": Unfit("missed a change", r"run site\.yml"),
    "in maintenance": Unfit("in maintenance", "cloudvip maintenance off"),
    "sick": Unfit("forwarding", r"net\.ipv4\.ip_forward=1"),
    "source check on": Unfit("source/destination check", "skipSourceDestCheck"),
    "fencing broken": Unfit("InstanceAction", "INSTANCE_POWER_ACTIONS|polic"),
    "dead": Unfit("not answer|to answer|not a member", "[Ss]tart it|Bring it back|cloudvip_absent_nodes|journalctl"),
}
