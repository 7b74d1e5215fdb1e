# SPDX-License-Identifier: GPL-3.0-or-later
"""A change of the CIB is compared with the configuration in force, by what crm_simulate prints for both."""

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cib_simulation import regressions

# Pacemaker 2.1 and 3.0; Pacemaker 2.0.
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
        # The other node is down, or nobody serves: the change is not to blame, and may be the repair.
        (("Started n1", "Stopped"), ("Started n1", "Stopped"), True, []),
        (("Stopped", "Stopped"), ("Stopped", "Stopped"), True, []),
    ],
)
def test_only_what_the_change_makes_worse_is_a_loss(form, old, new, failover, found):
    def simulation(states):
        return lambda failed: form.format(states[failed is not None])

    assert regressions(simulation(old), simulation(new), ["main"], failover) == found
