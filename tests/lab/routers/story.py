# SPDX-License-Identifier: GPL-3.0-or-later
"""Three routers isolate customers and share their connections. They start with keepalived, and get Pacemaker."""

import itertools

from tests.lab.support.recipe import Recipe
from tests.lab.support.traffic import ask

ADDRESSES = {
    "vendor": "172.20.136.20",
    "customer1": "172.16.1.10",
    "customer2": "172.16.2.10",
    "customer3": "172.16.3.10",
}
TRANSIT, POD2 = "172.20.136.140", "10.0.0.36"
# The probes that need pod2: of its VIP, and from its customer to the vendor.
OF_POD2 = (POD2, "172.20.136.20")
# The forward chain that Docker installs.
DROP = "nft 'add table ip docker; add chain ip docker forward { type filter hook forward priority 0; policy drop; }'"
UNDROP = "nft delete table ip docker"
OURS = (
    "nft list tables | grep cloudvip; ip route | grep -E 'metric (7000|4261419864|427819708[01])'; ip xfrm policy; "
    "pgrep -a conntrackd; pgrep -af 'cloudvi[p] router'"
)
# The routers' health check fails while this file exists.
UNWELL = "/run/unwell"
_CHECK = {"name": "well", "type": "script", "command": f"/usr/bin/test ! -e {UNWELL}"}
# With the profile `fast`, a busy machine causes failovers.
KEEPALIVED = Recipe(
    "routers-keepalived",
    "lab-customers",
    "--topology customers --preinstalled",
    {"cloudvip_engine": "keepalived", "cloudvip_profile": "balanced", "cloudvip_checks": [_CHECK]},
)
UNFENCED = KEEPALIVED.then("routers-unfenced", cloudvip_engine="pacemaker")
PACEMAKER = UNFENCED.then("routers-pacemaker", cloudvip_fencing="oci")
BOTH = KEEPALIVED, PACEMAKER


def reachable():
    """Return the pairs of clients of which the first gets an answer from the second."""
    pairs = itertools.permutations(ADDRESSES, 2)
    return {(source, target) for source, target in pairs if any(ask(source, ADDRESSES[target], 0.2) for _ in range(2))}


def leftovers(cluster):
    """Return cloudvip's files, rules, routes and processes on the nodes."""
    files = "find /etc /run /usr/sbin /var/lib -iname '*cloudvip*' -not -iname '*-lab*' -not -path '/run/systemd/*'"
    return "".join(cluster.everywhere(f"{OURS}; {files}", check=False))


def with_the_vendor(*customers):
    return {pair for customer in customers for pair in itertools.permutations(("vendor", customer))}


ALLOWED_PATHS = with_the_vendor("customer1", "customer2", "customer3")
