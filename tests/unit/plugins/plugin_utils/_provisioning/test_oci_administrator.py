# SPDX-License-Identifier: GPL-3.0-or-later
"""With cloudvip_oci_iam: false, a run shows the statements only when the nodes may lack them."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.identity import plan_administrator
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.oci.inputs import OciInputs

INSTALLED = {"groups": {"web": ["192.0.2.5"]}, "notify": False}
FENCING = {"fencing": "oci"}


@pytest.mark.parametrize(
    ("site", "settings", "more_vips", "is_needed"),
    [
        (INSTALLED, {}, {}, False),
        (INSTALLED, {}, {"192.0.2.6": "own"}, False),
        (INSTALLED, {"notify": ["webhook"]}, {}, False),
        (INSTALLED | FENCING, FENCING, {}, False),
        (INSTALLED | FENCING, {}, {}, False),
        ({}, {}, {}, True),
        (INSTALLED, {}, {"2001:db8::6": "own"}, True),
        (INSTALLED, {}, {"198.51.100.6": "another compartment"}, True),
        (INSTALLED, {"notify": ["topic"]}, {}, True),
        (INSTALLED, FENCING, {}, True),
        (INSTALLED | FENCING, FENCING | {"fencing_tag": "a.b=c"}, {}, True),
    ],
)
def test_iam_statements_are_shown_to_the_administrator_only_for_a_new_node_or_a_new_permission(
    site, settings, more_vips, is_needed
):
    vips = {"192.0.2.5": "own", **more_vips}
    given = OciInputs(
        "n1",
        {"n1": {"site": INSTALLED | FENCING}, "n2": {"site": site}},
        compartment_id="own",
        model={"groups": [{"vips": [{"address": address} for address in vips]}], "absent": [], **settings},
        private_ips={address: {"compartment_id": where} for address, where in vips.items()},
    )

    assert plan_administrator(given) == {"is_needed": is_needed}
