# SPDX-License-Identifier: GPL-3.0-or-later
"""The fixtures of the stories and of the soak. README.md explains them."""

import contextlib
import sys

import pytest

from lab import network, paths
from tests.lab.support import saved
from tests.lab.support.cluster import FORGET_FAILURES, JOURNAL, Cluster
from tests.lab.support.lab import Lab
from tests.lab.support.traffic import Traffic
from tests.lab.support.web import WEB_HOOK, listening


@pytest.fixture(scope="session")
def lab(request):
    # Outside of a named lab's network namespace, packets to its nodes' addresses would leave this machine.
    if paths.LAB and not network.is_in_named_namespace():
        pytest.exit(f"LAB={paths.LAB}: run `lab up`, and then the tests in its network: `lab run -- pytest …`", 2)
    lab = Lab()
    yield lab
    if file := request.config.getoption("--count-runs"):
        with file.open("a") as lines:
            lines.writelines(f"{kind}\n" for kind in lab.runs)
    if not request.config.getoption("--keep"):
        lab.down()


@pytest.fixture
def cluster(lab, recipe, tmp_path_factory, request):
    """The cluster of the test's recipe. It has to be well again after the test, unless the test has called `spoil`."""
    cluster = Cluster(lab, recipe, tmp_path_factory.mktemp("cluster"))
    unbuilt, failures = request.node.get_closest_marker("unbuilt"), request.session.testsfailed
    with contextlib.ExitStack() as on_failure:
        on_failure.callback(_print_journals, cluster)
        on_failure.callback(cluster.spoil)
        if unbuilt:
            saved.prepare(cluster)
        else:
            saved.provide(cluster)
            cluster.everywhere(FORGET_FAILURES)
        cluster.accepts_failures = bool(request.node.get_closest_marker("causes_failures"))
        cluster.begin()

        yield cluster

        if request.session.testsfailed > failures:
            return
        if unbuilt and unbuilt.kwargs["saves"]:
            saved.save(cluster)
        elif lab.current is recipe:
            cluster.heal()
            cluster.wait_until_well()
            if cluster.accepts_failures and any(cluster.status(node)["has_failed_before"] for node in cluster.nodes):
                cluster.spoil()
        on_failure.pop_all()


def _print_journals(cluster):
    sys.stdout.writelines(f"{node}:\n{cluster.sh(node, JOURNAL, check=False)}" for node in cluster.nodes)


@pytest.fixture
def traffic(cluster):
    """A probe of all VIPs and flows, every 10 ms from the start of the test."""
    with Traffic(cluster) as traffic:
        yield traffic


@pytest.fixture
def hook(cluster):
    """The server of WEB_HOOK. A restore replaces the client on which it listens, so it starts after the cluster."""
    assert cluster.settings["cloudvip_notify"] == WEB_HOOK["cloudvip_notify"]
    with listening() as hook:
        yield hook


@pytest.fixture
def show(capsys):
    """A function that prints a measurement, also for a test that passes."""

    def show(line):
        with capsys.disabled():
            sys.stdout.write(f"\n{line}\n")

    return show
