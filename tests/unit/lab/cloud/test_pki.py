# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.x509.oid import NameOID

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from lab.cloud.pki import Pki, ensure
from lab.topology import Topology, load


@pytest.fixture
def own_base(keys: Path, pki: Pki, tmp_path: Path) -> Path:
    """A copy of the keys' directory that a test may modify."""
    assert pki.ca_file.is_relative_to(keys)
    return Path(shutil.copytree(keys, tmp_path / "own"))


def contents(base: Path) -> dict[str, bytes]:
    return {str(p.relative_to(base)): p.read_bytes() for p in base.rglob("*") if p.is_file() and p.name != "config"}


def test_regenerating_the_pki_keeps_existing_files_and_adds_certificates_for_new_instances(own_base, topology):
    before = contents(own_base)
    ensure(own_base, topology)
    assert contents(own_base) == before
    pki = ensure(own_base, load("pair"))
    after = contents(own_base)
    assert set(pki.instances) == {"n1", "n2", "client"}
    assert before.items() <= after.items()


@pytest.mark.parametrize("lost", ["ca.key", "server.pem", "server.key", "instance-root.pem", "instances/vr1.key"])
def test_a_missing_key_or_certificate_is_regenerated_with_the_certificates_that_depend_on_it(
    own_base: Path, topology: Topology, lost: str
) -> None:
    (own_base / "pki" / lost).unlink()
    pki = ensure(own_base, topology)
    server = x509.load_pem_x509_certificate(pki.server_certificate_file.read_bytes())
    server.verify_directly_issued_by(x509.load_pem_x509_certificate(pki.ca_file.read_bytes()))
    intermediate = x509.load_pem_x509_certificate(pki.intermediate_pem)
    intermediate.verify_directly_issued_by(pki.instance_root)
    for identity in pki.instances.values():
        identity.certificate.verify_directly_issued_by(intermediate)


def test_private_keys_are_readable_only_by_their_owner(own_base: Path) -> None:
    keys = [*own_base.rglob("*.key"), own_base / "oci" / "api_key.pem", own_base / "oci" / "config"]
    assert len(keys) > 8
    assert {k.stat().st_mode & 0o777 for k in keys} == {0o600}
    assert (own_base / "pki" / "ca.pem").stat().st_mode & 0o777 == 0o644
    assert (own_base / "oci").stat().st_mode & 0o777 == 0o700


def test_the_subject_of_an_instance_certificate_has_the_same_fields_as_in_oci(pki: Pki, topology: Topology) -> None:
    subject = pki.instances["vr1"].certificate.subject
    instance = topology.instance("vr1").id
    assert [a.value for a in subject.get_attributes_for_oid(NameOID.COMMON_NAME)] == [instance]
    assert {str(a.value) for a in subject.get_attributes_for_oid(NameOID.ORGANIZATIONAL_UNIT_NAME)} == {
        "opc-certtype:instance",
        f"opc-compartment:{COMPARTMENT_ID}",
        f"opc-instance:{instance}",
        f"opc-tenant:{TENANCY_ID}",
    }
