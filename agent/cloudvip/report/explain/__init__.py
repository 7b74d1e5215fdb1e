# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip explain`: follow one connection through a copy of the node's network, and say what each step does."""

import math
from typing import Any, Dict, List, Sequence

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.core.mover import Mover
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.explain.question import Inquiry
from cloudvip.report.explain.steps import Story
from cloudvip.report.explain.tracing import follow

# The keys of a path that is not known.
_UNKNOWN = {"passes": None, "steps": (), "arrival": None, "departure": None, "remedy": "try it as a client"}
_CONCLUSIONS = {
    True: "The connection passes this node.",
    False: "The connection does not pass: {}.",
    None: "untested: {}.",
}


def explain(mover: Mover, config: Config, questions: Sequence[Inquiry]) -> Dict[str, Any]:
    """Return the data of `cloudvip explain --json`. Raises ConfigError, NetdevError and ProcessError."""
    node = ExaminedNode(mover, config, Deadline(mover.clock, math.inf))
    node.interfaces = mover.netdev.read()
    paths = [_path(node, question) for question in questions]
    results = {path["passes"] for path in paths}
    # A refusal outweighs a doubt.
    passes = next(each for each in (False, None, True) if each in results)
    return {"node": config.node, "passes": passes, "paths": paths}


def _path(node: ExaminedNode, question: Inquiry) -> Dict[str, Any]:
    has_vip = any(vip.address in question.connection[:2] for vip in node.vips)
    known = {
        "connection": str(question),
        "protocol": question.connection.protocol,
        "is_declared": bool(has_vip or question.client or question.server),
    }
    try:
        return {**known, **Story(node, question, follow(node, question.connection)).as_data()}
    except CopyError as error:
        is_standby = not node.state.claimed_groups()
        return {**known, **_UNKNOWN, "is_standby": is_standby, "cause": f"no copy of the network can be made ({error})"}


def as_text(data: Dict[str, Any]) -> str:
    lines: List[str] = []
    for path in data["paths"]:
        standby = f", as if {data['node']} held the VIPs" if path["is_standby"] else ""
        lines.append(f"{path['connection']}{standby}:")
        lines += [f"  {step['step']:9} {step['text']}" for step in path["steps"]]
        lines.append(_CONCLUSIONS[path["passes"]].format(path["cause"]))
        lines += [f"  -> {path['remedy']}"] if path["remedy"] else []
    if data["paths"][1:]:
        lines.append("The source is ambiguous. To choose, give a network's name, or --interface.")
    return "".join(line + "\n" for line in lines)
