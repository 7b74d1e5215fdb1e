# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Ask for the user's consent to changes that no written value asks for, and carry out the removals among them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import count
from typing import Any

from .._base.consent import Consent
from .entries import Kind, ModelEntry
from .omissions import Omission
from .wording import line_of


@dataclass(frozen=True)
class ConsentRequest:
    """The changes of one cluster that need consent.

    :param generation: see `Consent`
    :param has_public_ips: whether a VIP in this cloud may have a public IP that cloudvip has created
    """

    cluster: str
    generation: int
    omissions: Sequence[Omission]
    has_public_ips: bool

    def refusals(self, given: Sequence[str]) -> list[str]:
        """Return the refusal with the whole list, unless there is none or the command line has `given` the code."""
        consent = Consent(self.cluster, self.generation, [line_of(omission.change) for omission in self.omissions])
        if not self.omissions or consent.code in given:
            return []
        lines = dict.fromkeys(f"    {self._line(omission)}" for omission in self.omissions)
        return [
            "\n".join(
                [
                    f"cluster '{self.cluster}': these changes would take service away or open something, and no "
                    "written value asks for them:",
                    *lines,
                    "  Restore what is missing, or write the new values, such as `state: absent`, `[]`, `false` or "
                    "`all`.",
                    f"  To make exactly these changes, {consent.instruction(given)}.",
                ]
            )
        ]

    def _line(self, omission: Omission) -> str:
        line = f"{line_of(omission.change)} ({omission.reason})"
        entry = omission.change.entry
        if omission.change.after or entry.kind is not Kind.VIP:
            return line
        if entry.values.get("public_ip"):
            return f"{line}. This deletes its public IP for good, unless that is your own, or a VIP has the same name"
        if self.has_public_ips and entry.values.get("public_ip") is None:
            return f"{line}. If cloudvip has created a public IP for it, this deletes that for good"
        return line

    def absent_vips(self, taken: Collection[str]) -> list[dict[str, Any]]:
        """Return an entry with `state: absent` for each removed VIP, so that its objects in the cloud go too.

        :param taken: the names of the inventory's VIPs
        """
        changes = (omission.change for omission in self.omissions)
        removed = {each.entry.identity: each.entry for each in changes if each.entry.kind is Kind.VIP and not each.key}
        reserved = {*taken, *(vip.name for vip in removed.values())}
        spare = (name for number in count(1) if (name := f"old{number}") not in reserved)
        return [_absent_entry(vip, taken, spare) for vip in removed.values()]


def _absent_entry(vip: ModelEntry, taken: Collection[str], spare: Iterator[str]) -> dict[str, Any]:
    keys = ("address", "prefix", "interface", "subnet_id", "display_name")
    kept = {key: vip.values[key] for key in keys if vip.values.get(key)}
    # The VIP's name may have another address now.
    return {"name": next(spare) if vip.name in taken else vip.name, **kept, "state": "absent"}
