# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI SDK clients that call the running lab's Oracle Cloud as its administrator."""

from __future__ import annotations

from typing import Any

import oci

from lab import paths
from lab.topology import API_ADDRESS


def client(factory: Any) -> Any:
    """Create a client of the SDK class `factory`, with the lab's endpoint and CA certificate."""
    config = oci.config.from_file(str(paths.STATE / "oci" / "config"), "admin")
    made = factory(config, service_endpoint=f"https://{API_ADDRESS}")
    made.base_client.session.trust_env = False  # otherwise REQUESTS_CA_BUNDLE overrides `verify`
    made.base_client.session.verify = str(paths.STATE / "pki" / "ca.pem")
    return made
