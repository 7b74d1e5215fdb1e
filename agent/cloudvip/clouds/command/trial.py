# SPDX-License-Identifier: GPL-3.0-or-later
"""Test a staged script, its secrets and its VIPs on this node, before they replace the working ones."""

import contextlib
from typing import Iterator, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError
from cloudvip.base.findings import Finding, failure
from cloudvip.base.model import Presence, Vip
from cloudvip.base.state import State
from cloudvip.clouds.command.driver import CLAIM_LOCK, claimed_addresses
from cloudvip.clouds.command.script import CLAIM, REMEDY, STRANGER, Script
from cloudvip.clouds.driver import Location, NodeView


class ScriptTrial:
    """The trial of the script in `node.config`. active, active_state: the node's present configuration and state."""

    def __init__(self, node: NodeView, active: Optional[Config], active_state: State, clock: Clock) -> None:
        self._node = node
        self._active_state = active_state
        self._script = Script(node.config, node.state, clock)
        active = active if active and active.cloud == node.config.cloud else None
        self._installed = Script(active, active_state, clock) if active else None
        self._known = {vip.address: vip for group in (active.groups if active else {}).values() for vip in group.vips}

    def run(self) -> Iterator[Finding]:
        """Yield the first failure. None is temporary, because polling a wrong secret would use up the rate limit."""
        held = claimed_addresses(self._active_state)
        served = None
        for vip in self._node.vips:
            place = self._script.locate(vip)
            problem = self._examine(vip, place, vip.address in held)
            if problem:
                yield problem
                return
            if vip.address in held and place.presence is Presence.HERE:
                served = vip
        if served and self._has_changed():
            yield from self._claim_again(served)

    def _examine(self, vip: Vip, place: Location, is_held: bool) -> Optional[Finding]:
        """Return a failure if the answer is unknown, would take a stranger's address, or contradicts the old script."""
        config = self._node.config
        known = self._known.get(vip.address)
        if place.presence is Presence.UNKNOWN or place.gone:
            return failure(vip.address, place.detail, place.remedy)
        if place.owner == STRANGER and not vip.is_same(known):
            remedy = "check its id and cloudvip_command_node_id; to take it over, assign it to a node or to nobody"
            return failure(vip.address, f"is assigned to {STRANGER}", remedy)
        if known and self._installed and (place.presence is Presence.HERE) != is_held:
            old = self._installed.locate(known)
            before = Presence.UNKNOWN if old.gone else old.presence
            # If the old script has stopped working, the address may have stayed on a node that has released it, or
            # have been recreated with a new ID.
            if before is not place.presence and ((is_held and vip.is_same(known)) or before is not Presence.UNKNOWN):
                text = f"{'is' if is_held else 'is not'} served here, but the script's locate names"
                return failure(vip.address, f"{text} {config.node_name(place.owner)}", REMEDY)
        return None

    def _has_changed(self) -> bool:
        with contextlib.suppress(CloudError):
            return self._installed is None or self._installed.inputs() != self._script.inputs()
        return True

    def _claim_again(self, vip: Vip) -> Iterator[Finding]:
        """Claim a VIP that this node has already. That moves nothing, and shows whether the secret may write."""

        def released() -> str:
            return "" if vip.address in claimed_addresses(self._active_state) else "the VIP was released meanwhile"

        try:
            with self._active_state.lock(CLAIM_LOCK, wait=True):
                self._script.run(CLAIM, vip, self._script.timeout, released)
        except CloudError as error:
            yield failure(vip.address, str(error), f"a repeated claim has to succeed too; {REMEDY}")
            return
        place = self._script.locate(vip)
        if place.presence is not Presence.HERE:
            found = place.detail or f"{self._node.config.node_name(place.owner)} has it"
            yield failure(vip.address, f"after the script's claim on its holder, {found}", REMEDY)
