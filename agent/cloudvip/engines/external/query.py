# SPDX-License-Identifier: GPL-3.0-or-later
"""Send one HTTP request to the external elector, to learn whether it has chosen this node."""

import contextlib
import ssl
from typing import Any, Mapping, NamedTuple

from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.transport import Endpoint, TlsOptions
from cloudvip.engines.engine import CHOSEN, NOT_CHOSEN, SILENT

# Timeout of a request to the elector, in seconds. Patroni first queries PostgreSQL, for up to 5 s under load.
_TIMEOUT = 8.0


class ElectorAnswer(NamedTuple):
    """The elector's answer. result: CHOSEN, NOT_CHOSEN or SILENT (no response).

    paused: this node is chosen, and automatic failover is paused. tls_error: the error, if TLS with the elector failed.
    """

    result: str
    paused: bool = False
    tls_error: str = ""
    body: Mapping[str, Any] = {}


def query_elector(config: Config, sibling: str = "") -> ElectorAnswer:
    """Query the elector's URL, or a `sibling` path; 200 means CHOSEN. Each call reads the certificates anew."""
    url = config.elector or ""
    tls = config.file.values().get("elector_tls") or {}
    endpoint = Endpoint(url, tls.get("cafile"), tls_options=TlsOptions(*map(tls.get, TlsOptions._fields)))
    target = url.split(endpoint.netloc, 1)[1] or "/"
    target = f"{target.partition('?')[0].rstrip('/').rpartition('/')[0]}/{sibling}" if sibling else target
    try:
        response = endpoint.call("GET", target, {"host": endpoint.netloc}, b"", _TIMEOUT)
    except CloudError as error:
        return ElectorAnswer(SILENT, tls_error=str(error) if _is_tls_error(error) else "")
    body = None
    # Only Patroni is known to respond with JSON, so a body in another format is not an error.
    with contextlib.suppress(CloudError):
        body = response.json()
    is_chosen, body = response.status == 200, body if isinstance(body, dict) else {}
    return ElectorAnswer(CHOSEN if is_chosen else NOT_CHOSEN, is_chosen and body.get("pause") is True, body=body)


def _is_tls_error(error: CloudError) -> bool:
    cause = error.__cause__
    return error.kind is ErrorKind.FATAL or any(isinstance(e, ssl.SSLError) for e in (cause, cause and cause.__cause__))
