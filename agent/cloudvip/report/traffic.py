# SPDX-License-Identifier: GPL-3.0-or-later
"""Report how much this router has forwarded, and has dropped, for each routed network."""

from typing import Any, Dict, List

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.core.router import customers
from cloudvip.core.router.settings import routing_of


def networks(config: Config) -> List[Dict[str, Any]]:
    """Return the `networks` section of the status. Unknown counters are left out. Raises ConfigError."""
    routing = routing_of(config)
    try:
        counters = customers.read_counters() if routing.networks else {}
    except ProcessError:
        # Doctor reports a table that is missing or cannot be read.
        counters = {}
    return [
        {
            "name": network.name,
            "destination": network.destination,
            **({"mapped_to": network.known_as} if network.is_mapped else {}),
            **customers.traffic(network, counters),
        }
        for network in routing.networks
    ]
