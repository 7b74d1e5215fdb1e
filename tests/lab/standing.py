# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the saved clusters that many files share. A test undoes its changes, or calls `spoil()`."""

import contextlib
import sys

import pytest

from tests.lab.conftest import ENGINES
from tests.lab.routers import three_routers
from tests.lab.scene import FORGET_FAILURES
from tests.lab.testbed import Cluster

JOURNAL = "journalctl --no-pager --lines 40 --identifier cloudvip --identifier Keepalived_vrrp"


@pytest.fixture(scope="module", params=ENGINES)
def engine(request):
    return request.param


@pytest.fixture
def three(lab, engine, tmp_path_factory, request):
    """Three routers that are well. With Pacemaker, the cloud fences."""
    routers = three_routers(lab, tmp_path_factory.mktemp("three"), engine, request.config.getoption("--checkout"))
    routers.restore()
    yield from lend(routers, request)


@pytest.fixture
def two(lab, engine, tmp_path_factory, request):
    """The pair of inventory/lab-pair, well."""
    lab.cluster("pair", "inventory/lab-pair", engine)
    yield from lend(Cluster(lab, tmp_path_factory.mktemp("two"), "inventory/lab-pair", engine), request)


@contextlib.contextmanager
def spoiled_on_failure(lab, nodes, request):
    """If the test fails during the block, print the nodes' journals, and have the next test restore the cluster."""
    failures = request.session.testsfailed
    yield
    if request.session.testsfailed > failures:
        lab.standing = ""
        sys.stdout.writelines(f"{node}:\n{lab.sh(node, JOURNAL, check=False)}" for node in nodes)


def lend(cluster, request):
    """Yield the cluster when it is well. If the test fails, print the nodes' journals and spoil the cluster."""
    cluster.save()
    for node in cluster.nodes:
        cluster.lab.sh(node, FORGET_FAILURES, check=False)
    cluster.wait_until_well()
    with spoiled_on_failure(cluster.lab, cluster.nodes, request):
        yield cluster
