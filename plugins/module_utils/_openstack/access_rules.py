# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The access rules of the application credential with which the nodes fence each other."""

import json
import re
from collections.abc import Iterable, Mapping


def rules(servers: Iterable[str]) -> list[dict[str, str]]:
    """Return the rules that permit fencing the servers with these IDs. A rule matches a call's method and path."""
    return [
        *(
            {"service": "compute", "method": method, "path": f"/**/servers/{server}{suffix}"}
            for server in servers
            for method, suffix in (("GET", ""), ("POST", "/action"))
        ),
        # To show a server, Nova queries Neutron for its ports and security groups with the caller's token.
        {"service": "network", "method": "GET", "path": "/**/ports"},
        {"service": "network", "method": "GET", "path": "/**/security-groups"},
    ]


def how_to_create(servers: Iterable[str]) -> str:
    """Return the instructions for a credential that may fence the servers with these IDs."""
    return (
        "To create it, run: openstack application credential create cloudvip-fencing --role member --access-rules "
        f"'{json.dumps(rules(servers))}', with another name if that one is taken. Then write its ID and its secret "
        "into the entry of clouds.yaml that cloudvip_fencing_cloud names"
    )


def reaches_any_server(rule: Mapping[str, str]) -> bool:
    """Return whether a rule permits a change in Nova without naming the server."""
    is_change = rule.get("service") == "compute" and rule.get("method") not in ("GET", "HEAD")
    return is_change and not re.search(r"/servers/[\w-]+(/|$)", rule.get("path", ""))
