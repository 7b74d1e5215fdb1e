# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the elector once whether it has chosen this node."""

import contextlib
import ssl
from typing import NamedTuple

from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.transport import Client, Endpoint
from cloudvip.engines.engine import CHOSEN, NOT_CHOSEN, SILENT

# Seconds until a question counts as unanswered. Patroni first asks PostgreSQL, and gives an overloaded one 5 s.
_ANSWER = 8.0


class Answer(NamedTuple):
    """result: CHOSEN, NOT_CHOSEN or SILENT. paused: this node is chosen, and no other one will be without a person.

    refusal: why TLS has failed with an elector that runs.
    """

    result: str
    paused: bool = False
    refusal: str = ""


def ask(config: Config) -> Answer:
    """What the elector says. The certificates are read each time, so that renewed ones count at once."""
    url, tls = config.elector or "", config.file.values().get("elector_tls") or {}
    endpoint = Endpoint(url, tls.get("cafile"), client=Client(*map(tls.get, Client._fields)))
    target = url.split(endpoint.netloc, 1)[1] or "/"
    try:
        response = endpoint.call("GET", target, {"host": endpoint.netloc}, b"", _ANSWER)
    except CloudError as error:
        return Answer(SILENT, refusal=str(error) if _is_refusal(error) else "")
    if response.status != 200:
        return Answer(NOT_CHOSEN)
    body = None
    # Only Patroni is known to answer with JSON.
    with contextlib.suppress(CloudError):
        body = response.json()
    return Answer(CHOSEN, isinstance(body, dict) and body.get("pause") is True)


def _is_refusal(error: CloudError) -> bool:
    cause = error.__cause__
    return error.kind is ErrorKind.FATAL or any(isinstance(e, ssl.SSLError) for e in (cause, cause and cause.__cause__))
