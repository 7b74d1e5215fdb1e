# SPDX-License-Identifier: GPL-3.0-or-later
"""The conditions under which Enterprise Linux's SELinux policy stops nothing. The lab has no SELinux."""

import re
from pathlib import Path

from tests.unit.layers import ImportGraph

ROOT = Path(__file__).parents[3]
LIB = ROOT / "agent"


def test_conntrackd_starts_through_env_because_its_selinux_domain_may_not_use_our_ports():
    assert "\nExecStart=/usr/bin/env " in (ROOT / "templates/router/cloudvip-conntrackd@.service.j2").read_text()


def test_pacemaker_resource_agents_run_neither_nft_nor_conntrackd_because_selinux_would_confine_them():
    imports = ImportGraph(LIB / "cloudvip").imports
    reached = [f"cloudvip.engines.pacemaker.{agent}" for agent in ("ocf", "unit", "fence")]
    for module in reached:
        reached += imports[module] - set(reached)
    files = [file for module in reached for file in LIB.glob(module.replace(".", "/") + ".py")]

    assert [file for file in files if re.search(r'["/](nft|conntrackd)"', file.read_text())] == []


def test_keepalived_s_selinux_domain_is_made_permissive_before_keepalived_starts():
    tasks = (ROOT / "roles/keepalived/tasks/main.yml").read_text()

    assert tasks.index("selinux.yml") < tasks.index("converge.yml")
