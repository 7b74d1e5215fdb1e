# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault of a holder with Pacemaker: the VIPs move to one other node, and nothing is stuck afterwards."""

import pytest

from tests.lab.oci.story import DEMO
from tests.lab.support.drills import fails_over
from tests.lab.support.recipe import on


@on(DEMO)
@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize("interface", ["ens3", "ens5", "ens6"])
def test_pacemaker_fails_over_when_any_link_goes_down(lab, interface):
    fails_over(lab, "linkdown", "--interface", interface)


@on(DEMO)
@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize("fault", ["kill", "stop", "freeze", "hang", "partition", "move"])
def test_pacemaker_fails_over_after_each_fault_of_the_holder(lab, fault):
    fails_over(lab, fault)
