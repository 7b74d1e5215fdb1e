# SPDX-License-Identifier: GPL-3.0-or-later
"""Report an unexpected exception in one line: its type, its message without secrets, and its location.

Every entry point loads this module at its start, because an import may be impossible after a crash: the process may
have run out of file descriptors or dropped root. So the module imports almost nothing, not even `traceback`.
"""

import json
import re
import syslog
import time
from typing import TYPE_CHECKING, Callable, Dict, List, Set

if TYPE_CHECKING:
    import threading

REMEDY = "this is a bug in cloudvip: see docs/diagnosis.md#report-a-bug"
_HIDDEN = "..."
_MOST_CHARACTERS = 500
_MOST_FRAMES = 4
# A service may hit the same exception twice a second. The journal gets it once in so many seconds.
_REPEAT = 60.0
# Group 1 of each pattern stays, and the rest of the match is masked.
_PATTERNS = (
    r"(?s)(-----BEGIN [A-Z ]*KEY-----).*?(?:-----END [A-Z ]*KEY-----|\Z)",
    r"(://)[^\s/]+(?=@)",
    # The path of a web hook is its password.
    r"(://[^\s/?#'\"]+[/?#])[^\s'\"]+",
    r"(?i)(authorization['\"]?\s*[=:]\s*)[^\n]+",
    r"(?i)((?:passw|secret|token)[\w-]*['\"]?\s*[=:]\s*)(?:b?'[^']*'|b?\"[^\"]*\"|[^\s,}]+)",
    # Tokens and parts of keys. Unlike these, the clouds' IDs do not mix upper and lower case.
    r"()(?<![\w+/=.-])(?=[\w+/=.-]*[a-z])(?=[\w+/=.-]*[A-Z])(?=[\w+/=.-]*[0-9])[\w+/=.-]{40,}",
)

_secrets: Set[str] = set()
_logged: Dict[str, float] = {}


def hide(*secrets: str) -> None:
    """Register secrets that no pattern would recognise, such as passwords. Call it where they are read."""
    for secret in filter(None, secrets):
        # Exceptions often quote a value with its special characters escaped.
        _secrets.update((secret, repr(secret)[1:-1], json.dumps(secret)[1:-1]))


def describe(error: BaseException) -> str:
    """Return the report of an exception, with the innermost frame first."""
    message = str(error)
    for secret in sorted(_secrets, key=len, reverse=True):
        message = message.replace(secret, _HIDDEN)
    for pattern in _PATTERNS:
        message = re.sub(pattern, r"\1" + _HIDDEN, message)
    message = " ".join(message.split())[:_MOST_CHARACTERS]
    return f"unexpected {type(error).__name__}{message and ': ' + message} (at {', from '.join(_frames(error))})"


def _frames(error: BaseException) -> List[str]:
    """The frame that raised the exception, and the nearest callers in this program."""
    frames: List[str] = []
    entry = error.__traceback__
    while entry:
        code = entry.tb_frame.f_code
        own = re.search(r".*\b(cloudvip(?:_check_trial)?/.*)", code.co_filename)
        if own or entry.tb_next is None:
            frames.append(f"{own.group(1) if own else code.co_filename}:{entry.tb_lineno} in {code.co_name}")
        entry = entry.tb_next
    return frames[::-1][:_MOST_FRAMES]


def report(error: BaseException) -> str:
    """Write the report of an exception to the journal, and return the report."""
    text, now = describe(error), time.monotonic()
    if now - _logged.get(text, -_REPEAT) >= _REPEAT:
        _logged.clear()
        _logged[text] = now
        syslog.openlog("cloudvip", syslog.LOG_PID, syslog.LOG_DAEMON)
        syslog.syslog(syslog.LOG_ERR, f"{text}; {REMEDY}")
    return text


def start_thread(work: Callable[[], object], on_crash: Callable[[str], object] = str) -> "threading.Thread":
    """Run `work` in a daemon thread. An exception is reported, and `on_crash` gets the report."""
    # Imported here: a monitor runs without threads.
    import threading

    def run() -> None:
        try:
            work()
        except Exception as error:
            on_crash(report(error))

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread
