# SPDX-License-Identifier: GPL-3.0-or-later
"""Report an unexpected exception in one line: its type, its message without secrets, and its location.

Every entry point loads this module at its start, because an import may be impossible after a crash: the process may
have run out of file descriptors or dropped root. So the module imports almost nothing, not even `traceback`.
"""

import binascii
import json
import re
import syslog
import time
from typing import TYPE_CHECKING, Callable, Dict, List, Match, Set

if TYPE_CHECKING:
    import threading

REMEDY = "this is a bug in cloudvip: see docs/diagnosis.md#report-a-bug"
_HIDDEN = "..."
_MAX_CHARACTERS = 500
_MAX_FRAMES = 4
# Seconds before the same exception is logged again. A service may hit it twice a second.
_REPEAT_SECONDS = 60.0
# Group 1 of each pattern stays, and the rest of the match is masked.
_PATTERNS = (
    r"(?s)(-----BEGIN [A-Z ]*KEY-----).*?(?:-----END [A-Z ]*KEY-----|\Z)",
    r"(://)[^\s/]+(?=@)",
    # A webhook's URL path is a secret.
    r"(://[^\s/?#'\"]+[/?#])[^\s'\"]+",
    r"(?i)(authorization['\"]?\s*[=:]\s*)[^\n]+",
    r"(?i)((?:passw|secret|token)[\w-]*['\"]?\s*[=:]\s*)(?:b?'[^']*'|b?\"[^\"]*\"|[^\s,}]+)",
    # Long tokens and key material, recognised by mixed case. Cloud IDs do not mix case, so they stay readable.
    r"()(?<![\w+/=.-])(?=[\w+/=.-]*[a-z])(?=[\w+/=.-]*[A-Z])(?=[\w+/=.-]*[0-9])[\w+/=.-]{40,}",
)
# The program `base64` wraps its output after 76 characters.
_BASE64 = r"((?:[A-Za-z0-9+/]{76}\s)*[A-Za-z0-9+/]+)=*"

_secrets: Set[str] = set()
_logged: Dict[str, float] = {}


def register_secrets(*secrets: str) -> None:
    """Register secrets that no pattern would recognise, such as passwords. Call it where they are read."""
    for secret in filter(None, secrets):
        # Exceptions often quote a value with its special characters escaped.
        _secrets.update((secret, repr(secret)[1:-1], json.dumps(secret)[1:-1]))


def mask(text: str) -> str:
    """Return a text without the registered secrets, and without anything that has the usual form of a secret."""
    for secret in sorted(_secrets, key=len, reverse=True):
        text = text.replace(secret, _HIDDEN)
    text = re.sub(_BASE64, _mask_encoded, text)
    for pattern in _PATTERNS:
        text = re.sub(pattern, r"\1" + _HIDDEN, text)
    return text


def _mask_encoded(found: Match[str]) -> str:
    """Mask base64 that contains a secret, as a Basic login does."""
    digits = "".join(found[1].split())
    decoded = binascii.a2b_base64(digits + "A" * (-len(digits) % 4)).decode("utf-8", "replace")
    return _HIDDEN if any(secret in decoded for secret in _secrets if len(secret) > 3) else found[0]


def describe(error: BaseException) -> str:
    """Format an exception as one line with secrets masked, followed by its frames, innermost first."""
    message = " ".join(mask(str(error)).split())[:_MAX_CHARACTERS]
    return f"unexpected {type(error).__name__}{message and ': ' + message} (at {', from '.join(_frames(error))})"


def _frames(error: BaseException) -> List[str]:
    """Return the frame that raised the exception, followed by its nearest callers in the agent's own code."""
    frames: List[str] = []
    entry = error.__traceback__
    while entry:
        code = entry.tb_frame.f_code
        own = re.search(r".*\b(cloudvip(?:_check_trial)?/.*)", code.co_filename)
        if own or entry.tb_next is None:
            frames.append(f"{own.group(1) if own else code.co_filename}:{entry.tb_lineno} in {code.co_name}")
        entry = entry.tb_next
    return frames[::-1][:_MAX_FRAMES]


def report(error: BaseException) -> str:
    """Log an exception to the journal, with a rate limit for repeats, and return its one-line description."""
    text = describe(error)
    now = time.monotonic()
    if now - _logged.get(text, -_REPEAT_SECONDS) >= _REPEAT_SECONDS:
        _logged.clear()
        _logged[text] = now
        syslog.openlog("cloudvip", syslog.LOG_PID, syslog.LOG_DAEMON)
        syslog.syslog(syslog.LOG_ERR, f"{text}; {REMEDY}")
    return text


def start_thread(work: Callable[[], object], on_crash: Callable[[str], object] = str) -> "threading.Thread":
    """Run `work` in a daemon thread. If it raises, log the exception and pass its description to `on_crash`."""
    # Imported lazily: the monitor operation uses no threads.
    import threading

    def run() -> None:
        try:
            work()
        except Exception as error:
            on_crash(report(error))

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread
