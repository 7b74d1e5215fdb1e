# SPDX-License-Identifier: GPL-3.0-or-later
"""The routers of inventory/lab-customers."""

import contextlib
import itertools
import json

from lab.connections import held
from tests.lab.conftest import ROOT, Asker, wait_until
from tests.lab.testbed import Cluster

ADDRESSES = {
    "vendor": "172.20.136.20",
    "customer1": "172.16.1.10",
    "customer2": "172.16.2.10",
    "customer3": "172.16.3.10",
}
# The forward chain that Docker installs.
DROP = "nft 'add table ip docker; add chain ip docker forward { type filter hook forward priority 0; policy drop; }'"
UNDROP = "nft delete table ip docker"
OURS = (
    "nft list tables | grep cloudvip; ip route | grep -E 'metric (7000|4261419864)'; ip xfrm policy; "
    "pgrep -a conntrackd; pgrep -af 'cloudvi[p] router'"
)


class Routers(Cluster):
    def __init__(self, lab, directory, count, engine, checkout=ROOT):
        super().__init__(lab, directory, "inventory/lab-customers", engine, checkout)
        del self.nodes[count:]
        hosts = self.inventory / "hosts.yml"
        hosts.write_text("".join(line for line in hosts.read_text().splitlines(True) if count > 2 or "vr3" not in line))
        # With the profile `fast`, a busy machine makes failovers of its own.
        self.settings["cloudvip_profile"] = "balanced"
        self.networks = self.settings["cloudvip_vips"][1]["networks"]

    def restore(self):
        """Restore the saved cluster with these nodes and settings, unless it is running. The first call builds it.

        The lab always has three machines. Changed settings are another cluster, so call this before changing them.
        """
        self.save()
        name = f"routers-{len(self.nodes)}-{self.engine}"
        version = "" if self.checkout == ROOT else str(self.checkout)
        key = json.dumps([self.settings, version], sort_keys=True)
        self.lab.built(name, "customers", lambda: self.run("site.yml"), key=key)

    def held(self, count):
        return held(self.lab.control.status().flows[0], count)

    def wait_until_known(self, count, nodes=None):
        """Wait until these nodes would take over, with so many of the holder's connections."""

        def is_ready(node):
            said = self.status(node)
            shared = said.get("connections", {})
            return said.get("would_take_over") and shared["holder"] == self.holder and (shared["known"] or 0) >= count

        for node in nodes or self.nodes:
            wait_until(f"{node} to know {count} connections", lambda n=node: is_ready(n), 90)

    def wait_until_well(self):
        super().wait_until_well()
        self.wait_until_known(0)

    def reached(self):
        """Return the pairs of clients of which the first gets an answer from the second."""
        found = set()
        for source, target in itertools.permutations(ADDRESSES, 2):
            with contextlib.closing(Asker(source)) as asker:
                if any(asker.ask(ADDRESSES[target], 0.2) for _ in range(2)):
                    found.add((source, target))
        return found


def leftovers(lab, nodes):
    """What the nodes have of ours."""
    files = "find /etc /run /usr/sbin /var/lib -iname '*cloudvip*' -not -iname '*-lab*' -not -path '/run/systemd/*'"
    return "".join(lab.sh(node, f"{OURS}; {files}", check=False) for node in nodes)


def with_the_vendor(*customers):
    return {pair for customer in customers for pair in itertools.permutations(("vendor", customer))}


EVERYTHING = with_the_vendor("customer1", "customer2", "customer3")


def three_routers(lab, directory, engine, checkout=ROOT, kind=Routers):
    """Return the three routers whose saved cluster the test files share. With Pacemaker, the cloud fences."""
    routers = kind(lab, directory, 3, engine, checkout)
    if engine == "pacemaker":
        routers.settings["cloudvip_fencing"] = "oci"
    return routers
