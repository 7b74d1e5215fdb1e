# SPDX-License-Identifier: GPL-3.0-or-later
"""Support for `async def` tests of the lab."""

import asyncio
import inspect

import pytest


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem):
    """Run an `async def` test in a new event loop, and fail it after its module's `DEADLINE`, by default 60 s."""
    test = pyfuncitem.obj
    if not inspect.iscoroutinefunction(test):
        return None

    async def with_deadline():
        async with asyncio.timeout(getattr(pyfuncitem.module, "DEADLINE", 60)):
            await test(**{name: pyfuncitem.funcargs[name] for name in inspect.signature(test).parameters})

    asyncio.run(with_deadline())
    return True
