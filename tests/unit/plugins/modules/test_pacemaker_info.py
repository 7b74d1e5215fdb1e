# SPDX-License-Identifier: GPL-3.0-or-later
"""The module pacemaker_info with stand-ins for systemctl and corosync-cmapctl on the PATH."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker.totem import OPTIONS
from ansible_collections.cloudvip.ha.plugins.modules import pacemaker_info

from tests.unit.plugins.modules.conftest import Run

pytestmark = pytest.mark.ansible

CONF = "totem {\n  cluster_name: web\n  key: c2VjcmV0\n}\nnodelist {\n}\n"
CIB = """<cib><configuration><resources>
  <primitive id="cloudvip-main" class="ocf" provider="cloudvip" type="vips">
    <instance_attributes id="c"><nvpair id="d" name="group" value="main"/></instance_attributes>
  </primitive>
  <group id="site"><primitive id="database" class="systemd" type="postgresql">
    <instance_attributes id="a"><nvpair id="b" name="password" value="secret"/></instance_attributes>
  </primitive></group>
</resources><constraints>
  <rsc_colocation id="together" rsc="site" with-rsc="cloudvip-main" score="INFINITY"/>
  <rsc_order id="one-by-one"><resource_set id="s"><resource_ref id="cloudvip-main"/></resource_set></rsc_order>
</constraints></configuration></cib>"""


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The directory of a fake node, whose file `state` holds the state of the cluster's units."""
    shown = f"for unit in state state state consumer consumer; do cat {tmp_path}/$unit; echo; done"
    scripts = {"corosync-cmapctl": "echo 'nodelist.node.0.name (str) = n1'", "corosync-quorumtool": "echo No; exit 2"}
    scripts["crm_mon"] = f"cat {tmp_path}/status.xml"
    for name, script in {"systemctl": shown, **scripts}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "state").write_text("ActiveState=inactive\nUnitFileState=\n")
    (tmp_path / "consumer").write_text("ActiveState=inactive\nUnitFileState=static\n")
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(AnsibleModule, "get_bin_path", lambda _module, name, **_: str(tmp_path / name))
    return tmp_path


def test_a_bare_machine_is_in_no_cluster(node: Path, run: Run) -> None:
    result = run(pacemaker_info.main, corosync=str(node / "none"), cib=str(node / "none/cib.xml"))

    assert (result["key"], result["conf"], result["running"], result["resources"]) == ("", "", "", [])
    assert result["services"]["corosync"] == {"state": "inactive", "enabled": False, "installed": False}
    assert result["services"]["cloudvip-vrrp"] == {"state": "inactive", "enabled": False, "installed": True}


def test_a_cluster_member_reports_its_configuration_and_resources_without_secrets(node: Path, run: Run) -> None:
    (node / "state").write_text("ActiveState=active\nUnitFileState=enabled\n")
    (node / "authkey").write_bytes(b"secret")
    (node / "corosync.conf").write_text(CONF)
    (node / "cib.xml").write_text(CIB)

    result = run(pacemaker_info.main, corosync=str(node), cib=str(node / "cib.xml"))

    assert "secret" not in str(result)
    assert result["conf"] == CONF.replace("  key: c2VjcmV0\n", "")
    assert result["running"] == "nodelist.node.0.name (str) = n1\n"
    assert result["quorum"] == "No\n"
    assert result["resources"] == [
        {"id": "cloudvip-main", "agent": "ocf:cloudvip:vips", "group": "main", "revision": ""},
        {"id": "database", "agent": "systemd:postgresql"},
    ]
    assert result["references"] == [
        {"id": "site", "resources": ["database"]},
        {"id": "together", "resources": ["site", "cloudvip-main"]},
        {"id": "one-by-one", "resources": ["cloudvip-main"]},
    ]


