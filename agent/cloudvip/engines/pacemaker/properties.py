# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the properties of a Pacemaker cluster."""

from cloudvip.base import process


def cluster_property(name: str) -> str:
    """Return a cluster property in lower case, or "unset". Raises ProcessError."""
    query = ["crm_attribute", "--type", "crm_config", "--name", name, "--query", "--quiet", "--default", "unset"]
    return process.run(query).decode("ascii", "replace").strip().lower()
