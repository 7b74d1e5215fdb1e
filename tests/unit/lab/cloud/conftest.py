# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import oci
import pytest
from oci.retry import NoneRetryStrategy

from lab.cloud.pki import Pki, ensure
from lab.cloud.testing import Running, running
from lab.topology import Topology


@pytest.fixture
def pki(keys: Path, topology: Topology) -> Pki:
    return ensure(keys, topology)


@pytest.fixture(scope="session")
def served(keys: Path, topology: Topology) -> Iterator[Running]:
    with running(topology, keys) as lab:
        yield lab


@pytest.fixture
def lab(served: Running) -> Running:
    """The emulated cloud, reset to its initial state."""
    served.reset()
    return served


@pytest.fixture
def network(lab: Running) -> Any:
    """A client with the administrator's credentials, like the `compute` and `identity` fixtures."""
    return oci.core.VirtualNetworkClient(lab.sdk_config, service_endpoint=lab.url, retry_strategy=NoneRetryStrategy())


@pytest.fixture
def compute(lab: Running) -> Any:
    return oci.core.ComputeClient(lab.sdk_config, service_endpoint=lab.url, retry_strategy=NoneRetryStrategy())


@pytest.fixture
def identity(lab: Running) -> Any:
    return oci.identity.IdentityClient(lab.sdk_config, service_endpoint=lab.url, retry_strategy=NoneRetryStrategy())
