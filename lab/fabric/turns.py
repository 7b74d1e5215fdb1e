# SPDX-License-Identifier: GPL-3.0-or-later
"""Packets that turn to a private IP's new VNIC some time after the control plane has said so."""

from __future__ import annotations

from dataclasses import replace

from lab.fabric.view import View


class Turns:
    """Remembers where each address has been. Times are seconds on any clock."""

    def __init__(self) -> None:
        # For each private IP its VNICs, the oldest first, each with the time from which it gets the packets.
        self._places: dict[str, list[tuple[float, str | None]]] = {}

    def note(self, view: View, at: float) -> None:
        """The moves in the view take effect then. A new address is there at once."""
        places = {f.private_ip_id: self._places.get(f.private_ip_id, [(0.0, f.vnic_id)]) for f in view.floatings}
        for floating in view.floatings:
            if places[floating.private_ip_id][-1][1] != floating.vnic_id:
                places[floating.private_ip_id].append((at, floating.vnic_id))
        self._places = places

    def in_effect(self, view: View, now: float) -> View:
        """The view that was noted last, with each address where its packets go now."""
        vnics = {port.vnic_id for port in view.ports}
        floatings = []
        for floating in view.floatings:
            places = self._places[floating.private_ip_id]
            del places[: max(index for index, (at, _) in enumerate(places) if at <= now)]
            floatings.append(replace(floating, vnic_id=places[0][1]) if places[0][1] in vnics else floating)
        return replace(view, floatings=tuple(floatings))
