# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixed names of the lab's tenancy."""

from __future__ import annotations

from lab.topology import REGION, REGION_KEY, ocid

TENANCY_NAME = "lab"
TENANCY_ID = ocid("tenancy", TENANCY_NAME)
COMPARTMENT_NAME = "cloudvip"
COMPARTMENT_ID = ocid("compartment", COMPARTMENT_NAME)
FURTHER_COMPARTMENT_NAME = "network"
FURTHER_COMPARTMENT_ID = ocid("compartment", FURTHER_COMPARTMENT_NAME)
SPARE_COMPARTMENT_ID = ocid("compartment", "spare")
"""A spare compartment to which tests can move instances. The Ansible controller has its usual permissions there."""
COMPARTMENTS = {
    COMPARTMENT_ID: COMPARTMENT_NAME,
    FURTHER_COMPARTMENT_ID: FURTHER_COMPARTMENT_NAME,
    SPARE_COMPARTMENT_ID: "spare",
}
"""The compartments below the root. Every object of a topology starts in the first one."""
USER_ID = ocid("user", "controller")
"""The user of the Ansible controller, who has the permissions in lab.permissions."""
ADMINISTRATOR_ID = ocid("user", "administrator")
USER = "user"
"""The caller name that the event log and injected faults use for any API-key user. Instances use their own names."""
NAMESPACE = "labns"
FURTHER_REGION = "lab-emu-2"
REGIONS = {REGION: REGION_KEY, FURTHER_REGION: "LA2"}
"""The subscribed regions and their keys. FURTHER_REGION only has the identity service."""
DEFAULT_DOMAIN = "Default"
"""The default identity domain, the only one that OCI's classic (non-SCIM) identity API shows."""
FURTHER_DOMAIN = "OracleIdentityCloudService"
DOMAINS = (DEFAULT_DOMAIN, FURTHER_DOMAIN)
AVAILABILITY_DOMAINS = ("AD-1", "AD-2", "AD-3")


def availability_domain(short: str) -> str:
    """The API's name of a topology's availability domain, with the tenancy's prefix: `AD-1` → `CvIp:LAB-EMU-1-AD-1`."""
    return f"CvIp:{REGION.upper()}-{short}"
