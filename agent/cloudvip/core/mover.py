# SPDX-License-Identifier: GPL-3.0-or-later
"""The mover. Engines, playbooks and the command line all move VIPs through it."""

from cloudvip.core import claim as claiming
from cloudvip.core import monitor, release
from cloudvip.core.node import LocalNode


class Mover(LocalNode):
    """This node, with the operations that move VIP groups to and from it. Each is in the module of its name."""

    apply = claiming.apply
    claim = claiming.claim
    monitor = monitor.monitor
    release = release.release
