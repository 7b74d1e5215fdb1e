# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the cloud's API one question, to learn whether this node could claim a VIP now."""

import enum
from typing import Collection

from cloudvip.base.config import Config, ConfigError
from cloudvip.base.model import Presence
from cloudvip.clouds.driver import Location
from cloudvip.core.node import LocalNode


class ApiState(enum.Enum):
    """REFUSES: the API answers, but with an error that a retry would not mend, such as a missing permission."""

    ANSWERS = "answers"
    REFUSES = "refuses"
    DOWN = "down"


def ask_api(node: LocalNode, config: Config, seconds: float) -> ApiState:
    """Look a VIP up, with a timeout of `seconds`. A network that needs no API for a claim always ANSWERS."""
    vips = [vip for group in config.groups.values() for vip in group.vips]
    if not (config.exclusive and vips):
        return ApiState.ANSWERS
    try:
        driver = node.cloud(config)
        state = _state_of(driver.holders(vips[:1], seconds).values())
        if state is ApiState.REFUSES and vips[1:]:
            # The refusal may concern only that VIP.
            state = _state_of(driver.holders(vips[1:], seconds).values())
    except (ConfigError, OSError):
        return ApiState.REFUSES
    return state


def _state_of(places: Collection[Location]) -> ApiState:
    if any(place.presence is not Presence.UNKNOWN for place in places):
        return ApiState.ANSWERS
    return ApiState.REFUSES if all(place.refused or place.permanent for place in places) else ApiState.DOWN
