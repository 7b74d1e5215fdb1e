# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared fixtures of the plugins' tests."""

from __future__ import annotations

import json
import os
import typing
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils import basic

from lab.cloud.testing import Running, running
from lab.topology import Topology
from tests.unit.plugins.world import World

if typing.TYPE_CHECKING:
    from lab.openstack.plane import Plane
    from tests.unit.plugins.tenant import Tenant


def give(monkeypatch: pytest.MonkeyPatch, arguments: Mapping[str, Any]) -> None:
    """Pass these arguments to the next AnsibleModule. ansible-core has a helper for this only since 2.19."""
    monkeypatch.setattr(basic, "_ANSIBLE_ARGS", json.dumps({"ANSIBLE_MODULE_ARGS": arguments}).encode())
    monkeypatch.setattr(basic, "_ANSIBLE_PROFILE", "legacy", raising=False)


@pytest.fixture(scope="session")
def lab_server(topology: Topology, keys: Path) -> Iterator[Running]:
    with running(topology, keys) as lab:
        yield lab


@pytest.fixture
def world(topology: Topology, lab_server: Running, monkeypatch: pytest.MonkeyPatch) -> World:
    # The host's environment must not redirect the SDK, or a module's fallbacks, to another endpoint.
    for name in ("OCI_CLI_CONFIG_FILE", "OCI_CONFIG_FILE", "OCI_CLI_ENDPOINT", "OCI_CLI_CERT_BUNDLE", "OCI_CLI_AUTH"):
        monkeypatch.delenv(name, raising=False)
    # Ignore proxies too. The SDK looks them up in each call, which takes a quarter of the call's time.
    monkeypatch.setattr("oci._vendor.requests.sessions.get_environ_proxies", lambda *_args, **_options: {})
    lab_server.do(lab_server.cloud.reset())
    lab_server.call(lab_server.faults.clear)
    lab_server.call(lab_server.events.clear)
    return World(lab_server, topology)


@pytest.fixture(scope="session")
def only_tenant(control_plane: Plane) -> Tenant:
    """The OpenStack tenant, created once per session. Neutron's initial state is saved under the name `tenant`."""
    # Imported here because it loads the OpenStack SDK, which is slow and which most tests do not need.
    from tests.unit.plugins.tenant import Tenant

    control_plane.restore()
    tenant = Tenant(control_plane)
    control_plane.save("tenant")
    return tenant


@pytest.fixture
def tenant(only_tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> Tenant:
    for name in [name for name in os.environ if name.startswith("OS_")]:
        monkeypatch.delenv(name)
    only_tenant.plane.restore("tenant")
    return only_tenant
