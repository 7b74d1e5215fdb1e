# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the roles' READMEs run as far as they can without machines. The story `manual` runs the rest."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.role_inputs import declared_inputs
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.settings import VARIABLES

from lab.cloud.testing import running
from lab.topology import Topology, ocid
from tests.integration.examples import role_examples
from tests.integration.playing import play
from tests.integration.stand_ins import END, VIPS, stand_ins
from tests.unit.interpreter import OCI_SDK, ROOT

pytestmark = pytest.mark.ansible
ROLES = sorted(path.name for path in (ROOT / "roles").iterdir())


def inventory(role: str) -> dict:
    vips = [*VIPS, {"name": "inner", "address": "10.1.0.50/24"}] if role == "router" else VIPS
    return {"cloudvip": {"children": {"web": {"hosts": {"a": {}, "b": {}}, "vars": {"cloudvip_vips": vips}}}}}


@pytest.mark.parametrize("role", ROLES)
def test_a_roles_example_runs_until_it_needs_a_real_node(tmp_path: Path, role: str) -> None:
    plays = yaml.safe_load(role_examples(role)[0])
    known = {*declared_inputs([role]), *(f"cloudvip_{name}" for name in VARIABLES)}

    played = play(tmp_path, plays, inventory(role), **stand_ins(tmp_path))

    assert {name for each in plays for name in each.get("vars", ())} <= known
    assert END in played.output, played.output


def test_only_these_readmes_have_a_second_example() -> None:
    assert {role: len(found) for role in ROLES if len(found := role_examples(role)) > 1} == {"oci": 2, "openstack": 2}


def test_the_example_of_oracles_modules_asks_the_cloud(tmp_path: Path, topology: Topology, keys: Path) -> None:
    subnet = ocid("subnet", topology.subnets[0].name)
    plays = yaml.safe_load(role_examples("oci")[1].replace("ocid1.subnet.oc1.iad.aaaa", subnet))
    with running(topology, keys, tls=True) as lab:
        (tmp_path / "config").write_text(lab.sdk_config_file.read_text().replace("[DEFAULT]", "[OPERATIONS]"))
        access = {"config_file_location": f"{tmp_path}/config", "endpoint": lab.url, "ca_bundle": str(lab.pki.ca_file)}
        plays[0]["module_defaults"]["group/cloudvip.ha.oci"] |= access

        played = play(tmp_path, plays, "localhost,", "--connection=local", sdk=OCI_SDK)

    assert played.good, played.output


def test_the_example_of_openstacks_modules_looks_for_its_entry_in_clouds_yaml(tmp_path: Path) -> None:
    plays = yaml.safe_load(role_examples("openstack")[1])
    (tmp_path / "clouds.yaml").write_text("clouds: {}")
    plays[0]["module_defaults"]["group/cloudvip.ha.openstack"]["config_file"] = f"{tmp_path}/clouds.yaml"

    played = play(tmp_path, plays, "localhost,", "--connection=local")

    assert "production was not found" in played.output, played.output


@pytest.mark.parametrize("role", sorted(set(ROLES) - {"oci_cli"}))
def test_a_role_without_its_model_names_the_page_to_read(tmp_path: Path, role: str) -> None:
    plays = [{"hosts": "cloudvip", "gather_facts": False, "roles": [f"cloudvip.ha.{role}"]}]

    played = play(tmp_path, plays, inventory(role), **stand_ins(tmp_path))

    assert "see docs/own-playbook.md" in played.output, played.output
    assert not list(tmp_path.glob("*.asked"))
