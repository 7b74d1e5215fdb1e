# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `openstack_credential_info`, with a real Keystone."""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.access_rules import rules
from ansible_collections.cloudvip.ha.plugins.modules.openstack_credential_info import main

from lab.openstack import clouds
from tests.unit.hypervisor import SERVERS, Hypervisor
from tests.unit.interpreter import ROOT
from tests.unit.plugins.modules.conftest import Run

Read = Callable[..., dict[str, Any]]


@pytest.fixture
def read(hypervisor: Hypervisor, run: Run, monkeypatch: pytest.MonkeyPatch) -> Read:
    """Run the module for a cloud of the lab's clouds.yaml."""
    for name in [name for name in os.environ if name.startswith("OS_")]:
        monkeypatch.delenv(name)

    def read(cloud: str, **options: Any) -> dict[str, Any]:
        given = {"config_file": str(hypervisor.plane.clouds), "cloud": cloud, "servers": SERVERS, "timeout": 0}
        return run(main, **{**given, **options})

    return read


def test_the_module_returns_the_credential_that_a_node_needs_for_fencing(read: Read, hypervisor: Hypervisor) -> None:
    assert read("power")["credential"] == {**hypervisor.credential("power"), "ca": ""}


@pytest.mark.parametrize(
    ("cloud", "problem"),
    [
        ("admin", "it is not an application credential, and the nodes would get a password"),
        ("member", "the credential has no access rules"),
        ("limited", "the access rules of the application credential that do not permit this call"),
        ("limited", "service_type"),
        ("nobody", "Cloud nobody was not found"),
    ],
)
def test_a_credential_that_is_too_powerful_or_unusable_for_the_nodes_is_refused(
    read: Read, cloud: str, problem: str
) -> None:
    answer = read(cloud)

    assert answer["failed"]
    assert answer["problems"][0].startswith(f"The cloud '{cloud}' of clouds.yaml: ")
    assert problem in answer["problems"][0]


def test_a_server_outside_of_the_credentials_project_is_refused(read: Read) -> None:
    (problem,) = read("power", servers={**SERVERS, "n3": "33333333-3333-4333-8333-333333333333"})["problems"]

    assert "n3: it is not in the credential's project" in problem


def test_the_nodes_trust_the_certificates_that_the_controller_trusts(
    read: Read, hypervisor: Hypervisor, tmp_path: Path
) -> None:
    known = yaml.safe_load(hypervisor.plane.clouds.read_text())["clouds"]["power"]
    authority, file = tmp_path / "ca.pem", tmp_path / "clouds.yaml"
    authority.write_text("the certificates\n")

    def answer(**entry: object) -> dict[str, Any]:
        file.write_text(yaml.safe_dump({"clouds": {"power": {**known, **entry}}}))
        return read("power", config_file=str(file))

    assert answer(cacert=str(authority))["credential"]["ca"] == "the certificates\n"
    assert "expected cacert" in answer(verify=False)["problems"][0]


def test_an_auth_url_without_a_version_is_resolved_to_keystone_v3(
    read: Read, hypervisor: Hypervisor, tmp_path: Path
) -> None:
    (tmp_path / "clouds.yaml").write_text(hypervisor.plane.clouds.read_text().replace("/v3\n", "/\n"))

    found = read("power", config_file=str(tmp_path / "clouds.yaml"))["credential"]

    assert found["auth_url"] == hypervisor.credential("power")["auth_url"]


def test_a_credential_without_access_rules_is_accepted_only_with_require_access_rules_false(read: Read) -> None:
    assert "cloudvip_openstack_access_rules: false" in read("member")["problems"][0]
    assert read("member", require_access_rules=False)["credential"]["secret"] == "member"
    assert "not an application credential" in read("admin", require_access_rules=False)["problems"][0]


def test_rules_for_all_servers_are_refused_and_the_rules_of_the_refusal_permit_only_the_nodes(
    read: Read, hypervisor: Hypervisor, tmp_path: Path
) -> None:
    node, other = list(SERVERS.items())[:2]
    (refusal,) = read("power", servers=dict([node]), only_named_servers=True)["problems"]
    printed, manual = (
        json.loads(text.partition("--access-rules '")[2].partition("'")[0])
        for text in (refusal, (ROOT / "docs/fencing.md").read_text())
    )
    assert "cloudvip_fencing_scope: project" in refusal
    assert manual == rules(["ID1", "ID2"])
    known = yaml.safe_load(hypervisor.plane.clouds.read_text())["clouds"]["member"]
    auth_url = known["auth"]["auth_url"]
    user = clouds.connect(clouds.password(auth_url.removesuffix("/v3"), "member", "member", clouds.PROJECT))
    made = user.identity.create_application_credential(user.current_user_id, name="manual", access_rules=printed)
    auth = {"auth_url": auth_url, "application_credential_id": made.id, "application_credential_secret": made.secret}
    session, neutron = clouds.connect({**known, "auth": auth}).session, user.endpoint_for("network")

    def status(method: str, path: str) -> int:
        return session.request(f"{neutron}/v2.0/{path}", method, raise_exc=False).status_code

    # A new Neutron cannot list ports before it has read something else from its database.
    assert [status("GET", "security-groups?id=x"), status("GET", "ports?device_id=x")] == [200, 200]
    assert status("POST", "ports") == 401

    file = tmp_path / "clouds.yaml"
    file.write_text(yaml.safe_dump({"clouds": {"named": {**known, "auth": auth}}}))
    options = {"config_file": str(file), "only_named_servers": True}
    nova = read("named", servers=dict([node]), **options)["credential"]["endpoint"]
    assert other[1] in " ".join(read("named", servers=dict([node, other]), **options)["problems"])
    starts = (
        session.post(f"{nova}/servers/{key}/action", json={"os-start": None}, raise_exc=False)
        for _name, key in (node, other)
    )
    assert [answer.status_code == 401 for answer in starts] == [False, True]


def test_the_version_of_nova_is_discovered_if_its_url_has_none(
    read: Read, hypervisor: Hypervisor, tmp_path: Path
) -> None:
    known = yaml.safe_load(hypervisor.plane.clouds.read_text())["clouds"]["power"]
    entry = {**known, "compute_endpoint_override": hypervisor.url.removesuffix("/v2.1")}
    (tmp_path / "clouds.yaml").write_text(yaml.safe_dump({"clouds": {"power": entry}}))

    assert read("power", config_file=str(tmp_path / "clouds.yaml"))["credential"]["endpoint"] == hypervisor.url
