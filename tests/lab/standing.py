# SPDX-License-Identifier: GPL-3.0-or-later
"""Three routers that many test files share. Each test leaves the cluster well."""

import contextlib
import time

import pytest

from tests.lab.conftest import ENGINES, wait_until
from tests.lab.routers import Routers
from tests.lab.scene import FORGET_FAILURES


class Cluster(Routers):
    @property
    def engine(self):
        return self.settings["cloudvip_engine"]

    @property
    def holder(self):
        return self.lab.holders()["10.0.0.4"]

    @property
    def standbys(self):
        holder = self.holder
        return [node for node in self.nodes if node != holder]

    @property
    def standby(self):
        return self.standbys[0]

    def stand(self, keep):
        """Build the cluster unless it stands already, and wait until it is well. `keep`: reuse a lab that is up."""
        name = f"three routers with {self.engine}"
        if self.lab.standing != name:
            if not keep:
                self.lab.down()
            self.lab.run("up", "--topology", "customers")
            self.run("site.yml")
            self.lab.standing = name
        for node in self.nodes:
            self.lab.sh(node, FORGET_FAILURES, check=False)
        self.wait_until_well()

    def verdict(self):
        return self.play("playbooks/status.yml").output.rpartition("PLAY RECAP")[2]

    def wait_until_well(self):
        self.wait_until_known(0)
        for node in self.nodes:
            wait_until(f"{node} to be well", lambda n=node: not self.status(n).get("defects"), 60)

    @contextlib.contextmanager
    def damaged(self, node, damage, repair):
        self.lab.sh(node, damage)
        try:
            yield node
        finally:
            self.lab.sh(node, repair, check=False)

    def forget_moves(self):
        """Refill the budget of voluntary moves. The nodes would restore it from each other, so all stop first."""
        for command in (
            "systemctl stop cloudvip-health; rm -f /run/cloudvip/moves.json /var/lib/cloudvip/moves.json",
            "! command -v attrd_updater || attrd_updater --name cloudvip-health --private --delete",
            "systemctl start cloudvip-health",
        ):
            for node in self.nodes:
                self.lab.sh(node, command, check=False)

    def stays(self, seconds):
        """Whether the group stays where it is, for longer than a sick holder waits."""
        holder, end = self.holder, time.monotonic() + seconds
        wait_until(
            "a move, or the end of the time", lambda: self.holder != holder or time.monotonic() > end, seconds + 120
        )
        return self.holder == holder


@pytest.fixture(scope="session", params=ENGINES)
def standing(lab, request, tmp_path_factory):
    """The cluster and its inventory, for each engine. With Pacemaker, the cloud fences."""
    cluster = Cluster(
        lab, tmp_path_factory.mktemp("standing"), 3, request.param, request.config.getoption("--checkout")
    )
    if request.param == "pacemaker":
        cluster.settings["cloudvip_fencing"] = "oci"
    return cluster


@pytest.fixture
def three(standing, request):
    """The three routers, built unless they stand already, and well."""
    standing.stand(request.config.getoption("--keep"))
    return standing
