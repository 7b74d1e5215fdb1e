# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `cloudvip explain`."""

import json

from cloudvip.cli.handlers import Invocation
from cloudvip.core.router.settings import routing_of
from cloudvip.report.explain import as_text, explain
from cloudvip.report.explain.question import QuestionError, questions

_WRONG_USAGE = 2


def run(call: Invocation) -> int:
    """Return the exit status. Raises ConfigError, NetdevError and ProcessError."""
    options = call.options
    config = call.mover.config()
    vips = tuple(vip for group in config.groups.values() for vip in group.vips)
    routing = routing_of(config)._replace(vips=vips)
    ends = (options.source.strip(), options.target.strip())
    try:
        asked = questions(*ends, options.protocol, options.interface, routing, call.mover.netdev.read())
    except QuestionError as error:
        call.errors.write(f"cloudvip: {error}\n")
        return _WRONG_USAGE
    data = explain(call.mover, config, asked)
    call.output.write(json.dumps(data, indent=2) + "\n" if options.json else as_text(data))
    return 0 if data["passes"] else 1
