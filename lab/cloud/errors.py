# SPDX-License-Identifier: GPL-3.0-or-later
"""The errors of the emulated OCI API, with the real API's codes and messages where those are known."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(eq=False)
class ApiError(Exception):
    """A rejected request: the HTTP status, OCI's error code and the message."""

    status: int
    code: str
    message: str

    def __str__(self) -> str:
        return f"{self.status} {self.code}: {self.message}"


def body(error: ApiError) -> dict[str, str]:
    """Return an error's JSON body in OCI's format."""
    return {"code": error.code, "message": error.message}


def not_authenticated() -> ApiError:
    """Return the error for every kind of failed authentication. As in OCI, it does not reveal the cause."""
    message = "The required information to complete authentication was not provided or was incorrect."
    return ApiError(401, "NotAuthenticated", message)


def not_found() -> ApiError:
    """Return OCI's error for a resource that does not exist, or that the caller may not access."""
    return ApiError(404, "NotAuthorizedOrNotFound", "Authorization failed or requested resource not found.")


def invalid(message: str) -> ApiError:
    return ApiError(400, "InvalidParameter", message)


def missing(message: str) -> ApiError:
    return ApiError(400, "MissingParameter", message)


def incorrect_state(message: str) -> ApiError:
    return ApiError(409, "IncorrectState", message)


def no_etag_match() -> ApiError:
    return ApiError(412, "NoEtagMatch", "The etag that was given does not match the current one of the resource.")
