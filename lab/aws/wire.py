# SPDX-License-Identifier: GPL-3.0-or-later
"""The Query protocol of EC2 and IAM: parse requests and serialize responses with botocore's service models."""

from __future__ import annotations

import functools
import uuid
from collections.abc import Mapping
from typing import Any
from xml.sax.saxutils import escape

import botocore.session
from botocore.validate import ParamValidator

Object = dict[str, Any]
_SCALARS: Mapping[str, Any] = {"boolean": lambda text: text.lower() == "true", "integer": int, "long": int}


class AwsError(Exception):
    def __init__(self, code: str, message: str, status: int = 400) -> None:
        super().__init__(f"{code}: {message}")
        self.code = code
        self.message = message
        self.status = status


@functools.cache
def model(service: str) -> Any:
    return botocore.session.Session().get_service_model(service)


def parse(service: str, action: str, form: Mapping[str, str]) -> Object:
    """Parse a form into boto3-style parameters. Raises AwsError for an unknown or a missing parameter."""
    left = {key: value for key, value in form.items() if key not in ("Action", "Version")}

    def read(shape: Any, name: str) -> Any:
        if not any(not name or key == name or key.startswith(f"{name}.") for key in left):
            return None
        if shape.type_name == "structure":
            found = {
                key: read(each, f"{name}.{_key(service, key, each)}".lstrip(".")) for key, each in shape.members.items()
            }
            return {key: value for key, value in found.items() if value is not None} or None
        if shape.type_name == "list":
            items: list[Any] = []
            while (item := read(shape.member, f"{name}{'.member' * (service != 'ec2')}.{len(items) + 1}")) is not None:
                items.append(item)
            return items
        return _SCALARS.get(shape.type_name, str)(left.pop(name)) if name in left else None

    shape = model(service).operation_model(action).input_shape
    parameters: Object = read(shape, "") or {}
    if left:
        raise AwsError("UnknownParameter", f"The parameter {min(left)} is not recognized")
    if (report := ParamValidator().validate(parameters, shape)).has_errors():
        raise AwsError("MissingParameter", report.generate_report())
    return parameters


def _key(service: str, name: str, shape: Any) -> str:
    own: str = shape.serialization.get("name", name)
    return str(shape.serialization.get("queryName", own[0].upper() + own[1:])) if service == "ec2" else own


def _xml(shape: Any, value: Any) -> str:
    """Serialize a value as XML. Raises KeyError for an unknown member, and ValueError for an unknown enum value."""

    def element(member: Any, name: str, content: Any) -> str:
        name = member.serialization.get("name", name)
        return f"<{name}>{_xml(member, content)}</{name}>"

    if shape.type_name == "structure":
        return "".join(element(shape.members[key], key, each) for key, each in value.items())
    if shape.type_name == "list":
        return "".join(element(shape.member, "member", each) for each in value)
    if getattr(shape, "enum", None) and value not in shape.enum:
        raise ValueError(f"{shape.name}: {value!r}")
    return str(value).lower() if shape.type_name == "boolean" else escape(str(value))


def answer(service: str, action: str, result: Object) -> bytes:
    """Return the XML body of a successful response."""
    shape = model(service).operation_model(action).output_shape
    request = uuid.uuid4()
    body = _xml(shape, result) if shape else ""
    if service == "ec2":
        body = f"<requestId>{request}</requestId>{body or '<return>true</return>'}"
    else:
        body = f"<{action}Result>{body}</{action}Result>"
        body += f"<ResponseMetadata><RequestId>{request}</RequestId></ResponseMetadata>"
    space = model(service).metadata["xmlNamespace"]
    return (
        f'<?xml version="1.0" encoding="UTF-8"?>\n<{action}Response xmlns="{space}">{body}</{action}Response>'.encode()
    )


def refusal(service: str, code: str, message: str) -> bytes:
    """Return the XML body of an error response."""
    error = f"<Error><Code>{escape(code)}</Code><Message>{escape(message)}</Message></Error>"
    request = uuid.uuid4()
    if service == "ec2":
        return f"<Response><Errors>{error}</Errors><RequestID>{request}</RequestID></Response>".encode()
    return f"<ErrorResponse>{error}<RequestId>{request}</RequestId></ErrorResponse>".encode()
