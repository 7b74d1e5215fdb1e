# SPDX-License-Identifier: GPL-3.0-or-later
"""The running lab's Oracle Cloud as its administrator reaches it, through the unmodified SDK."""

from __future__ import annotations

from typing import Any

import oci

from lab import paths
from lab.topology import API_ADDRESS


def client(factory: Any) -> Any:
    """A client of one of the SDK's classes."""
    config = oci.config.from_file(str(paths.STATE / "oci" / "config"), "admin")
    made = factory(config, service_endpoint=f"https://{API_ADDRESS}")
    made.base_client.session.trust_env = False  # REQUESTS_CA_BUNDLE would win over what is set here
    made.base_client.session.verify = str(paths.STATE / "pki" / "ca.pem")
    return made
