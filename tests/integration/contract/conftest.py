# SPDX-License-Identifier: GPL-3.0-or-later
"""The file NAME.py beside this one has the Tenancy of a cloud, and the generator `tenancy` that gives an empty one."""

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
    """Run the sweep of responses: all cases, or a few that a fixed seed draws."""

    def run(subject, stage):
        result = sweep(subject, stage, request.param)
        assert not result.failures, str(result)

    return run
