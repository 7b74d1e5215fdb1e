# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate `cloudvip_failback_delay`, with which VIP groups move back to their preferred nodes."""

from __future__ import annotations

from .._base.problems import Problems
from .._base.settings import Settings
from .._base.types import Model
from .._base.values import parse_int
from .._engines import engine_named

_NAME = "cloudvip_failback_delay"
_WEEK = 7 * 86400


def parse_failback(settings: Settings, lacks_preference: bool, problems: Problems) -> Model:
    """Return the model's key `failback_delay`, or no key if failback is off.

    :param lacks_preference: whether the VIPs are known to have no preferred node
    """
    given = settings.failback_delay
    # An empty string means unset, because templating may turn null into "".
    delay = 0 if given in (None, "") else parse_int(given, 0, _WEEK)
    if delay is None:
        problems.add(_NAME, given, f"a number of seconds up to {_WEEK}, such as 300, or 0 for no failback")
    elif delay and engine_named(settings.engine).has_elector:
        problems.add(_NAME, given, f"0, as cloudvip_engine is {settings.engine}: the elector chooses the holder")
    elif delay and lacks_preference:
        problems.add(_NAME, given, "0, as no VIP has a preferred_node to fail back to; or give a VIP that key")
    return {"failback_delay": delay} if delay else {}
