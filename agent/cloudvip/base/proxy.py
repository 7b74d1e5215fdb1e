# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP proxy support for notifications. Cloud API calls never use a proxy, so that no takeover depends on one."""

import base64
import contextlib
import ipaddress
import os
import re
import socket
from typing import Dict, Mapping
from urllib.parse import unquote, urlsplit

from cloudvip.base import crash
from cloudvip.base.config import read_optional_text
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.transport import Endpoint, Response, raise_for_status, time_left

# Login sessions get their environment from this file, but systemd services do not, so read it explicitly.
ENVIRONMENT = "/etc/environment"
_VARIABLE = re.compile(r"\s*(?:export\s+)?((?:https?|all|no)_proxy)=([\"']?)(.*)\2\s*\Z", re.IGNORECASE)
_URL = re.compile(r"(?:http://|(?!\w+://))(?:(.*)@)?([^@/:]+|\[[^]]+\])(?::([0-9]+))?/?", re.IGNORECASE)
_LONGEST_HEAD = 16384


def variables() -> Dict[str, str]:
    """Return the proxy variables, with lower-case names. The process's environment overrides /etc/environment."""
    lines = read_optional_text(ENVIRONMENT).splitlines()
    found: Dict[str, str] = {}
    for source in (lines, [f"{name}={value}" for name, value in os.environ.items()]):
        # As in curl, the lower-case name overrides the upper-case one.
        matches = sorted(filter(None, map(_VARIABLE.match, source)), key=lambda match: match.group(1))
        found.update((match.group(1).lower(), match.group(3).strip()) for match in matches)
    return {name: value for name, value in found.items() if value}


def proxy_for(url: str, settings: Mapping[str, str]) -> str:
    """Return the proxy to use for a URL, or an empty string. `settings` is the result of variables()."""
    parts = urlsplit(url)
    exceptions = ["localhost", "127.0.0.0/8", "::1", *settings.get("no_proxy", "").lower().replace(",", " ").split()]
    if any(_covers(exception, parts.hostname or "", parts.netloc) for exception in exceptions):
        return ""
    return settings.get(parts.scheme + "_proxy") or settings.get("all_proxy", "")


def _covers(exception: str, host: str, netloc: str) -> bool:
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(host) in ipaddress.ip_network(exception, strict=False)
    domain = "." + exception.lstrip("*.")
    return exception == "*" or ("." + host).endswith(domain) or ("." + netloc).endswith(domain)


def post(server: str, target: str, headers: Dict[str, str], body: bytes, timeout: float) -> None:
    """Send a POST request, through the node's proxy if one applies. Raises CloudError, with credentials masked."""
    proxy = proxy_for(server, variables())
    endpoint = Endpoint(server)
    headers = dict(headers, host=endpoint.netloc)
    if proxy:
        _Proxy(proxy, server).post(target, headers, body, timeout)
        return
    try:
        response = endpoint.call("POST", target, headers, body, timeout)
    except CloudError as error:
        hint = f"no proxy was used; if one is needed, set {urlsplit(server).scheme}_proxy in {ENVIRONMENT}"
        raise CloudError(error.kind, f"{error}; {hint}") from error
    raise_for_status(response, "POST")


class _Proxy(Endpoint):
    """The endpoint of the HTTP proxy at `url`, for requests to one `server`. Raises CloudError for an invalid URL."""

    def __init__(self, url: str, server: str) -> None:
        found = _URL.fullmatch(url)
        if not found:
            raise CloudError(ErrorKind.FATAL, "the node's proxy: expected http://[USER:PASSWORD@]HOST[:PORT]")
        login, host, port = found.groups("")
        super().__init__(f"http://{host}:{port or 80}")
        self._server = urlsplit(server)
        encoded = base64.b64encode(unquote(login).encode("utf-8")).decode("ascii")
        self._login = {"proxy-authorization": "Basic " + encoded} if login else {}
        self._secrets = list(filter(None, (encoded, login, unquote(login.partition(":")[2]))))
        crash.register_secrets(*self._secrets)

    def post(self, target: str, headers: Dict[str, str], body: bytes, timeout: float) -> None:
        """POST through the proxy: HTTPS in a CONNECT tunnel, HTTP with an absolute URL. Raises CloudError."""
        if self._server.scheme == "http":
            target, headers = self._server.geturl() + target, {**headers, **self._login}
        try:
            raise_for_status(self.call("POST", target, headers, body, timeout), "POST")
        except CloudError as error:
            text = str(error).replace(self.netloc + ": ", "")
            for secret in self._secrets:
                text = text.replace(secret, "...")
            hint = "to send directly, add the hook's host to no_proxy"
            raise CloudError(error.kind, f"through the proxy {self.netloc}: {text}; {hint}") from None

    def _establish(self, end: float) -> socket.socket:
        connection = super()._establish(end)
        if self._server.scheme == "http":
            return connection
        try:
            self._open_tunnel(connection, end)
            return self._tls_context().wrap_socket(connection, server_hostname=self._server.hostname)
        except (OSError, ValueError, CloudError):
            connection.close()
            raise

    def _open_tunnel(self, connection: socket.socket, end: float) -> None:
        authority = self._server.netloc + ("" if self._server.port else ":443")
        lines = [f"CONNECT {authority} HTTP/1.1", *map(": ".join, {"host": authority, **self._login}.items())]
        connection.settimeout(time_left(end))
        connection.sendall("\r\n".join([*lines, "\r\n"]).encode("ascii"))
        head = b""
        # The server sends nothing before the TLS handshake, so this cannot read too far.
        while b"\r\n\r\n" not in head and len(head) < _LONGEST_HEAD:
            connection.settimeout(time_left(end))
            more = connection.recv(_LONGEST_HEAD)
            if not more:
                break
            head += more
        status = re.match(rb"HTTP/1\.[01] ([0-9]{3})", head)
        if not status:
            raise ValueError("the answer to CONNECT is not HTTP")
        raise_for_status(Response(int(status.group(1)), {}, b""), "CONNECT")
