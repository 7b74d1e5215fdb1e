# SPDX-License-Identifier: GPL-3.0-or-later
"""Identifying a node's OpenStack server by the metadata service, the config drive or the firmware."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import instance_metadata, openstack_server
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import run_program
from ansible_collections.cloudvip.ha.plugins.module_utils._network.openstack_server import Server

from tests.unit.plugins.module_utils.conftest import Service

UUID, OTHER = "f8b406c4-7da1-4d20-8c44-a93dc42308e2", "0e6b0ff3-9b2a-4f0e-9a4b-5d8f2a1c7e11"
PROJECT = "b884b287309140b495821eb8f0f9e30d"
DESCRIPTION = json.dumps({"uuid": UUID, "project_id": PROJECT, "name": "db1", "admin_pass": "secret"})
NOBODY = "http://127.0.0.1:1/openstack/latest"


@pytest.fixture
def dmi(tmp_path: Path) -> Path:
    """The DMI data of a virtual machine created by Nova."""
    folder = tmp_path / "dmi"
    folder.mkdir()
    (folder / "product_name").write_text("OpenStack Nova\n")
    (folder / "product_uuid").write_text(f"{OTHER.upper()}\n")
    return folder


def nothing(_argv: Sequence[str]) -> str:
    raise AssertionError("no program has to be run")


def identify(url: str, drive: Path | None = None, dmi: Path | None = None) -> Server:
    metadata = instance_metadata.MetadataClient(url, timeout=2, retries=0, headers={})
    run = run_program if drive else nothing
    return openstack_server.identify(metadata, run, [str(drive)] if drive else [], str(dmi))


def test_the_server_uuid_from_the_metadata_service_takes_precedence_over_the_one_from_dmi(
    service: Service, dmi: Path
) -> None:
    service.bodies["/openstack/latest/meta_data.json"] = DESCRIPTION

    assert identify(f"{service.origin}/openstack/latest", dmi=dmi) == (UUID, PROJECT, ())


@pytest.mark.parametrize("body", [None, "", "<html>", "[]", "{}", '{"uuid": "i-1"}'])
def test_the_server_uuid_is_read_from_dmi_if_the_metadata_service_returns_no_valid_one(
    service: Service, dmi: Path, body: str | None
) -> None:
    if body is not None:
        service.bodies["/openstack/latest/meta_data.json"] = body

    assert identify(f"{service.origin}/openstack/latest", dmi=dmi) == (OTHER, "", ())


@pytest.fixture
def drive(tmp_path: Path) -> Path:
    """An image file of a config drive, which can be mounted like a device."""
    folder = tmp_path / "drive/openstack/latest"
    folder.mkdir(parents=True)
    (folder / "meta_data.json").write_text(DESCRIPTION)
    image = tmp_path / "config-2"
    subprocess.run(["mke2fs", "-q", "-L", "config-2", "-d", tmp_path / "drive", image, "1M"], check=True)
    return image


def test_the_server_uuid_is_read_from_dmi_if_the_config_drive_is_empty(tmp_path: Path, dmi: Path) -> None:
    empty = tmp_path / "config-2"
    empty.write_bytes(bytes(4096))

    assert identify(NOBODY, empty, dmi) == (OTHER, "", ())


def test_the_firmware_uuid_is_ignored_unless_the_machine_was_created_by_nova(dmi: Path) -> None:
    """A bare-metal server or a container has the UUID of its hardware, which OpenStack does not know."""
    (dmi / "product_name").write_text("PowerEdge R650\n")

    server = identify(NOBODY, dmi=dmi)

    assert (server.instance_id, server.project_id) == ("", "")
    service, drive, firmware = server.problems
    assert NOBODY in service
    assert drive == "there is no config drive"
    assert "not that of an OpenStack server" in firmware