@pytest.mark.parametrize(("pair_id", "was_stopped"), [("cloudvip-stopped", True), ("of-an-operator", False)])
def test_maintenance_mode_set_by_cloudvip_is_distinguished_from_that_set_by_an_operator(
    node: Path, run: Run, pair_id: str, was_stopped: bool
) -> None:
    mode = f'<cluster_property_set><nvpair id="{pair_id}" name="maintenance-mode" value="true"/></cluster_property_set>'
    (node / "cib.xml").write_text(CIB.replace("<resources>", f"<crm_config>{mode}</crm_config><resources>"))

    assert run(pacemaker_info.main, corosync=str(node), cib=str(node / "cib.xml"))["was_stopped"] is was_stopped


@pytest.mark.parametrize("content", [b"secret", b""])
def test_a_new_corosync_key_is_reported_by_size_and_hash_without_its_content(
    node: Path, run: Run, content: bytes
) -> None:
    (node / "authkey").write_bytes(b"secret")
    assert run(pacemaker_info.main, corosync=str(node), cib=str(node / "none"))["new_key"] == {}
    (node / "authkey.new").write_bytes(content)

    result = run(pacemaker_info.main, corosync=str(node), cib=str(node / "none"))

    assert "secret" not in str(result)
    assert (result["new_key"]["size"], result["new_key"]["hash"] == result["key"]) == (len(content), bool(content))


def test_a_resource_gets_its_agent_and_its_vip_group_from_its_template(node: Path, run: Run) -> None:
    (node / "cib.xml").write_text(
        """<cib><configuration><crm_config/><nodes/><resources>
          <template id="t" class="ocf" provider="cloudvip" type="vips">
            <instance_attributes id="a"><nvpair id="g" name="group" value="main"/></instance_attributes></template>
          <primitive id="vips" template="t"/></resources><constraints/></configuration><status/></cib>"""
    )

    result = run(pacemaker_info.main, corosync=str(node), cib=str(node / "cib.xml"))

    assert result["resources"] == [{"id": "vips", "agent": "ocf:cloudvip:vips", "group": "main", "revision": ""}]


def test_a_running_pacemaker_names_the_unfenced_nodes_unless_it_does_not_answer(node: Path, run: Run) -> None:
    (node / "state").write_text("ActiveState=active\nUnitFileState=enabled\n")
    assert run(pacemaker_info.main, corosync=str(node), cib=str(node / "none"))["unfenced"] == {}
    lost, disk = '<node name="n3" unclean="true"/>', '<resource id="data" resource_agent="ocf:heartbeat:Filesystem"/>'
    (node / "status.xml").write_text(f"<result><nodes>{lost}</nodes><resources>{disk}</resources></result>")

    assert run(pacemaker_info.main, corosync=str(node), cib=str(node / "none"))["unfenced"] == {"n3": ["data"]}


def test_a_truncated_cib_file_is_treated_as_having_no_resources(node: Path, run: Run) -> None:
    (node / "cib.xml").write_text("<cib><confi")

    assert run(pacemaker_info.main, corosync=str(node), cib=str(node / "cib.xml"))["resources"] == []


def test_systemctl_output_without_an_active_state_is_an_error(node: Path, run: Run) -> None:
    (node / "state").write_text("UnitFileState=enabled\n")

    assert "expected ActiveState and UnitFileState" in run(pacemaker_info.main, corosync=str(node))["msg"]


def test_a_totem_option_is_unknown_if_corosyncs_program_lacks_its_key(node: Path, run: Run) -> None:
    def unknown() -> list[str]:
        return run(pacemaker_info.main, corosync=str(node / "none"), cib=str(node / "none"))["unknown_options"]

    assert unknown() == []
    (node / "corosync").write_text("#!/bin/sh\n# A wrapper shows nothing.\n")
    assert unknown() == []

    (node / "corosync").write_text("".join(f"totem.{name}\0" for name in ("token", *OPTIONS) if name != "ip_dscp"))

    assert unknown() == ["ip_dscp"]
