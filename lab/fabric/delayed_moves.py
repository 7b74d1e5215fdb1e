# SPDX-License-Identifier: GPL-3.0-or-later
"""Delay the data plane: packets reach a moved private IP's new VNIC only some time after the API reports the move."""

from __future__ import annotations

from dataclasses import replace

from lab.fabric.view import View


class DelayedMoves:
    """Tracks the pending moves of each address. Times are seconds on any one clock."""

    def __init__(self) -> None:
        # For each private IP, a schedule of (time, VNIC) pairs, oldest first: from that time on, that VNIC gets its
        # packets.
        self._places: dict[str, list[tuple[float, str | None]]] = {}

    def note(self, view: View, at: float) -> None:
        """Record the private IPs that `view` puts on another VNIC, and schedule those moves for the time `at`.

        A newly created private IP takes effect at once.
        """
        places = {f.private_ip_id: self._places.get(f.private_ip_id, [(0.0, f.vnic_id)]) for f in view.floatings}
        for floating in view.floatings:
            if places[floating.private_ip_id][-1][1] != floating.vnic_id:
                places[floating.private_ip_id].append((at, floating.vnic_id))
        self._places = places

    def in_effect(self, view: View, now: float) -> View:
        """Return `view` with each private IP on the VNIC that gets its packets at `now`.

        Call `note` with this view first.
        """
        vnics = {port.vnic_id for port in view.ports}
        floatings = []
        for floating in view.floatings:
            places = self._places[floating.private_ip_id]
            del places[: max(index for index, (at, _) in enumerate(places) if at <= now)]
            floatings.append(replace(floating, vnic_id=places[0][1]) if places[0][1] in vnics else floating)
        return replace(view, floatings=tuple(floatings))
