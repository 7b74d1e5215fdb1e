# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCI section of the node's configuration."""

import re
from typing import NamedTuple, Optional

from cloudvip.base.config import Config, Reader

_OCID = re.compile(r"ocid1\.[a-z0-9]+\.\S+\Z")


class OciSettings(NamedTuple):
    """The URLs of OCI's services, and the identity of this instance."""

    tenancy_id: str
    instance_id: str
    endpoint: str
    federation_endpoint: str
    ca_bundle: Optional[str]
    metadata_url: str


def _is_ocid(value: str) -> bool:
    return bool(_OCID.match(value))


def read_settings(config: Config) -> OciSettings:
    """Validate the OCI settings and the VIPs' OCIDs, and return the settings. Raises ConfigError."""
    for vip in (vip for group in config.groups.values() for vip in group.vips):
        reader = Reader(dict(vip.cloud), f"VIP {vip.name}")
        reader.text("vnic_id", _is_ocid, "the OCID of a VNIC")
        reader.text("private_ip_id", _is_ocid, "the OCID of a private IP")
        reader.text("subnet_id", _is_ocid, "the OCID of a subnet")
    return OciSettings(
        config.settings.text("tenancy_id", _is_ocid, "the OCID of the tenancy"),
        config.settings.text("instance_id", _is_ocid, "the OCID of this instance"),
        config.settings.url("endpoint", "https"),
        config.settings.url("federation_endpoint", "https"),
        config.settings.optional_text("ca_bundle"),
        config.settings.url("metadata_url", "http"),
    )
