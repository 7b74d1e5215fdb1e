# SPDX-License-Identifier: GPL-3.0-or-later
"""The examination of Oracle Cloud finds the route tables that replace a subnet's."""

import pytest

from lab.topology import ocid
from tests.integration.contract.oci import TABLE
from tests.integration.contract.tenancy import Site
from tests.unit.plugins.world import amend


@pytest.mark.parametrize("cloud", ["oci"], indirect=True)
def test_the_route_tables_of_vnics_and_private_ips_are_found_unless_they_are_the_subnets(cloud):
    site = Site(cloud, "web", {"n1": "m1", "n2": "m2"}, [{"name": "shop", "address": cloud.address(50)}])
    site.run()
    (first,), (second,), other = cloud.vnics("m1"), cloud.vnics("m2"), ocid("routetable", "pod")
    (vip,) = (key for key, each in cloud.cloud.private_ips.items() if str(each.address) == "10.10.1.50")
    for key, table in ((first.id, TABLE), (second.id, other), (vip, other)):
        amend(cloud.cloud, key, route_table_id=table)

    found = site.step("examine", site.model())["security"]["route_tables"]

    assert found == {second.id: other, "10.10.1.50": other}
