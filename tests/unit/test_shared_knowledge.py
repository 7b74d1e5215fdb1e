# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller and the agent cannot import each other. These tests tie the facts that both have a copy of."""

# ruff: noqa: SLF001

import re
from fnmatch import fnmatch
from xml.etree import ElementTree as ET

from ansible_collections.cloudvip.ha.plugins.module_utils._network import host
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import systemd
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.existing_pacemaker import commands
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived import transition
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import plan, resources, services
from cloudvip.base.model import Claim
from cloudvip.base.state import State
from cloudvip.core import service_watch
from cloudvip.core.mover import Mover
from cloudvip.engines.keepalived import config
from cloudvip.engines.pacemaker.metadata import VIPS

from tests.unit.interpreter import ROOT
from tests.unit.plugins.plugin_utils._model.test_routing import model


def test_the_timeouts_in_the_cib_assume_the_agents_start_period_and_longest_start():
    assert (services._START_PERIOD, systemd.MAX_TIMEOUT) == (service_watch.START_PERIOD, service_watch._LONGEST_START)


def test_corosync_waits_longer_than_a_freeze_that_the_agent_ignores():
    assert Mover().stall_limit * 1000 == plan.TOLERATED_FREEZE


def test_our_cib_and_the_commands_for_a_foreign_cluster_have_the_operations_of_the_agents_metadata():
    def operation(name, values):
        return name, values.get("interval", "0s"), values["timeout"], values.get("OCF_CHECK_LEVEL", values.get("depth"))

    described = [
        operation(each.get("name"), {"depth": "0", **each.attrib}) for each in ET.fromstring(VIPS).iter("action")
    ]
    everything = resources.pacemaker_resources(model({}), {"main": "r1"})["resources"]
    (own,) = (each for each in everything if each["id"] == "cloudvip-main")
    in_cib = [(each["name"], {**each, **each["attributes"], **each["params"]}) for each in own["operations"]]

    for operations in (in_cib, commands.vip_resource({}, "main").usual_operations):
        found = {operation(name, {"depth": "0", **values}) for name, values in operations}
        assert set(described[:4]) <= found <= set(described)


def test_both_sides_find_the_same_instances_in_keepalived_conf():
    assert (transition._INSTANCE.pattern, transition._INSTANCE.flags) == (
        config._ROUTER_ID.pattern,
        config._ROUTER_ID.flags,
    )


def test_every_file_that_looks_for_a_claim_has_the_name_that_the_agent_writes(tmp_path):
    State(str(tmp_path)).write_claim(Claim("main", "r1", True, (), {}, {}))
    (written,) = (path.name for path in tmp_path.glob("*.json"))
    sources = [*ROOT.glob("plugins/**/*.py"), *ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("templates/*/*.j2")]

    names = [name for path in sources for name in re.findall(r"\bclaim\w*-[*${].*?\.json", path.read_text())]

    assert len(names) >= 5
    assert {re.sub(r"\*|\$\w+|\{.*\}", "main", name) for name in names} == {written}
    assert fnmatch(f"/run/cloudvip/{written}", host._CLAIM_FILES)
