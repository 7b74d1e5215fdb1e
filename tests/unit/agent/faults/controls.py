# SPDX-License-Identifier: GPL-3.0-or-later
"""Two rules that look at no peer, in place of ours. All else is the agent's real code, in the same world."""

from cloudvip.base.comparison import Comparison
from cloudvip.base.netdev import link_faults
from cloudvip.core.record import Release


def always_stay(cluster):
    """A holder never gives a group up. The engine still replaces one that is dead, or whose check or service fails."""
    _replace(cluster, lambda *_, **__: "", lambda _: Comparison([], [], "always", {}))


def always_leave(cluster):
    """A holder gives the group up once for each VIP that fails there, and gives way once for any other loss."""
    has_left_for = set()

    def why_to_give_up(node, claim, interfaces, *_, **__):
        failed = {*claim.failed(), *link_faults(interfaces, claim.vips)}
        new = {(cluster.current().name, address) for address in failed} - has_left_for
        has_left_for.update(new)
        if new:
            node.record(claim.group).change(Release, trouble="a VIP has failed", lingers=True)
        return "a VIP has failed" if new else ""

    def compare(situation):
        has_defect = any(not loss.is_total for loss in situation.holder.defects)
        has_left = any(event.get("event") == "released" for event in cluster.current().state.events)
        targets = list(situation.peers) if has_defect and not has_left else []
        return Comparison(targets, targets, "a defect", {}, is_voluntary=True)

    _replace(cluster, why_to_give_up, compare)


def _replace(cluster, why_to_give_up, compare):
    cluster.patch("core.claim.why_to_give_up", why_to_give_up)
    cluster.patch("core.monitor.why_to_give_up", why_to_give_up)
    cluster.patch("policy.decision.compare", compare)
