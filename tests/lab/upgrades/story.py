# SPDX-License-Identifier: GPL-3.0-or-later
"""Each released version builds a cluster, and one run of the current version upgrades it without a lost packet."""

import contextlib
import json
import re

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from tests import json_keys
from tests.lab.support.lab import ROOT
from tests.lab.support.recipe import Recipe
from tests.lab.support.traffic import without_loss


def release(commit, engine, inventory="lab-pair", up="--topology pair", **settings):
    # With the profile `fast`, a busy machine causes failovers.
    settings = {"cloudvip_engine": engine, "cloudvip_profile": "balanced", **settings}
    return Recipe(f"{commit}-{engine}", inventory, f"{up} --preinstalled", settings, release=commit)


def build_with_the_release(cluster):
    """Build the cluster with the old release, in a cloud simplified so that it works. Later runs use this checkout."""
    if cluster.settings.get("cloudvip_cloud") != "none":
        cluster.fault("listed_rules")
        cluster.fault("all_fields")
        cluster.fault("no_bystanders")
    cluster.converge()
    cluster.heal()
    cluster.checkout = ROOT


def oci_objects(cluster):
    """Return the OCIDs of all objects in the cloud."""
    network, identity = cluster.lab.network(), cluster.lab.identity()
    listed = (
        cluster.control.raw_status(),
        network.list_public_ips("REGION", COMPARTMENT_ID).data,
        network.list_network_security_groups(compartment_id=COMPARTMENT_ID).data,
        identity.list_dynamic_groups(TENANCY_ID).data,
        identity.list_policies(COMPARTMENT_ID).data,
    )
    return set(re.findall(r"ocid1\.[\w.-]+", str(listed)))


def upgrade(cluster):
    """Run site.yml twice. Assert that no VIP moves or loses a packet, and that no object of OCI is replaced."""
    in_oci = cluster.control.status().cloud == "oci"
    before = oci_objects(cluster) if in_oci else set()
    cluster.begin()
    assert len(cluster.vip_ids) == len(cluster.vips)

    with without_loss(cluster):
        cluster.run("site.yml")

    assert (cluster.moves(), cluster.ids()) == ([], cluster.vip_ids)
    assert not in_oci or before <= oci_objects(cluster)
    again = cluster.run("site.yml")
    assert set(again.changed.values()) == {0}, again.output
    assert "Converge |" not in again.output, "a role still finds drift"


@contextlib.contextmanager
def json_keeps_its_keys(cluster):
    def keys():
        output = {
            (node, word): cluster.sh(node, f"cloudvip {word} --json")
            for node in cluster.nodes
            for word in ("status", "history")
        }
        return {(*asked, key) for asked, answer in output.items() for key in json_keys.paths(json.loads(answer))}

    before = keys()
    yield
    assert before - keys() == set()
