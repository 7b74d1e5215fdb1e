# SPDX-License-Identifier: GPL-3.0-or-later
"""Support for any hosting provider whose API moves an address: the user's own script claims and locates each VIP."""

from typing import Optional

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds.driver import Cloud, Driver, Findings, NodeView


def _driver(config: Config, state: State, clock: Clock) -> Driver:
    from cloudvip.clouds.command.driver import CommandDriver

    return CommandDriver(config, state, clock)


def _trial(node: NodeView, active: Optional[Config], active_state: State, clock: Clock) -> Findings:
    from cloudvip.clouds.command.trial import ScriptTrial

    return ScriptTrial(node, active, active_state, clock).run()


CLOUD = Cloud(_driver, exclusive=True, sandboxed_trial=_trial)
