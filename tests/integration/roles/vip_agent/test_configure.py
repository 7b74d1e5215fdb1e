# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that the role's `configure.yml` writes, with a directory in the place of the node."""

import json
import stat

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import read_config
from ansible_collections.cloudvip.ha.plugins.module_utils._record.store import Record
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.sealing import sealed_model
from cloudvip.core.checks import load

from tests.integration.roles.fake_nodes import Nodes
from tests.unit.agent.health_checks import process, script, tcp

pytestmark = [pytest.mark.root, pytest.mark.ansible]
MODEL = {"nodes": ["vr1"], "groups": [], "router": False, "engine": "pacemaker"}
VNIC = {
    **dict.fromkeys(("tenancy_id", "instance_id", "region", "realm_domain"), "x"),
    "vnics": [],
    "network_managers": [],
}
CHECKS = [tcp("db", 5432), process("lb", "haproxy")]
# A trial would run the checks on this machine.
NO_TRIAL = ("try",)


def configure(nodes, vnic=VNIC, **model):
    inputs = {"vip_agent_model": MODEL | model, "vip_agent_vnic": vnic}
    credential = {"id": "a", "secret": "hush", "ca": "-----BEGIN\nCERTIFICATE\n"}
    good, changes, output = nodes.play(
        "vip_agent", "plan", "configure", **inputs, vip_agent_fencing_credential=credential
    )
    assert good, output
    assert "hush" not in output
    return changes


def modes(folder):
    return {file.name: oct(stat.S_IMODE(file.stat().st_mode)) for file in (folder, *folder.iterdir())}


def test_checks_json_is_world_readable_and_is_deleted_with_the_last_check(tmp_path):
    nodes, folder = Nodes(tmp_path, ("vr1",), skipped=NO_TRIAL), tmp_path / "vr1/etc/cloudvip"

    # One task writes the files, and one starts the health service.
    assert configure(nodes, checks=CHECKS) == 2
    assert modes(folder) == {"cloudvip": "0o755", "config.json": "0o640", "checks.json": "0o644", "model.json": "0o600"}
    assert [check.name for check in load(str(folder / "checks.json"))] == ["db", "lb"]
    # The node refuses an empty string, into which ansible-core before 2.19 turns a template whose value is null.
    assert json.loads((folder / "config.json").read_text())["oci"]["ca_bundle"] is None
    assert configure(nodes, checks=CHECKS) == 0

    assert configure(nodes) == 1
    assert set(modes(folder)) == {"cloudvip", "config.json", "model.json"}


def test_a_password_in_a_check_that_an_earlier_version_left_world_readable_is_hidden(tmp_path):
    nodes, file = Nodes(tmp_path, ("vr1",), skipped=NO_TRIAL), tmp_path / "vr1/etc/cloudvip/checks.json"
    checks = [script("db", "/usr/bin/mysqladmin -phush ping")]
    file.parent.mkdir()
    file.write_text(json.dumps({"user": "root", "checks": checks}))
    file.with_name("config.json").write_text('{"site": {}}')
    vnic = {**VNIC, "applied_model": read_config(str(file.with_name("config.json"))).applied_model}
    assert "mysqladmin" in vnic["applied_model"]
    inputs = {"vip_agent_model": sealed_model(MODEL | {"checks": checks}), "vip_agent_vnic": vnic}

    good, _, output = nodes.play("vip_agent", "plan", "configure", **inputs, cloudvip_checks=checks)

    assert good, output
    assert "hush" not in str(vnic) + output + file.with_name("model.json").read_text()
    assert (modes(file.parent)["checks.json"], json.loads(file.read_text())["checks"]) == ("0o640", checks)


def test_the_fencing_credential_is_readable_only_by_root_and_deleted_without_fencing(tmp_path):
    nodes, folder = Nodes(tmp_path, ("vr1",)), tmp_path / "vr1/etc/cloudvip"

    configure(nodes, cloud="openstack", fencing="openstack")

    assert {modes(folder)[name] for name in ("fencing.json", "fencing-ca.pem")} == {"0o600"}
    assert json.loads((folder / "fencing.json").read_text())["ca"] == "/etc/cloudvip/fencing-ca.pem"
    assert (folder / "fencing-ca.pem").read_text() == "-----BEGIN\nCERTIFICATE\n"

    configure(nodes, cloud="openstack", fencing="none")

    assert set(modes(folder)) == {"cloudvip", "config.json", "model.json"}


def test_the_metrics_file_is_deleted_when_its_directory_is_changed_or_its_variable_removed(tmp_path, monkeypatch):
    nodes, root = Nodes(tmp_path, ("vr1",)), tmp_path / "vr1"
    old, new = root / "old/cloudvip.prom", root / "new/cloudvip.prom"
    monkeypatch.setenv("CLOUDVIP_ROOT", str(root))
    record = Record(check_mode=False)
    for file in (old, new):
        record.add_file("vip_agent", file)
        file.parent.mkdir()
        file.touch()
    record.save()
    (root / "config.json").write_text('{"site": {"cluster": "web"}}')

    def run(**variables):
        vnic = {**VNIC, "site": read_config(str(root / "config.json")).site}
        inputs = {"vip_agent_model": MODEL, "vip_agent_vnic": vnic, "__vip_agent_units": []}
        good, _, output = nodes.play("vip_agent", "plan", "start", **inputs, **variables)
        assert good, output
        return old.exists(), new.exists()

    assert run(cloudvip_metrics_directory=f"{new.parent}/") == (False, True)
    assert run() == (False, False)


def test_stonith_is_disabled_only_after_the_new_agent_configuration_has_passed_its_pre_install_test(tmp_path):
    nodes = Nodes(tmp_path, ("vr1",), skipped=("install", "start"))
    # This stub succeeds for every query, so the role sees a Pacemaker with fencing enabled.
    nodes.program("cibadmin", "#!/bin/sh\n")
    inputs = {"vip_agent_model": MODEL, "vip_agent_vnic": {**VNIC, "site": {"fencing": "oci"}}}

    _, _, output = nodes.play("vip_agent", "main", **inputs, vip_agent_python="no path")
    assert ("Nothing was switched" in output, nodes.calls()) == (True, []), output

    # A real trial would need a cloud.
    nodes.skipped += ("trial",)
    good, _, output = nodes.play("vip_agent", "main", **inputs)
    assert good, output
    assert "vr1 crm_attribute --type=crm_config --name=stonith-enabled --update=false" in nodes.calls()
