# SPDX-License-Identifier: GPL-3.0-or-later
"""The module elector_info accepts only an elector that runs on the node itself."""

from __future__ import annotations

import json
import socket

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import host as _host
from ansible_collections.cloudvip.ha.plugins.modules import elector_info

from tests.unit.plugins.models import vip_problems
from tests.unit.plugins.modules.conftest import Run

NAMES = {"localhost": ["::1", "127.0.0.1"], "me": ["10.0.0.11"], "n2": ["10.0.0.12"], "all": ["10.0.0.11", "10.0.0.12"]}


@pytest.fixture(autouse=True)
def node(monkeypatch: pytest.MonkeyPatch) -> None:
    """A node with the address 10.0.0.11, and a bridge for containers."""

    def resolve(host: str, *_: object, **__: object) -> list[tuple[object, ...]]:
        if host == "unknown":
            raise socket.gaierror("Name or service not known")
        return [(0, 0, 0, "", (address, 0)) for address in NAMES.get(host, [host])]

    links = [{"addr_info": [{"local": "10.0.0.11"}]}, {}, {"addr_info": [{"local": "172.17.0.1"}]}]
    monkeypatch.setattr(socket, "getaddrinfo", resolve)
    monkeypatch.setattr(_host, "run_program", lambda _: json.dumps(links))


@pytest.mark.parametrize("host", ["127.0.0.1", "127.0.1.1", "::1", "localhost", "me", "172.17.0.1"])
def test_every_spelling_of_the_local_host_is_accepted_in_the_leader_election_url(run: Run, host: str) -> None:
    answer = run(elector_info.main, host=host)

    assert not answer.get("failed")
    assert answer["changed"] is False


@pytest.mark.parametrize("host", ["10.0.0.12", "n2", "all", "2001:db8::12", "unknown"])
def test_a_remote_host_in_the_leader_election_url_is_refused_with_an_example_of_a_local_url(
    run: Run, host: str
) -> None:
    answer = run(elector_info.main, check=True, host=host)

    assert answer["failed"]
    assert answer["msg"].startswith(f"cloudvip_elector names {host}: expected the node itself")
    assert "http://127.0.0.1:8008/primary" in answer["msg"]


def test_the_error_for_an_invalid_elector_url_mentions_the_leader_endpoint() -> None:
    vips = [{"name": "db", "address": "10.0.0.50/24"}]

    (problem,) = vip_problems(vips, cluster="db", nodes=["n1", "n2"], engine="external", elector="patroni")

    assert "/leader" in problem
