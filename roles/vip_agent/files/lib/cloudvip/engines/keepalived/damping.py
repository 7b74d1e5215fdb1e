# SPDX-License-Identifier: GPL-3.0-or-later
"""Flap damping with keepalived, which goes into FAULT for a failed health check and preempts by itself."""

import contextlib
import os

from cloudvip.base.config import CHECKS_MUTED
from cloudvip.base.model import Claim, LinkState
from cloudvip.base.netdev import observe
from cloudvip.core.damping import CHECK, CLAIM, GroupDamping
from cloudvip.core.mover import Mover
from cloudvip.engines.keepalived.config import preempts


def count_fault(mover: Mover, claim: Claim) -> None:
    """Count a master's FAULT as a failed health check for flap damping, unless an interface is down."""
    if os.path.exists(mover.checks_file):
        interfaces = mover.interfaces()
        if all(observe(interfaces, vip)[1] is LinkState.UP for vip in claim.vips):
            GroupDamping(mover, claim.group, CHECK).record()


def count_failed_claim(mover: Mover, group: str) -> None:
    """Count a failed claim for flap damping if preemption is on: this node would take the group back and fail again."""
    with contextlib.suppress(OSError):
        if preempts():
            GroupDamping(mover, group, CLAIM).record()


def mute_checks(mover: Mover) -> None:
    """Hide failing checks from keepalived while all groups that this node holds are damped.

    One script serves all VRRP instances, so it cannot be muted for a single group.
    """
    held = mover.state.claimed_groups()
    with contextlib.suppress(OSError):
        if held and all(GroupDamping(mover, group, CHECK).keeps_group() for group in held):
            os.close(os.open(CHECKS_MUTED, os.O_WRONLY | os.O_CREAT, 0o644))
        else:
            os.unlink(CHECKS_MUTED)
