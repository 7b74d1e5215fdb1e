# SPDX-License-Identifier: GPL-3.0-or-later
"""The file NAME.py beside this one has the Tenancy of a cloud, and the generator `tenancy` that gives an empty one."""

import importlib

import pytest


@pytest.fixture
def cloud(request):
    for tenancy in importlib.import_module(f"tests.unit.contract.{request.param}").tenancy(request):
        tenancy.memory = {}
        yield tenancy
