# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Report an unexpected exception with its type, message and location. Runs on nodes too.

Ansible's own report differs between releases, masks no secrets, and since 2.19 lacks the type and the location.
"""

import contextlib
import json
import os
import sys
import traceback
from typing import Callable, Iterable, Iterator, Optional

from ansible.module_utils.basic import AnsibleModule

from ._secrets.redaction import SECRET_NAME, redact, texts_in

UNEXPECTED = "Unexpected"
_COLLECTION = "ansible_collections/cloudvip/ha/"
_MAX_CALLERS = 5
_MAX_CHARACTERS = 1000
# ansible-test stops a module by raising one of these in AnsibleModule's constructor, and must be able to catch it.
_RAISED_BY_ANSIBLE_TEST = ("AnsibleModuleCallError", "ImporterAnsibleModuleException")
_HOW_TO_REPORT = (
    "This is a bug in cloudvip. Please report it with this text and the file that playbooks/report.yml writes: "
    "see docs/diagnosis.md#report-a-bug"
)


def describe(error: BaseException, secrets: Iterable[str] = ()) -> str:
    """Format an exception as a report without secrets. The first line stands alone, as some callers show no more."""
    known = [*secrets, *(value for name, value in os.environ.items() if SECRET_NAME.search(name))]
    *callers, innermost = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in reversed(callers) if _COLLECTION in frame.filename]
    lines = [f"{UNEXPECTED} {_summary(error, known)} (in {_location(innermost)})"]
    lines += [f"  called from {_location(frame)}" for frame in own[:_MAX_CALLERS]]
    if error.__cause__ is not None:
        lines.append(f"  caused by {_summary(error.__cause__, known)}")
    return "\n".join([*lines, _HOW_TO_REPORT])


def _summary(error: BaseException, secrets: Iterable[str]) -> str:
    message = " ".join(redact(str(error), secrets).split())[:_MAX_CHARACTERS]
    return f"{type(error).__name__}: {message}" if message else type(error).__name__


def _location(frame: traceback.FrameSummary) -> str:
    path = frame.filename.rpartition(_COLLECTION)[2].rpartition("-packages/")[2]
    return f"{path}:{frame.lineno}, {frame.name}"


def run_module(main: Callable[[], None]) -> None:
    """Call a module's `main`, and turn an exception into the module's failure."""
    try:
        main()
    except Exception as error:
        if type(error).__name__ in _RAISED_BY_ANSIBLE_TEST:
            raise
        module = _module_of(error)
        message = describe(error, _secret_arguments(module) if module else ())
    else:
        return
    # Fail outside the except block, where `fail_json` would add the unmasked traceback of the pending exception.
    if module:
        module.fail_json(msg=message)
    sys.stdout.write(json.dumps({"failed": True, "msg": message}))
    sys.exit(1)


def _module_of(error: BaseException) -> Optional[AnsibleModule]:
    """Return the AnsibleModule that `main` had created when the exception was raised."""
    values = (value for frame, _line in traceback.walk_tb(error.__traceback__) for value in frame.f_locals.values())
    return next((value for value in values if isinstance(value, AnsibleModule)), None)


def _secret_arguments(module: AnsibleModule) -> Iterator[str]:
    """Yield the values of the `no_log` options, and the strings inside those that are JSON."""
    for value in module.no_log_values:
        yield value
        with contextlib.suppress(ValueError):
            yield from texts_in(json.loads(value))
