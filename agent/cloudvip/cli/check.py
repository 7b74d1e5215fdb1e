# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip check`. keepalived runs it every few seconds for each health check, so it imports no other command."""

import argparse
import json
import os
from typing import Sequence, TextIO

from cloudvip.base.config import ConfigError
from cloudvip.cli.usage import CHECK, EXIT, NO_CONFIG, check_options
from cloudvip.core.checks import load, run_checks_as_user


def run(arguments: Sequence[str], output: TextIO, errors: TextIO) -> int:
    parser = argparse.ArgumentParser(
        "cloudvip check", None, CHECK, EXIT, [check_options()], argparse.RawDescriptionHelpFormatter
    )
    options = parser.parse_args(list(arguments))
    name = options.name
    if os.path.exists(options.file) and not os.access(options.file, os.R_OK):
        errors.write(f"cloudvip: this needs root, because the checks in {options.file} may contain a password\n")
        return 1
    try:
        checks = {check.name: check for check in load(options.file)}
    except ConfigError as error:
        errors.write(f"cloudvip: {error}\n{NO_CONFIG}")
        return 1
    if name and name not in checks:
        if options.optional:
            return 0
        expected = ", ".join(checks) or "none is configured"
        errors.write(f"cloudvip: check {name!r} is not configured on this node; expected one of: {expected}\n")
        return 2
    reasons = run_checks_as_user([checks[name]] if name else list(checks.values()))
    if options.json:
        from cloudvip.base.state import State

        output.write(json.dumps({"failing": reasons, "serves": State().claimed_groups()}) + "\n")
        return 1 if reasons else 0
    output.write("".join(f"{check}: {reason}\n" for check, reason in reasons.items()))
    return 1 if reasons else 0
