# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The clouds by name. Only the code in this directory compares these names."""

from __future__ import annotations

from collections.abc import Mapping

from .._base.settings import TABLE
from .._base.types import Model
from . import aws, oci, openstack
from .record import Cloud

CLOUDS: Mapping[str, Cloud] = {
    "oci": oci.CLOUD,
    "openstack": openstack.CLOUD,
    "aws": aws.CLOUD,
    # The devices of a plain network send packets for an address to the node that has announced it last.
    "none": Cloud("a plain network"),
}


def cloud_name(written: object) -> str:
    """Return the name of the cloud that a person means by a value of ``cloudvip_cloud``."""
    return str(written or TABLE["cloud"].default).strip().lower()


def cloud_named(written: object) -> Cloud:
    """Return the record of a cloud. A misspelt one, which the model refuses, has that of a plain network."""
    return CLOUDS.get(cloud_name(written), CLOUDS["none"])


def cloud_of(model: Model) -> Cloud:
    """Return the record of a cluster's cloud."""
    return cloud_named(model.get("cloud"))
