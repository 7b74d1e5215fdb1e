# SPDX-License-Identifier: GPL-3.0-or-later
"""The authentication and the endpoints of an OCI session."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import oci
import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.module_utils._oci import session
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.dynamic_group import instances_rule
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import ModuleError, OciError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import statements
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.testing import running
from lab.topology import Topology
from tests.unit.plugins.conftest import give
from tests.unit.plugins.world import World

PEM = (Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption())


def reaches_the_cloud(cloud: session.OciSession, world: World) -> bool:
    vnic_id = world.vnic("vr1", "ens5")
    return cloud.network.vnic(vnic_id).id == vnic_id


def test_the_private_key_is_loaded_only_once_for_all_service_clients(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The SDK validates each key that it loads, which takes longer than an API call."""
    load = Mock(wraps=oci.signer.load_private_key)
    monkeypatch.setattr(oci.signer, "load_private_key", load)

    cloud = world.session()

    assert all([cloud.network, cloud.compute, cloud.routing, cloud.security, cloud.identity])
    assert load.call_count == 1


def test_an_invalid_private_key_gives_an_authentication_error(world: World, tmp_path: Path) -> None:
    (tmp_path / "key.pem").write_text("no key")
    config = re.sub("key_file *=.*", f"key_file={tmp_path}/key.pem", world.lab.sdk_config_file.read_text())
    (tmp_path / "config").write_text(config)

    with pytest.raises(ModuleError, match=r"Cannot authenticate .* not a private key"):
        world.session(config_file_location=str(tmp_path / "config"))


@pytest.fixture
def on_vr1(world: World, monkeypatch: pytest.MonkeyPatch) -> World:
    """The environment of the instance vr1, with a policy that lets it read VNICs and move VIPs."""
    monkeypatch.setenv("OCI_METADATA_BASE_URL", world.lab.metadata_url("vr1"))
    monkeypatch.setattr("oci.regions.endpoint_for", lambda *_args, **_kwargs: world.lab.url)
    rule = instances_rule([world.topology.instance("vr1").id])
    identity = world.cloud.identity
    group = identity.dynamic_groups(TENANCY_ID, None).create("nodes", {"description": "Nodes", "matching_rule": rule})
    texts = statements(group.id, COMPARTMENT_ID, {"move"})
    identity.policies(COMPARTMENT_ID).create("move", {"description": "Move", "statements": texts})
    return world


def test_an_instance_authenticates_by_its_certificate(on_vr1: World) -> None:
    cloud = on_vr1.session(auth_type="instance_principal", config_file_location="/nonexistent")

    assert cloud.tenancy_id == TENANCY_ID
    assert reaches_the_cloud(cloud, on_vr1)


def test_the_error_for_an_instance_principal_names_the_missing_permission(on_vr1: World) -> None:
    cloud = on_vr1.session(auth_type="instance_principal")

    vnic = on_vr1.cloud.network.vnic(on_vr1.vnic("vr1", "ens5"))

    with pytest.raises(OciError, match=r"UpdateVnic failed: 404 .* VNIC_UPDATE"):
        cloud.network.update_vnic(vnic, {"skip_source_dest_check": True})


# A profile from `oci session authenticate` has no user, so it is also recognised with the default `auth_type`.
@pytest.mark.parametrize("auth_type", ["security_token", "api_key"])
def test_a_security_token_file_and_its_session_key_authenticate_to_oci(
    on_vr1: World, tmp_path: Path, auth_type: str
) -> None:
    federated = oci.auth.signers.InstancePrincipalsSecurityTokenSigner().federation_client
    (tmp_path / "token").write_text(federated.get_security_token(), encoding="utf-8")
    (tmp_path / "key.pem").write_bytes(federated.session_key_supplier.get_key_pair()["private"].private_bytes(*PEM))
    config = f"region=lab-emu-1\ntenancy={TENANCY_ID}\nkey_file={tmp_path}/key.pem"
    (tmp_path / "config").write_text(f"[DEFAULT]\n{config}\nsecurity_token_file={tmp_path}/token\n", encoding="utf-8")

    cloud = on_vr1.session(auth_type=auth_type, config_file_location=str(tmp_path / "config"))

    assert cloud.tenancy_id == TENANCY_ID
    assert reaches_the_cloud(cloud, on_vr1)


def test_cloud_shell_signs_as_its_instance_and_sends_the_users_delegation_token(on_vr1, tmp_path):
    (tmp_path / "token").write_text("of-the-user\n")
    profile = f"[DEFAULT]\ntenancy={TENANCY_ID}\nregion=lab-emu-1\ndelegation_token_file={tmp_path}/token\n"
    (tmp_path / "config").write_text(profile)

    cloud = on_vr1.session(auth_type="instance_obo_user", config_file_location=str(tmp_path / "config"))

    assert reaches_the_cloud(cloud, on_vr1)
    assert vars(cloud)["_signer"].delegation_token == "of-the-user"


@pytest.mark.parametrize(
    ("params", "text"),
    [
        ({"config_file_location": "/nonexistent/config"}, "Could not find config file at /nonexistent/config"),
        ({"config_profile_name": "OTHER"}, "Profile 'OTHER' not found"),
        ({"auth_type": "security_token"}, "the profile has no security_token_file"),
        ({"ca_bundle": "/nonexistent/ca.pem"}, "ca_bundle = '/nonexistent/ca.pem': expected a file"),
    ],
)
def test_the_error_for_an_unusable_configuration_names_the_missing_file_profile_or_key(
    world: World, params: dict[str, Any], text: str
) -> None:
    with pytest.raises(ModuleError, match=text):
        world.session(**params)


def test_the_ca_bundle_option_overrides_the_environment(
    topology: Topology, keys: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", "/nonexistent/ca.pem")
    with running(topology, keys, tls=True) as lab:
        world = World(lab, topology)

        assert reaches_the_cloud(world.session(ca_bundle=str(lab.pki.ca_file)), world)


def test_an_untrusted_certificate_fails_without_retries_and_suggests_ca_bundle(
    topology: Topology, keys: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"):
        monkeypatch.delenv(name, raising=False)
    with running(topology, keys, tls=True) as lab:
        world = World(lab, topology)

        with pytest.raises(OciError, match="set `ca_bundle`") as caught:
            reaches_the_cloud(world.session(), world)

    assert caught.value.kind == "refused"


def test_the_identity_api_can_have_a_different_endpoint_from_the_other_oci_apis(world: World) -> None:
    cloud = world.session(endpoint="http://127.0.0.1:9", identity_endpoint=world.lab.url)

    assert cloud.identity.dynamic_groups(TENANCY_ID, None).find("nodes") is None


def test_options_come_from_the_environment_when_they_are_not_given(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("OCI_CLI_CONFIG_FILE", str(world.lab.sdk_config_file))
    monkeypatch.setenv("OCI_CLI_ENDPOINT", world.lab.url)
    give(monkeypatch, {})
    module = AnsibleModule(session.argument_spec())

    assert reaches_the_cloud(session.connect(module), world)


def test_a_missing_sdk_fails_the_module_with_the_librarys_name(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(session, "_IMPORT_ERROR", "ImportError: oci")
    give(monkeypatch, {})
    module = AnsibleModule(session.argument_spec())

    with pytest.raises(SystemExit):
        session.connect(module)

    assert "Failed to import the required Python library (oci)" in capsys.readouterr().out
