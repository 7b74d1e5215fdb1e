# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The exceptions of the cloud modules, and their conversion into a failed module result."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from ansible.module_utils.basic import AnsibleModule

CloudErrorKind = Literal["retryable", "absent", "changed", "refused"]


class ModuleError(Exception):
    """An expected failure that ends the module. The message is shown to the user."""


class PlanError(ModuleError):
    """The request was refused before anything was changed. `problems` has one message per reason."""

    def __init__(self, problems: list[str]) -> None:
        count = f"{len(problems)} problem{'s' if len(problems) > 1 else ''}, nothing was changed:"
        super().__init__("\n".join([count, *(f"- {p}" for p in problems)]))
        self.problems = problems


class WaitError(ModuleError):
    """A wait timed out, although the awaited event may still happen. `awaited` describes the event."""

    def __init__(self, awaited: str, seconds: float) -> None:
        super().__init__(f"Timed out after {seconds:.0f} s waiting for {awaited}.")
        self.awaited = awaited
        self.seconds = seconds


@dataclass(eq=False)
class ApiError(ModuleError):
    """A failed call to a cloud's API.

    :param operation: the API's name for the call
    :param kind: `retryable`: the same call may succeed later; `absent`: the object does not exist or access is denied,
        which the API does not distinguish; `changed`: the object was modified since it was read; `refused`: any other
        failure
    :param status: HTTP status, or 0 if there was no response
    :param code: the API's error code, or the exception's name if there was no response
    :param message: the API's error message
    :param request_id: the ID by which the cloud's support can find the request, if known
    :param subject: the object that the call concerns, in words that the user knows
    :param remedy: advice to add to the message
    """

    operation: str
    kind: CloudErrorKind
    status: int
    code: str
    message: str
    request_id: str | None = None
    subject: str = ""
    remedy: str = ""

    def __str__(self) -> str:
        answer = f"{self.status} {self.code}".strip() if self.status else self.code
        about = f"{self.subject}: " if self.subject else ""
        text = f"{about}{self.operation} failed: {answer}: {self.message.strip().rstrip('.')}."
        request = f"Request ID: {self.request_id}" if self.request_id else ""
        return " ".join(part for part in (text, self._hint(), self.remedy, request) if part)

    def _hint(self) -> str:
        """Return a hint at the cause of the failure. A cloud's subclass derives it from the error code."""
        return ""


@contextlib.contextmanager
def fail_on_error(module: AnsibleModule) -> Iterator[None]:
    """Turn a ModuleError into `fail_json`. For a PlanError, the result also lists the `problems`.

    After a timeout or a retryable error, the result has `awaited`, which describes the event to wait for.
    """
    try:
        yield
    except PlanError as error:
        module.fail_json(msg=str(error), problems=error.problems)
    except WaitError as error:
        module.fail_json(msg=str(error), awaited=error.awaited)
    except ApiError as error:
        later = {"awaited": str(error)} if error.kind == "retryable" else {}
        call = {name: getattr(error, name) for name in ("operation", "status", "code", "request_id")}
        module.fail_json(msg=str(error), failed_call=call, **later)
    except ModuleError as error:
        module.fail_json(msg=str(error))
