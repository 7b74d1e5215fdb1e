# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes keep their permissions until they have switched to a configuration that needs fewer."""

import pytest

from tests.unit.contract.tenancy import Site


@pytest.mark.parametrize("cloud", ["oci"], indirect=True)
def test_a_policy_is_narrowed_at_the_end_of_the_run(cloud):
    def statements():
        return {text for policy in cloud.cloud.iam.policies.values() for text in policy.statements}

    site = Site.full(cloud)
    site.variables["notify"] = [{"topic": "ocid1.onstopic.oc1.phx.aaaa"}]
    site.run()
    before = statements()
    del site.variables["notify"]

    site.step("main", site.model(), site.step("plan", site.model()))
    assert statements() == before

    site.run()
    assert statements() < before
    assert site.run().changes == []
