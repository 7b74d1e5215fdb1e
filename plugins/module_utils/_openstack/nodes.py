# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the nodes' ports: their allowed address pairs, and tags that record the node and the pairs that we added."""

from __future__ import annotations

from collections.abc import Collection

from .._cloud.ownership import plan_removal
from .._cloud.steps import Plan
from .address_pair import allowed, merge
from .neutron import Neutron
from .ownership import tag_steps, values
from .resources import NeutronPort
from .security_group import MEMBER

# Tag prefixes. The full tags are `cloudvip-node=CLUSTER NODE` and `cloudvip-pairs=CLUSTER ADDRESS ADDRESS ...`.
_NODE = "cloudvip-node="
_PAIRS = "cloudvip-pairs="
# Addresses per tag. A port can have at most 50 tags of 255 characters each.
_PAIRS_PER_TAG = 4


def node_of(port: NeutronPort, cluster: str) -> str | None:
    """Return the name of the current or former cluster node that a port is tagged with, or None."""
    return next(iter(values(port.tags, f"{_NODE}{cluster} ")), None)


def added_pairs(port: NeutronPort, cluster: str) -> set[str]:
    """Return the addresses for which a cluster has added pairs to a port."""
    return {address for words in values(port.tags, f"{_PAIRS}{cluster} ") for address in words.split()}


class NodePlans:
    """Collects two plans for the nodes' ports: `tags`, applied first, and `pairs`, applied after the VIPs are reserved.

    :param unrecorded: the addresses whose pairs count as the cluster's on a port that has no tags of the cluster
    :param absent: the addresses of the VIPs that are to be removed
    """

    def __init__(self, neutron: Neutron, cluster: str, unrecorded: Collection[str], absent: Collection[str]) -> None:
        self._neutron = neutron
        self._cluster = cluster
        self._unrecorded = unrecorded
        self._absent = absent
        self.tags = Plan()
        self.pairs = Plan()

    def add(self, port: NeutronPort, node: str | None, wanted: Collection[str]) -> None:
        """Plan the tags and the allowed address pairs of one port.

        :param node: the name of the port's node; None if the cluster no longer uses the port
        :param wanted: the VIP addresses that the port must be allowed to use
        """
        subject = f"the port {port.id}"
        new = merge(port, wanted, ())
        ours = {*added_pairs(port, self._cluster), *new.added}
        if node_of(port, self._cluster) is None:
            ours |= allowed(port).intersection(self._unrecorded)
            brought = sorted(allowed(port).intersection(wanted) - ours)
            self.pairs.brought += [f"the address pair of {subject} for {address}" for address in brought]
        old = merge(port, (), sorted(ours.difference(wanted)))
        during = self._tags(port, node or node_of(port, self._cluster), ours)
        self.tags.steps += tag_steps(self._neutron, subject, port, during)
        self.pairs.steps += new.steps(self._neutron)
        self.pairs.problems += new.obstacles(self._neutron)
        # If only an operator may remove an old pair, report it as a note, so that it cannot block a node's replacement.
        refusals = old.obstacles(self._neutron)
        self.pairs.notes += refusals
        self.pairs.leftovers += [] if refusals else old.steps(self._neutron)
        for address in sorted(allowed(port).intersection(self._absent) - ours):
            plan_removal(self.pairs, self._cluster, f"the address pair of {subject} for {address}", None, delete=())
        left = {MEMBER + group for group in values(port.tags, MEMBER) if group not in port.security_group_ids}
        if (after := self._tags(port, node, ours.intersection(wanted)) - left) != during:
            self.tags.leftovers += tag_steps(self._neutron, subject, port, after)

    def _tags(self, port: NeutronPort, node: str | None, pairs: Collection[str]) -> set[str]:
        prefixes = (f"{_NODE}{self._cluster} ", f"{_PAIRS}{self._cluster} ")
        addresses = sorted(pairs)
        parts = [addresses[first : first + _PAIRS_PER_TAG] for first in range(0, len(addresses), _PAIRS_PER_TAG)]
        own = [*([prefixes[0] + node] if node else []), *(prefixes[1] + " ".join(part) for part in parts)]
        return {*own, *(tag for tag in port.tags if not tag.startswith(prefixes))}
