# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The failures of modules that change a cloud, and how a module reports them."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from ansible.module_utils.basic import AnsibleModule

Kind = Literal["retryable", "absent", "changed", "refused"]


class ModuleError(Exception):
    """A failure that ends the module. The text is for the user."""


class PlanError(ModuleError):
    """The request is impossible. `problems` has one text per problem."""

    def __init__(self, problems: list[str]) -> None:
        count = f"{len(problems)} problem{'s' if len(problems) > 1 else ''}, nothing was changed:"
        super().__init__("\n".join([count, *(f"- {p}" for p in problems)]))
        self.problems = problems


class WaitError(ModuleError):
    """Something did not happen in time, but still may. `what` names it."""

    def __init__(self, what: str, seconds: float) -> None:
        super().__init__(f"Waited {seconds:.0f} s for {what}, in vain.")
        self.what = what
        self.seconds = seconds


@dataclass(eq=False)
class CloudError(ModuleError):
    """A call that failed.

    :param operation: the API's name for the call
    :param kind: `retryable`: the same call may work later; `absent`: not there, or not allowed (the API does not tell
        which); `changed`: someone else changed the object since it was read; `refused`: everything else
    :param status: HTTP status, 0 when there was no answer
    :param code: the API's error code, or the exception's name when there was no answer
    :param message: the API's text
    :param request_id: what the cloud's support asks for, if known
    :param subject: what the call was about, in the user's words
    :param way_out: what else the user can do
    """

    operation: str
    kind: Kind
    status: int
    code: str
    message: str
    request_id: str | None = None
    subject: str = ""
    way_out: str = ""

    def __str__(self) -> str:
        answer = f"{self.status} {self.code}".strip() if self.status else self.code
        about = f"{self.subject}: " if self.subject else ""
        text = f"{about}{self.operation} failed: {answer}: {self.message.strip().rstrip('.')}."
        request = f"Request ID: {self.request_id}" if self.request_id else ""
        return " ".join(part for part in (text, self._hint(), self.way_out, request) if part)

    def _hint(self) -> str:
        """Return the cause of the failure, if this cloud's answer tells it."""
        return ""


@contextlib.contextmanager
def reported(module: AnsibleModule) -> Iterator[None]:
    """End the module with the text of a ModuleError, and with a list if there are several problems.

    If the same call may succeed later, the result says in `awaited` what is missing.
    """
    try:
        yield
    except PlanError as error:
        module.fail_json(msg=str(error), problems=error.problems)
    except WaitError as error:
        module.fail_json(msg=str(error), awaited=error.what)
    except CloudError as error:
        later = {"awaited": str(error)} if error.kind == "retryable" else {}
        call = {name: getattr(error, name) for name in ("operation", "status", "code", "request_id")}
        module.fail_json(msg=str(error), failed_call=call, **later)
    except ModuleError as error:
        module.fail_json(msg=str(error))
