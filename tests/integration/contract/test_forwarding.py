# SPDX-License-Identifier: GPL-3.0-or-later
"""The cloud lets only routers send from the addresses of others."""

import pytest

from tests.integration.contract.tenancy import MACHINES, Site

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("cloud", ["oci", "aws"], indirect=True)
def test_former_routers_get_their_source_checks_back(cloud):
    def unchecked():
        return {key for key, each in cloud.snapshot().items() if each.kind == "source check"}

    before, vip = unchecked(), {"name": "app", "address": cloud.address(50), "snat": True}
    site = Site(cloud, "web", {"n1": MACHINES[0], "n2": MACHINES[1]}, [vip])
    site.run()
    assert len(unchecked() - before) == 2

    vip["snat"], site.variables["forwarding"] = False, "none"
    site.run()

    assert unchecked() == before
