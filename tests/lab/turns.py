# SPDX-License-Identifier: GPL-3.0-or-later
"""The features whose lab tests are too slow for every run of `make test-all`, and the seeds that run them."""

import pytest

# In a cycle of N turns, a seed runs the turn with the index `seed % N`. Keep the seeds about equally long.
_CYCLES = (
    (
        (
            "killed runs",
            "further upgrades",
            "engine switch",
            "automatic actions",
            "routers' firewalls",
            "tutorial",
            "secrets of hooks and pcs",
            "PODs",
        ),
        ("paused runs", "VRRP flaps", "holder's maintenance", "foreign routes", "unfit targets", "adoption"),
    ),
    (
        ("link drill", "drills of faults"),
        ("Terraform's cluster",),
        ("slow services",),
        ("out-of-date standby", "node's new address", "drill's measurement", "lock over SSH", "new VRRP router id"),
    ),
    (
        ("network managers", "AWS NAT pair's drill and teardown", "file share"),
        ("AWS address pair", "quorum device", "cluster with the same name"),
        ("Patroni", "ordinary hosts"),
        ("fence devices", "shared MAC addresses", "installed collection", "fence agent alone"),
        ("replaced node", "VIP on a second VNIC", "foreign corosync and keepalived"),
        ("several clusters", "fencing in OpenStack", "IPv6"),
        ("limits", "node removal with fencing", "extending the collection"),
        ("OpenStack's credential", "OpenStack's ports and teardown", "recipes", "deleted VIP"),
    ),
)
_MARKS = {
    feature: pytest.mark.rotate(turn=index, of=len(cycle))
    for cycle in _CYCLES
    for index, features in enumerate(cycle)
    for feature in features
}


def turn(feature):
    """Return the marker that runs a thorough test only under the seeds that have this feature's turn."""
    return _MARKS[feature]
