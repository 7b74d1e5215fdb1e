# SPDX-License-Identifier: GPL-3.0-or-later
"""The error messages of the OpenStack modules when the cloud is unreachable or rejects the credentials."""

from __future__ import annotations

import json
import socket
import threading
from collections.abc import Callable, Iterator
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.modules.openstack_vip_info import main

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.modules.test_openstack_connection import SECRET
from tests.unit.plugins.tenant import Tenant


class ModuleRunner:
    """Runs a module with a modified copy of clouds.yaml."""

    def __init__(self, tenant: Tenant, run: Run, file: Path) -> None:
        self.member = yaml.safe_load(tenant.plane.clouds.read_text())["clouds"]["member"]
        self.run, self.file = run, file

    def __call__(self, timeout: int = 0, auth: dict[str, str] | None = None, **entry: Any) -> dict[str, Any]:
        """Override keys of the cloud's entry in clouds.yaml, and return the module's result."""
        cloud = {**self.member, **entry, "auth": {**self.member["auth"], **(auth or {})}}
        self.file.write_text(yaml.safe_dump({"clouds": {"mine": cloud}}))
        answer = self.run(main, cluster="web", config_file=str(self.file), cloud="mine", timeout=timeout)
        assert SECRET not in json.dumps(answer)
        return answer


@pytest.fixture
def read(tenant: Tenant, run: Run, tmp_path: Path) -> ModuleRunner:
    return ModuleRunner(tenant, run, tmp_path / "clouds.yaml")


@pytest.fixture
def deaf() -> Iterator[str]:
    """The URL of a bound socket that refuses connections."""
    with closing(socket.socket()) as mine:
        mine.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{mine.getsockname()[1]}"


@pytest.fixture
def proxy() -> Iterator[Callable[[list[int]], str]]:
    """A function that starts a fake Neutron without ports.

    It answers with the given statuses in turn and repeats the last one; 0 makes it hang.
    """
    ended, servers = threading.Event(), []

    def start(statuses: list[int]) -> str:
        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                # The SDK first looks for the versions of the service.
                status = statuses[0] if self.path.startswith("/ports") else 404
                if status != 404 and len(statuses) > 1:
                    del statuses[0]
                if status == 0:
                    ended.wait()
                    return
                self.send_response(status)
                self.end_headers()
                self.wfile.write(b'{"ports": []}' if status == 200 else b"<html>No server is available</html>")

            def log_message(self, *_: Any) -> None:
                pass

        servers.append(ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=servers[0].serve_forever).start()
        return f"http://127.0.0.1:{servers[0].server_port}"

    yield start
    ended.set()
    for server in servers:
        server.shutdown()
        server.server_close()


def test_the_error_names_the_url_of_a_keystone_that_refuses_connections(read: ModuleRunner, deaf: str) -> None:
    answer = read(auth={"auth_url": f"{deaf}/v3"})

    assert f"Unable to establish connection to {deaf}/v3/auth/tokens" in answer["msg"]
    assert answer["awaited"] == answer["msg"]


def test_the_error_names_the_url_of_a_neutron_that_refuses_connections(read: ModuleRunner, deaf: str) -> None:
    assert f"Unable to establish connection to {deaf}/ports" in read(network_endpoint_override=deaf)["msg"]


def test_the_error_names_the_url_of_a_neutron_that_times_out(
    read: ModuleRunner, proxy: Callable[[list[int]], str]
) -> None:
    url = proxy([0])

    answer = read(network_endpoint_override=url, api_timeout=1)

    assert f"Request to {url}/ports" in answer["msg"]
    assert "timed out" in answer["msg"]


def test_a_single_503_is_retried(read: ModuleRunner, proxy: Callable[[list[int]], str]) -> None:
    assert read(network_endpoint_override=proxy([503, 200]), timeout=60)["vips"] == {}


def test_a_lasting_503_fails_with_the_url_and_the_status(read: ModuleRunner, proxy: Callable[[list[int]], str]) -> None:
    url = proxy([503])

    assert f"({url}/ports) failed: 503: Service Unavailable." in read(network_endpoint_override=url)["msg"]


def test_a_throttled_call_suggests_raising_openstack_timeout(
    read: ModuleRunner, proxy: Callable[[list[int]], str]
) -> None:
    assert "raise openstack_timeout" in read(network_endpoint_override=proxy([429]))["msg"]


def test_a_token_that_keystone_no_longer_accepts_has_a_remedy(read: ModuleRunner) -> None:
    read.member["auth"] = {"auth_url": read.member["auth"]["auth_url"]}

    answer = read(auth_type="v3token", auth={"token": SECRET})

    assert "Put a new application credential, password or token into clouds.yaml" in answer["msg"]


def test_a_wrong_secret_is_refused_and_not_shown(read: ModuleRunner) -> None:
    answer = read(auth={"application_credential_secret": SECRET})

    assert "Keystone does not accept the credentials" in answer["msg"]
    assert f"{read.member['auth']['auth_url']}/auth/tokens" in answer["msg"]


def test_a_cloud_name_that_is_not_in_clouds_yaml_is_reported(run: Run, tenant: Tenant) -> None:
    answer = run(main, cluster="web", **{**tenant.access(), "cloud": "production"})

    assert "Cloud production was not found" in answer["msg"]
    assert "Expected the name of a cloud of clouds.yaml" in answer["msg"]


def test_without_any_credentials_the_error_says_where_to_put_them(
    run: Run, tenant: Tenant, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert tenant
    monkeypatch.setenv("OS_CLIENT_CONFIG_FILE", str(tmp_path / "none"))

    assert "OS_AUTH_URL and the other variables of an openrc file" in run(main, cluster="web")["msg"]


def test_the_variables_of_an_openrc_file_work_without_a_clouds_yaml(
    run: Run, tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    admin = yaml.safe_load(tenant.plane.clouds.read_text())["clouds"]["admin"]
    for name, value in {**admin["auth"], "region_name": admin["region_name"]}.items():
        monkeypatch.setenv(f"OS_{name.upper()}", value)

    assert run(main, cluster="web")["vips"] == {}
