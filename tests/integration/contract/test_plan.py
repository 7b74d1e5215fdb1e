# SPDX-License-Identifier: GPL-3.0-or-later
"""Check mode lists the changes in the cloud that a run then makes."""

from tests.integration.contract.tenancy import Site
from tests.integration.contract.test_ownership import each_cloud


@each_cloud
def test_the_plan_of_a_new_cluster_lists_the_changes_of_its_first_run(cloud):
    site = Site.full(cloud)
    cloud.prepare(site)

    planned = site.run(check=True).changes

    assert planned
    assert planned == site.run().changes
