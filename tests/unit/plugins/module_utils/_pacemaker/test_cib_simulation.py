# SPDX-License-Identifier: GPL-3.0-or-later
"""Detecting harmful CIB changes by comparing crm_simulate's output for the old and the new configuration."""

import xml.etree.ElementTree as ET

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker.cib_simulation import as_if_running, regressions

# The output format of Pacemaker 2.1 and 3.0, and that of Pacemaker 2.0.
FORMS = (
    "Current cluster status:\n    * main\t(ocf:cloudvip:vips):\t Started n1\n\nRevised Cluster Status:\n"
    "  * Full List of Resources:\n    * main\t(ocf:cloudvip:vips):\t {}\n",
    "Current cluster status:\n main\t(ocf::cloudvip:vips):\t Started n1\n\nRevised cluster status:\n"
    "Online: [ n2 ]\n\n main\t(ocf::cloudvip:vips):\t {}\n",
)
WELL = ("Started n1", "Started n2")


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize(
    ("old", "new", "failover", "found"),
    [
        (WELL, WELL, True, []),
        (WELL, ("Started n2", "Started n2"), True, []),
        (WELL, ("Stopped (disabled)", "Stopped"), False, ["main would stop"]),
        (WELL, ("Started n1 (unmanaged)", "Stopped (unmanaged)"), True, ["no node would take over main if n1 failed"]),
        (WELL, ("Started n1", "Started n1 (UNCLEAN)"), True, ["no node would take over main if n1 failed"]),
        (WELL, ("Started n1 (maintenance)", "Stopped"), False, []),
        # A standby that is already down, or a group that is already stopped, is no regression: the change may be the
        # repair.
        (("Started n1", "Stopped"), ("Started n1", "Stopped"), True, []),
        (("Stopped", "Stopped"), ("Stopped", "Stopped"), True, []),
    ],
)
def test_a_cib_change_is_harmful_only_if_it_newly_stops_a_resource_or_prevents_its_failover(
    form, old, new, failover, found
):
    def simulation(states):
        return lambda failed: form.format(states[failed is not None])

    assert regressions(simulation(old), simulation(new), ["main"], failover) == found


def test_the_cib_for_crm_simulate_pins_services_to_the_node_that_already_holds_their_vips():
    constraints = "".join(
        f'<rsc_colocation rsc="{name}.web" with-rsc="{name}" score="INFINITY"/><rsc_order first="{name}"/>'
        for name in ("adopted", "other")
    )
    cib = ET.fromstring(f"<cib><configuration><constraints>{constraints}</constraints></configuration></cib>")

    found = as_if_running(cib, {"adopted": "n2"}).findall("configuration/constraints/*")

    assert [each.tag for each in found] == ["rsc_location", "rsc_colocation", "rsc_order"]
    assert found[0].attrib == {"rsc": "adopted.web", "node": "n2", "score": "INFINITY"}
