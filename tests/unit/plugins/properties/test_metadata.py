# SPDX-License-Identifier: GPL-3.0-or-later
"""Any response of a metadata service or output of `ip` gives facts that the model can validate, or a clear error."""

from __future__ import annotations

import base64
import contextlib
import json
import socketserver
import threading
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import host, instance_metadata, l2, openstack_server
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.plugins.models import vip_review
from tests.unit.plugins.module_utils._network.test_instance_metadata import HOST, INSTANCE, MAC, PEM, VNIC
from tests.unit.plugins.properties.damage import damaged, mutated

ANSWER = 'HTTP/1.1 200 OK\r\nContent-Length: 11\r\n\r\n{"id": "a"}'
CHUNKED = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nb\r\n{"id": "a"}\r\n0\r\n\r\n'
CERTIFICATE = PEM.format(base64.b64encode(b"\x13\x1aopc-tenant:ocid1.tenancy.a").decode())
SERVER = {"uuid": "6f0f4c0e-4c1b-4d55-9c35-0b1c1b1f2a77", "project_id": "demo"}
OWN = {"family": "inet", "local": "192.0.2.11", "prefixlen": 24, "scope": "global"}
LINKS = [{"ifname": "ens3", "address": MAC, "link_type": "ether", "addr_info": [OWN]}]
ROUTES = [{"dst": "default", "gateway": "192.0.2.1", "dev": "ens3"}]
RULES = [{"priority": 7000, "src": "192.0.2.11", "table": "7000"}]


def printed(sample: Any) -> st.SearchStrategy[str]:
    return mutated(sample).map(json.dumps) | damaged(json.dumps(sample))


def judge(fact: dict[str, Any]) -> None:
    vips = [{"name": "web", "address": "192.0.2.50/24"}]
    vip_review(vips, cluster="web", nodes=["a", "b"], vnics={"a": fact, "b": fact})


class Canned(instance_metadata.MetadataClient):
    """A metadata client that returns these bodies without a network."""

    def __init__(self, bodies: dict[str, str]) -> None:
        super().__init__("http://127.0.0.1:1")
        self.bodies = bodies

    def get(self, path: str) -> str:
        return self.bodies[path]


@pytest.fixture(scope="module")
def service() -> Iterator[SimpleNamespace]:
    """A server that sends the bytes in `answer`, and hangs up."""
    state = SimpleNamespace()

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            while self.rfile.readline().strip():
                pass
            self.wfile.write(state.answer)

    with socketserver.TCPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        state.client = instance_metadata.MetadataClient(f"http://127.0.0.1:{server.server_address[1]}", retries=0)
        yield state
        server.shutdown()


@given(damaged(ANSWER, CHUNKED))
def test_a_damaged_http_response_gives_a_body_or_a_metadata_error(service: SimpleNamespace, answer: str) -> None:
    service.answer = answer.encode(errors="surrogateescape")

    with contextlib.suppress(instance_metadata.MetadataError):
        service.client.get_json("instance/")


@pytest.mark.parametrize(
    ("path", "bodies"),
    [("instance/", printed(INSTANCE)), ("vnics/", printed([VNIC])), ("identity/cert.pem", damaged(CERTIFICATE))],
)
@given(data=st.data())
def test_damaged_oci_metadata_gives_facts_or_a_metadata_error(
    path: str, bodies: st.SearchStrategy[str], data: st.DataObject
) -> None:
    instance = json.dumps({**INSTANCE, "tenantId": None})
    good = {"instance/": instance, "vnics/": json.dumps([VNIC]), "identity/cert.pem": CERTIFICATE}

    with contextlib.suppress(instance_metadata.MetadataError):
        judge(instance_metadata.gather(Canned({**good, path: data.draw(bodies)}), HOST))


@given(printed(SERVER))
def test_damaged_openstack_metadata_gives_either_an_instance_id_or_problems(body: str) -> None:
    server = openstack_server.identify(Canned({"meta_data.json": body}), drives=(), dmi="/nonexistent")

    assert bool(server.instance_id) != bool(server.problems)


@given(printed(LINKS), st.just(json.dumps(ROUTES)) | printed(ROUTES), printed(RULES))
def test_damaged_output_of_ip_gives_facts_or_a_node_error(links: str, routes: str, rules: str) -> None:
    with contextlib.suppress(host.NodeError):
        host.addresses_by_interface(links)
    with contextlib.suppress(host.NodeError):
        host.tables_by_source(rules)
    with contextlib.suppress(host.NodeError):
        judge(l2.gather(HOST, lambda argv: routes if "route" in argv else links))
