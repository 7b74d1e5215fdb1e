# SPDX-License-Identifier: GPL-3.0-or-later
"""Who there is in the lab's OpenStack, and the clouds.yaml with which each of them comes."""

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
"""The project whose instances the nodes are."""


class User(NamedTuple):
    """Someone with an application credential, whose name, password and secret are all the same.

    `rules` are what the credential may do, as (service, method, path); without any it may do what the role may.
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
    """A cloud of clouds.yaml for somebody with a password."""
    auth = {"auth_url": f"{identity}/v3", "username": user, "password": secret, "project_name": project}
    return {"region_name": REGION, "auth": {**auth, "user_domain_id": "default", "project_domain_id": "default"}}


def _credential(identity: str, user: User) -> dict[str, Any]:
    # By name, not by id: so one file is right in every lab.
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
    """The connection of one of those in a clouds.yaml."""
    return connect(yaml.safe_load(file.read_text(encoding="utf-8"))["clouds"][name])


def connect(cloud: Mapping[str, Any]) -> Connection:
    """A connection as one of these; nothing that the caller's environment says of other clouds matters."""
    config = OpenStackConfig(config_files=[], load_envvars=False)
    return openstack.connection.Connection(config=config.get_one(**cloud))
