# SPDX-License-Identifier: GPL-3.0-or-later
"""Logging to the journal through syslog, with one line for each decision."""

import json
import re
import syslog


def _value(value: object) -> str:
    text = str(value)
    return text if re.match(r"[!#-<>-~]+\Z", text) else json.dumps(text)


class Log:
    """The syslog logger that all entry points of the agent use."""

    def __init__(self) -> None:
        syslog.openlog("cloudvip", syslog.LOG_PID, syslog.LOG_DAEMON)

    def decision(self, operation: str, group: str, outcome: str, **fields: object) -> None:
        """Log an operation's outcome as `key=value` pairs, omitting empty fields. A `problem` makes it a warning."""
        fields = dict({"operation": operation, "group": group, "outcome": outcome}, **fields)
        text = " ".join(f"{key}={_value(value)}" for key, value in fields.items() if value not in ("", None))
        (self.warning if fields.get("problem") else self.info)(text)

    def info(self, text: str) -> None:
        syslog.syslog(syslog.LOG_INFO, text)

    def warning(self, text: str) -> None:
        syslog.syslog(syslog.LOG_WARNING, text)
