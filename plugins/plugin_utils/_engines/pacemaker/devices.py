# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Turn the results of a node's test of the fence devices into error messages."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..._base.problems import suggest


def problems(node: str, agents: Mapping[str, str], answers: Mapping[str, Mapping[str, Any]]) -> Iterator[str]:
    """Yield the reasons why `node` could not fence the other nodes, all of which are known to be powered on.

    :param answers: the results of the module `fence_device_info`, by the node that each device fences
    """
    for other, answer in answers.items():
        agent = agents[other]
        label = f"cloudvip_fence_device of {other}"
        if answer["missing"]:
            yield f"{label}: {node} has no {answer['missing']}. Install its package there, or correct the name"
        for name in answer["unknown"]:
            known = suggest(name, answer["options"]) or f"; see man {agent}"
            yield f"{label}: {agent} has no option '{name}'{known}"
        if answer["power"] == "off":
            yield f"{label}: the device says that its machine is off, but {other} runs. Is it another machine's?"
        elif answer["power"] == "unknown":
            advice = "Check the address, the user and the password: agents often report all of them alike"
            yield f"{label}: {node} cannot read its power. {agent} says: {answer['output']}. {advice}"
