# SPDX-License-Identifier: GPL-3.0-or-later
"""The module keepalived_info with a stand-in for systemctl."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.modules import keepalived_info

from tests.unit.plugins.modules.conftest import Run

CONF = """! vrrp_instance old {
vrrp_instance dns
{
    authentication { auth_pass hush }
    notify_master "/bin/echo }"
    virtual_ipaddress { 10.0.0.53/24 dev eth0 }  # the resolver
    virtual_ipaddress_excluded {
        10.0.0.54
    }
}
include *.conf
"""


def test_instances_and_virtual_servers_are_found_in_included_files_too(tmp_path: Path) -> None:
    (tmp_path / "keepalived.conf").write_text(CONF)
    (tmp_path / "web.conf").write_text("virtual_server 10.0.0.80 443 {\n real_server 10.0.0.7 443 {\n }\n}\n")

    assert keepalived_info.served(str(tmp_path / "keepalived.conf")) == [
        "vrrp_instance dns: 10.0.0.53/24, 10.0.0.54",
        "virtual_server 10.0.0.80 443",
    ]


@pytest.mark.parametrize(
    ("state", "files", "work"),
    [
        pytest.param("active disabled", ["conf"], "runs", id="started by hand"),
        pytest.param("active enabled", [], "runs", id="with a file elsewhere"),
        pytest.param("inactive enabled", ["conf"], "starts at boot", id="stopped for now"),
        pytest.param("inactive enabled", [], "", id="as Debian installs it"),
        pytest.param("inactive disabled", ["conf"], "", id="as Enterprise Linux installs it"),
        pytest.param("failed disabled", ["conf"], "", id="killed for a takeover of its addresses"),
        pytest.param("active enabled", ["consumer"], "", id="ours has lost its file"),
        pytest.param("active enabled", ["consumer", "conf"], "runs", id="ours has got a person's file"),
    ],
)
def test_a_foreign_keepalived_is_reported_if_it_runs_or_would_start_at_boot(
    tmp_path: Path, run: Run, monkeypatch: pytest.MonkeyPatch, state: str, files: list[str], work: str
) -> None:
    systemctl = tmp_path / "systemctl"
    systemctl.write_text(f"#!/bin/sh\nprintf 'ActiveState=%s\\nUnitFileState=%s\\n' {state}\n")
    systemctl.chmod(0o755)
    monkeypatch.setattr(AnsibleModule, "get_bin_path", lambda *_, **__: str(systemctl))
    monkeypatch.setattr(keepalived_info, "PID_FILE", str(tmp_path / "pid"))
    for name in files:
        (tmp_path / name).write_text(CONF)

    assert run(keepalived_info.main, conf=str(tmp_path / "conf"), consumer=str(tmp_path / "consumer"))["work"] == work


def test_systemctl_output_without_an_active_state_is_an_error() -> None:
    with pytest.raises(ValueError, match="expected ActiveState and UnitFileState"):
        keepalived_info.activity("UnitFileState=enabled\n", True)


def test_an_include_pattern_with_a_null_byte_is_ignored(tmp_path: Path) -> None:
    (tmp_path / "keepalived.conf").write_text("include a\0/*\nvrrp_instance dns {\n}\n")

    assert keepalived_info.served(str(tmp_path / "keepalived.conf")) == ["vrrp_instance dns"]
