# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes in OpenStack that switch each other off over Nova's API."""

import pytest

from tests.lab.inventories import extra
from tests.lab.test_fencing import SERVICES, SLOW, split
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("fencing in OpenStack")]
CLUSTER = ("inventory/lab-openstack", "--diff", *extra(cloudvip_profile="balanced"))
FENCING = extra(cloudvip_fencing="openstack", cloudvip_fencing_cloud="power", cloudvip_services=SERVICES)
CREDENTIAL = "/etc/cloudvip/fencing.json"


def test_a_split_costs_only_the_standby_and_only_root_on_the_nodes_sees_the_secret(lab):
    lab.down()
    lab.run("up", "--preinstalled", "--cloud", "openstack")

    first, again = (lab.converge(*CLUSTER, *FENCING) for _ in range(2))

    assert again.changed == {"n1": 0, "n2": 0}, again.output
    # The secret itself is only the word `power`.
    assert '"secret": ' not in first.output + again.output + lab.sh("n1", "cibadmin --query; journalctl --boot")
    assert lab.sh("n1", f"stat --format='%a %U' {CREDENTIAL}") == "600 root\n"

    split(lab, SLOW)

    lab.converge(*CLUSTER, *extra(cloudvip_fencing="none"))
    assert lab.sh("n1", f"ls {CREDENTIAL}", check=False) == ""
