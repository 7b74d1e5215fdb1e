# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of `cloudvip doctor` for a broken resolver, which the cached addresses of a cloud's API would hide."""

from typing import Iterable, Iterator

from cloudvip.base.findings import Finding, warning
from cloudvip.base.transport import Endpoint


def examine_resolver(endpoints: Iterable[Endpoint]) -> Iterator[Finding]:
    """Yield one warning if the last Endpoint.cache_addresses() has failed for any of the endpoints."""
    broken = next((endpoint for endpoint in endpoints if endpoint.dns_error), None)
    if broken:
        text = f"cannot resolve {broken.host}; its cached addresses last only until the next boot: {broken.dns_error}"
        yield warning("DNS", text, f"look at /etc/resolv.conf and the name servers; try: getent hosts {broken.host}")
