# SPDX-License-Identifier: GPL-3.0-or-later
"""A CA that the user configures is trusted with every Python, also if a plain `openssl req -x509` created it.

Such a CA has no key usage extension, which the strict checks of Python 3.13 require. The tests make older Pythons
equally strict.
"""

import http.server
import ssl
import subprocess
import threading
from types import SimpleNamespace

import pytest
import requests
import urllib3.util.ssl_
import yaml
from ansible_collections.cloudvip.ha.plugins.module_utils._oci import session as oci_session
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack import session as openstack_session
from cloudvip.base.errors import CloudError
from cloudvip.base.transport import Endpoint

KEY = "-nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
NAME = "-subj /CN=server -addext subjectAltName=IP:127.0.0.1"


class Empty(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(204)
        self.end_headers()


@pytest.fixture
def url(tmp_path, monkeypatch):
    """The URL of a server whose certificate is signed by ca.pem, and not by other.pem."""
    for command in (
        f"req -x509 {KEY} -subj /CN=ca -keyout ca.key -out ca.pem",
        f"req -x509 {KEY} -subj /CN=ca -keyout other.key -out other.pem",
        f"req -x509 {KEY} {NAME} -CA ca.pem -CAkey ca.key -keyout server.key -out server.pem",
    ):
        subprocess.run(["openssl", *command.split()], cwd=tmp_path, check=True, capture_output=True)
    create = ssl.create_default_context

    def strict(**named):
        context = create(**named)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        return context

    monkeypatch.setattr(ssl, "create_default_context", strict)
    monkeypatch.setattr(urllib3.util.ssl_, "sys", SimpleNamespace(version_info=(3, 13)))
    monkeypatch.setattr(urllib3.util.ssl_, "VERIFY_X509_STRICT", ssl.VERIFY_X509_STRICT)
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    # The OCI session sets this variable. Setting it here makes monkeypatch restore it.
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", "")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "server.pem", tmp_path / "server.key")
    with http.server.HTTPServer(("127.0.0.1", 0), Empty) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"https://127.0.0.1:{server.server_port}"
        server.shutdown()


def from_a_node(url, authority):
    endpoint = Endpoint(url, str(authority))
    return endpoint.call("GET", "/", {"host": endpoint.netloc}, b"", 5).status


def from_a_module_for_openstack(url, authority):
    file = authority.with_name("clouds.yaml")
    cloud = {"auth_type": "none", "auth": {"endpoint": url}, "cacert": str(authority)}
    file.write_text(yaml.safe_dump({"clouds": {"own": cloud}}))
    module = SimpleNamespace(params={"cloud": "own", "config_file": str(file), "region_name": None})
    return openstack_session.connection(module).session.session.get(url, verify=str(authority), timeout=5).status_code


def from_a_module_for_oci(url, authority):
    file = authority.with_name("config")
    file.write_text(f"[DEFAULT]\nsecurity_token_file={file}\nkey_file={authority.with_name('ca.key')}\n")
    params = dict.fromkeys(("region", "config_profile_name", "auth_type"))
    params |= {"ca_bundle": str(authority), "config_file_location": str(file), "timeout": 5}
    oci_session.connect(SimpleNamespace(params=params))
    return requests.get(url, timeout=5).status_code


@pytest.mark.parametrize("ask", [from_a_node, from_a_module_for_openstack, from_a_module_for_oci])
def test_only_the_configured_ca_is_trusted(url, tmp_path, ask):
    assert ask(url, tmp_path / "ca.pem") == 204

    with pytest.raises((CloudError, requests.exceptions.SSLError), match="CERTIFICATE_VERIFY_FAILED"):
        ask(url, tmp_path / "other.pem")
