# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures of the contract suite.

For each cloud, NAME.py has its Tenancy and a generator `tenancy` for an empty one.
"""

import importlib

import pytest

from tests.unit.omissions import sweep


@pytest.fixture
def cloud(request):
    for tenancy in importlib.import_module(f"tests.integration.contract.{request.param}").tenancy(request):
        tenancy.memory = {}
        yield tenancy


@pytest.fixture(
    params=[pytest.param(8, marks=pytest.mark.slow), pytest.param(None, marks=[pytest.mark.soak, pytest.mark.long])]
)
def swept(request):
    """A function that removes fields from the cloud's responses: in all cases, or in a few drawn with a fixed seed."""

    def run(subject, stage):
        result = sweep(subject, stage, request.param)
        assert not result.failures, str(result)

    return run
