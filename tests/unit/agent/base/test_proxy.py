# SPDX-License-Identifier: GPL-3.0-or-later
"""Hooks use the node's proxy."""

import base64
import os
import ssl
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from cloudvip.base import proxy
from cloudvip.base.errors import CloudError
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.report.notify import Hook, HookSender

from tests.unit.agent.fakes import FakeClock
from tests.unit.agent.report.test_notify import event

LOGIN = "Basic " + base64.b64encode(b"ops:c4n@ry").decode()


@pytest.fixture(autouse=True)
def environment(tmp_path, monkeypatch):
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setattr(proxy, "ENVIRONMENT", str(tmp_path / "environment"))
    return tmp_path / "environment"


@pytest.fixture
def server(served, monkeypatch):
    """A proxy that requires the credentials LOGIN, and itself answers for every web hook."""
    got = []
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(served.pki.server_certificate_file, served.pki.server_key_file)
    monkeypatch.setattr(
        "cloudvip.base.transport.Endpoint._tls_context", lambda _: ssl.create_default_context(cafile=served.pki.ca_file)
    )

    class Handler(BaseHTTPRequestHandler):
        def do_CONNECT(self):
            if self.answer():
                with context.wrap_socket(self.connection, server_side=True) as tunnel:
                    Handler(tunnel, self.client_address, self.server)

        def do_POST(self):
            self.rfile.read(int(self.headers["content-length"]))
            self.answer()

        def answer(self):
            got.append((self.command, self.path, self.headers["proxy-authorization"]))
            is_allowed = isinstance(self.connection, ssl.SSLSocket) or got[-1][2] == LOGIN
            self.send_response(200 if is_allowed else 407)
            self.send_header("content-length", "0")
            self.end_headers()
            return is_allowed

        def log_message(self, *_):
            pass

    with HTTPServer(("127.0.0.1", 0), Handler) as listening:
        listening.handle_error = lambda *_: None
        threading.Thread(target=listening.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        yield f"127.0.0.1:{listening.server_port}", got
        listening.shutdown()


def send(tmp_path, kind, target):
    HookSender({}, State(str(tmp_path)), FakeClock()).send(Hook(kind, target, ()), event(1))


def test_https_goes_through_a_tunnel_and_only_the_proxy_gets_the_login(server, environment, tmp_path, monkeypatch):
    address, got = server
    # The server's certificate is for this address, which otherwise never goes through a proxy.
    monkeypatch.setattr(proxy, "_covers", lambda *_: False)
    environment.write_text(f'PATH=/bin\nexport HTTPS_PROXY="http://ops:c4n%40ry@{address}/"\n')

    send(tmp_path, "url", f"https://{address}/secret")

    assert got == [("CONNECT", address, LOGIN), ("POST", "/secret", None)]


def test_the_certificate_is_verified_in_the_tunnel(server, environment, tmp_path):
    address, got = server
    environment.write_text(f"https_proxy=ops:c4n%40ry@{address}\n")

    with pytest.raises(CloudError, match="CERTIFICATE_VERIFY_FAILED"):
        send(tmp_path, "url", "https://hooks.invalid/secret")

    assert got == [("CONNECT", "hooks.invalid:443", LOGIN)]


def test_a_plain_http_request_is_sent_to_the_proxy_with_its_absolute_url(server, tmp_path, monkeypatch):
    address, got = server
    monkeypatch.setenv("http_proxy", f"http://ops:c4n%40ry@{address}")

    send(tmp_path, "url", "http://hooks.invalid/a?b=c")

    assert got == [("POST", "http://hooks.invalid/a?b=c", LOGIN)]


@pytest.mark.parametrize(("scheme", "said"), [("http", "through the proxy {}: CONNECT: 407"), ("socks5", "expected")])
def test_an_error_names_the_proxy_and_not_its_password(server, environment, tmp_path, scheme, said):
    environment.write_text(f"all_proxy={scheme}://ops:wr0ng@{server[0]}\n")

    with pytest.raises(CloudError, match=said.format(server[0])) as error:
        send(tmp_path, "url", "https://hooks.invalid/secret")

    assert "wr0ng" not in str(error.value)


def test_an_error_without_a_proxy_says_how_to_set_one(server, tmp_path):
    with pytest.raises(CloudError, match=r"no proxy was used; if one is needed, set https_proxy in \S+environment"):
        send(tmp_path, "url", f"https://{server[0]}/speaks-no-tls")


@pytest.mark.parametrize(
    ("host", "is_direct"),
    [
        *(
            (host, True)
            for host in ("localhost", "127.0.0.1:8", "[::1]", "a.corp.test", "corp.test", "10.1.2.3", "b:8")
        ),
        *((host, False) for host in ("xcorp.test", "11.1.2.3", "b:9", "[2001:db8::1]")),
    ],
)
def test_no_proxy_and_loopback_hosts_bypass_the_proxy(host, is_direct):
    settings = {"https_proxy": "p", "no_proxy": ".corp.test, 10.0.0.0/8,b:8"}

    assert proxy.proxy_for(f"https://{host}", settings) == ("" if is_direct else "p")


def test_a_command_hook_gets_the_proxy_variables_and_its_error_hides_the_password(environment, tmp_path):
    environment.write_text("https_proxy=http://ops:c4n4ry@proxy.invalid:3128\n")

    with pytest.raises(ProcessError, match=r"http://\.\.\.@proxy.invalid:3128"):
        send(tmp_path, "command", "/bin/sh -c 'echo $https_proxy; exit 1'")
