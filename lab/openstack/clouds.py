# SPDX-License-Identifier: GPL-3.0-or-later
"""The users of the lab's OpenStack, and the clouds.yaml with their credentials."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

import openstack
import yaml
from openstack.config import OpenStackConfig
from openstack.connection import Connection

from lab import permissions

REGION = "RegionOne"
ADMIN_PASSWORD = "admin"
PROJECT = "demo"
"""The project that owns the nodes' instances."""


class User(NamedTuple):
    """A user with an application credential. The name also serves as the password and the credential's secret.

    `rules` are the credential's access rules, as (service, method, path). Without rules, only the role limits it.
    """

    name: str
    project: str
    role: str
    rules: tuple[tuple[str, str, str], ...] = ()


USERS = (
    User(
        "controller",
        PROJECT,
        "member",
        tuple(map(permissions.access_rule, permissions.everything(permissions.OPENSTACK))),
    ),
    User("member", PROJECT, "member"),
    User("limited", PROJECT, "member", (("network", "GET", "/v2.0/**"), ("network", "PUT", "/v2.0/ports/*"))),
    User(
        "power",
        PROJECT,
        "member",
        (("compute", "GET", "/**/servers/*"), ("compute", "POST", "/**/servers/*/action")),
    ),
    User("reader", PROJECT, "reader"),
    User("outsider", "other", "member"),
)


def password(identity: str, user: str, secret: str, project: str) -> dict[str, Any]:
    """Return a clouds.yaml entry that authenticates with a password."""
    auth = {"auth_url": f"{identity}/v3", "username": user, "password": secret, "project_name": project}
    return {"region_name": REGION, "auth": {**auth, "user_domain_id": "default", "project_domain_id": "default"}}


def _credential(identity: str, user: User) -> dict[str, Any]:
    # Identify the application credential by name, not by ID, so that the same clouds.yaml works in every lab.
    auth = {
        "auth_url": f"{identity}/v3",
        "username": user.name,
        "user_domain_id": "default",
        "application_credential_name": user.name,
        "application_credential_secret": user.name,
    }
    return {"region_name": REGION, "auth_type": "v3applicationcredential", "auth": auth}


def write(file: Path, identity: str) -> None:
    """Write the clouds.yaml for Keystone at this URL: `admin`, and one cloud for each user."""
    clouds = {"admin": password(identity, "admin", ADMIN_PASSWORD, "admin")}
    clouds |= {user.name: _credential(identity, user) for user in USERS}
    file.write_text(yaml.safe_dump({"clouds": clouds}, sort_keys=False), encoding="utf-8")


def connect_as(file: Path, name: str) -> Connection:
    """Return an SDK connection for the entry `name` of a clouds.yaml file."""
    return connect(yaml.safe_load(file.read_text(encoding="utf-8"))["clouds"][name])


def connect(cloud: Mapping[str, Any]) -> Connection:
    """Return an SDK connection for a clouds.yaml entry, ignoring OS_* variables and other configuration files."""
    config = OpenStackConfig(config_files=[], load_envvars=False)
    return openstack.connection.Connection(config=config.get_one(**cloud))
