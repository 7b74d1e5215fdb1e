# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate the settings with which each node asks an external elector, such as Patroni, whether it is the leader."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from .._base.problems import Problems, check_keys
from .._base.settings import Settings
from .._base.types import Model
from .._base.values import parse_collection, text
from .._engines import engine_named
from .checks import HOST, http_url

# Paths in /tmp and /var/tmp are refused, because the service that polls the elector runs with PrivateTmp.
_PATH = re.compile(r"(?!/tmp/|/var/tmp/)/.+"), "an absolute path on the nodes, outside of /tmp and /var/tmp"
_TLS = {"cafile": _PATH, "certfile": _PATH, "keyfile": _PATH, "server_name": (HOST, "a host name or an IP address")}
# A parameter of a URL's query whose name says that it is a secret.
# A plain `key` is mostly the name of an item in etcd or Consul.
_SECRET = re.compile(
    r"[?&]([\w-]*(?:token|secret|passw(?:or)?d|auth|authorization|credentials?|signature|(?:api|access|auth)[_-]?key)"
    r"|pass|pwd|sig)=",
    re.IGNORECASE,
)


def parse_elector(
    settings: Settings, checks: Sequence[object], services: Sequence[object], problems: Problems
) -> Model:
    """Return the model's elector keys, and refuse health checks and services that the external engine would not run."""
    if not engine_named(settings.engine).has_elector:
        return {}
    urls = {node: _lowercase_scheme(url or "") for node, url in settings.of_nodes("elector").items()}
    tls = {}
    for node, given in settings.of_nodes("elector_tls").items():
        if any(urls.values()) and not http_url(urls[node], ("http", "https")):
            expected = (
                "a URL that begins with http:// or https:// and answers 200 on the node that is to serve the VIPs"
            )
            example = "http://127.0.0.1:8008/primary, or /leader in a Patroni standby cluster"
            problems.add(settings.label("elector", node), urls[node], f"{expected}, such as {example}")
        elif secret := _SECRET.search(urls[node]):
            problems.add_message(
                f"{settings.label('elector', node)} has the parameter {secret[1]}: expected a URL without a secret, "
                "because -v and a fact cache show it. Log in with certfile and keyfile in cloudvip_elector_tls, or "
                "name a proxy on the node that adds the secret"
            )
        elif given:
            tls[node] = _tls(given, settings.label("elector_tls", node), urls[node], problems)
    if checks:
        problems.add_message(
            "cloudvip_checks: expected none, as cloudvip_engine is external: health is the elector's job"
        )
    if services and not any(urls.values()):
        problems.add_message(
            "cloudvip_services: expected none, as cloudvip_elector is empty: nothing would start the services"
        )
    found: Model = {"elector": next(iter(urls.values()), "")}
    if "elector" in settings.differing:
        found["electors"] = urls
    if tls:
        found["elector_tls"] = tls
    return found


def _lowercase_scheme(url: Any) -> Any:
    return re.sub(r"^\w+://", lambda scheme: scheme[0].lower(), url) if isinstance(url, str) else url


def _tls(given: object, label: str, url: str, problems: Problems) -> dict[str, str]:
    entry = parse_collection(given)
    if not isinstance(entry, Mapping):
        problems.add(label, entry, "a mapping, such as {cafile: /etc/patroni/ca.pem}")
        return {}
    if not url.startswith("https://"):
        problems.add_message(f"{label}: expected nothing, as cloudvip_elector does not begin with https://")
    check_keys(entry, label, list(_TLS), {}, problems)
    found = {key: text(entry[key]) or "" for key in _TLS if entry.get(key) is not None}
    for key, value in found.items():
        if not _TLS[key][0].fullmatch(value):
            problems.add(f"{label}.{key}", entry[key], _TLS[key][1])
    if "keyfile" in found and "certfile" not in found:
        problems.add(f"{label}.certfile", None, "the client certificate that belongs to keyfile")
    return found


def node_settings(model: Model, node: str) -> dict[str, Any]:
    """Return the elector's URL and TLS settings for one node's configuration; {} if there is no elector."""
    if "elector" not in model:
        return {}
    tls = model.get("elector_tls", {}).get(node)
    return {"elector": model.get("electors", {}).get(node, model["elector"]), **({"elector_tls": tls} if tls else {})}
