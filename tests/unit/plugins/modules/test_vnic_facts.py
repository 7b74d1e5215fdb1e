# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts and the errors of the module vnic_facts."""

from __future__ import annotations

import json
from functools import partial

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import host as _host
from ansible_collections.cloudvip.ha.plugins.module_utils._network import instance_metadata, l2, openstack_server
from ansible_collections.cloudvip.ha.plugins.modules import vnic_facts

from tests.unit.plugins.module_utils._network.test_l2 import ETH0, HOST
from tests.unit.plugins.modules.conftest import Run


@pytest.fixture(autouse=True)
def host(monkeypatch: pytest.MonkeyPatch) -> None:
    """A node without interfaces."""
    monkeypatch.setattr(_host, "read_host", lambda: HOST)
    monkeypatch.setattr(_host, "run_program", lambda _: "")


@pytest.mark.parametrize("check", [False, True])
def test_the_module_returns_the_cloudvip_vnic_fact_and_reports_no_change(
    run: Run, monkeypatch: pytest.MonkeyPatch, check: bool
) -> None:
    monkeypatch.setattr(instance_metadata, "gather", lambda *_: {"region": "r", "vnics": []})

    answer = run(vnic_facts.main, check=check)

    assert answer["ansible_facts"] == {"cloudvip_vnic": {"region": "r", "vnics": []}}
    assert answer["changed"] is False


def test_the_error_for_an_unreachable_metadata_service_names_its_url(run: Run) -> None:
    answer = run(vnic_facts.main, metadata_url="http://127.0.0.1:1/opc/v2", timeout=1, retries=0)

    assert answer["failed"]
    assert "http://127.0.0.1:1/opc/v2/instance/" in answer["msg"]


def test_an_error_while_reading_the_host_fails_the_module_with_the_reason(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse() -> None:
        raise _host.NodeError("/etc/cloudvip/config.json: Permission denied")

    monkeypatch.setattr(_host, "read_host", refuse)

    answer = run(vnic_facts.main)

    assert answer["failed"]
    assert answer["msg"] == "/etc/cloudvip/config.json: Permission denied"


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> None:
    """An OpenStack server with one interface, and without a config drive or firmware."""
    found = l2.gather(HOST, lambda argv: json.dumps([ETH0]) if "address" in argv else "")
    monkeypatch.setattr(l2, "gather", lambda _host, **_: found)
    identify = partial(openstack_server.identify, drives=(), dmi="/nonexistent")
    monkeypatch.setattr(openstack_server, "identify", identify)


@pytest.mark.usefixtures("server")
def test_an_openstack_server_without_a_known_uuid_still_reports_its_interfaces_and_warns(
    run: Run, warnings: list[str]
) -> None:
    answer = run(vnic_facts.main, cloud="openstack", metadata_url="http://127.0.0.1:1/openstack/latest")

    fact = answer["ansible_facts"]["cloudvip_vnic"]
    assert (fact["instance_id"], fact["tenancy_id"]) == ("", "")
    assert [port["private_ip"] for port in fact["vnics"]] == ["10.0.0.11"]
    (warning,) = warnings
    assert "http://127.0.0.1:1/openstack/latest/meta_data.json" in warning
    assert "found by their addresses" in warning


@pytest.mark.usefixtures("server")
def test_the_instance_id_of_an_openstack_server_is_its_uuid(
    run: Run, warnings: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(openstack_server, "identify", lambda _: openstack_server.Server("uuid", "project"))

    answer = run(vnic_facts.main, cloud="openstack", metadata_url="http://127.0.0.1:1")

    fact = answer["ansible_facts"]["cloudvip_vnic"]
    assert (fact["instance_id"], fact["tenancy_id"]) == ("uuid", "project")
    assert warnings == []


@pytest.mark.usefixtures("server")
def test_the_fact_has_the_static_addresses_beside_an_interfaces_own(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_host, "run_program", lambda _: "eth0 10.0.0.11\neth0:1 10.0.0.50\n")

    fact = run(vnic_facts.main, cloud="none")["ansible_facts"]["cloudvip_vnic"]

    assert list(fact["boot_addresses"]) == ["10.0.0.50"]
