# SPDX-License-Identifier: GPL-3.0-or-later
"""A run's summary names the objects that it changes by their names, not only by their IDs."""

import re

import pytest

from tests.integration.contract.tenancy import MACHINES, Site
from tests.integration.contract.test_ownership import each_cloud

pytestmark = pytest.mark.slow

# An OCID, an ID of EC2 or a UUID, outside of the parentheses that follow a name.
BARE_ID = re.compile(r"(?<= )(ocid1\.\S+|(eni|eipalloc|scr|sg|i)-[0-9a-f]{8,}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-)")


@each_cloud
def test_the_summary_of_cloud_changes_names_objects_by_more_than_their_ids(cloud):
    site = Site.full(cloud)
    site.vip("shop")["ports"] = [{"port": 443, "from": "0.0.0.0/0"}]
    changes = site.run().changes
    cloud.stop(site.nodes["n2"])
    site.nodes["n2"] = MACHINES[2]
    replacement = site.run().changes
    changes += [*replacement, *site.teardown().changes]

    assert any("n2's interface" in line for line in replacement)
    assert [line for line in changes if BARE_ID.search(line) or " mark " in line] == []
