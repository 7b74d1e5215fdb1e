# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the tests that use an emulated cloud."""

from __future__ import annotations

import time
import typing
from collections.abc import Generator, Iterator
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import serialization

from lab.topology import Topology, load
from tests.unit.interpreter import UNPROVED

if typing.TYPE_CHECKING:
    from lab.openstack.plane import Plane
    from tests.unit.aws import Account
    from tests.unit.hypervisor import Hypervisor


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call() -> Generator[None]:
    """Fail a test that patches `time` globally: the threads of emulated clouds could then sleep for hours."""
    real = (time.monotonic, time.sleep)
    yield
    assert (time.monotonic, time.sleep) == real, "replace the name `time` in the module under test instead"


@pytest.fixture(autouse=True)
def _no_named_lab(monkeypatch: pytest.MonkeyPatch) -> None:
    """With LAB in the environment, the command `lab` would replace this process by one in that lab's network."""
    monkeypatch.delenv("LAB", raising=False)


@pytest.fixture(scope="session")
def topology() -> Topology:
    return load("vrouters")


@pytest.fixture(scope="session")
def keys(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """The shared directory of the emulated clouds' keys, which take a second to generate."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(serialization, "load_pem_private_key", UNPROVED)
        yield tmp_path_factory.mktemp("lab")


@pytest.fixture(scope="session")
def aws_account(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Account]:
    """The emulated AWS account, started once. Tests use the fixture `account`, which resets it."""
    from tests.unit.aws import Account, serving

    with serving(Account(tmp_path_factory.mktemp("aws"))) as account:
        yield account


@pytest.fixture
def account(aws_account: Account, monkeypatch: pytest.MonkeyPatch) -> Account:
    """The lab's EC2, with only the objects of its topology."""
    from tests.unit.aws import emptied

    return emptied(aws_account, monkeypatch)


@pytest.fixture(scope="session")
def control_plane(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Plane]:
    """Real Keystone and Neutron, shared by all tests. Each test must begin with `restore`."""
    # Imported here because it loads the OpenStack SDK, which is slow and which most tests do not need.
    from lab.openstack.plane import running

    with running(tmp_path_factory.mktemp("openstack")) as plane:
        plane.save()
        yield plane


@pytest.fixture(scope="session")
def nova(control_plane: Plane) -> Iterator[Hypervisor]:
    """The emulated Nova, started once. Tests use the fixture `hypervisor`, which resets it."""
    from tests.unit.hypervisor import running

    with running(control_plane) as hypervisor:
        yield hypervisor


@pytest.fixture
def hypervisor(nova: Hypervisor) -> Hypervisor:
    """The emulated Nova, with two running servers."""
    nova.reset()
    return nova
