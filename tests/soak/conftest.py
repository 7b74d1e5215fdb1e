# SPDX-License-Identifier: GPL-3.0-or-later
"""The soak tests use the fixtures of tests/lab, and a random seed."""

import secrets
import sys

import pytest

from tests.lab.conftest import cluster, lab, show, traffic

__all__ = ["cluster", "lab", "show", "traffic"]


@pytest.fixture
def seed(request):
    """The seed of a random test. A test that fails prints it."""
    given = request.config.getoption("--seed")
    seed = secrets.randbelow(1_000_000) if given is None else given
    sys.stdout.write(f"seed {seed}\n")
    return seed
