# SPDX-License-Identifier: GPL-3.0-or-later
"""The cases that both engines run: some with names, and the drawn ones in batches."""

import math

import pytest

from tests.unit.agent.supervision.cases import BLOCKS, DIES, LATER, Case, Fault, Unit

_DB = Unit("db", ready_after=2)
_APP = Unit("app", restart="always", restart_sec=1, gives_up_after=0.3)
_NAMED = {
    "waits-for-its-database": Case((_DB, _APP), {}),
    "signals-readiness-after-its-database": Case((_DB, _APP._replace(type="notify")), {}),
    "passes-its-check-while-it-waits": Case(
        (_DB._replace(ready_after=40), _APP._replace(has_check=True, listens_early=True, gives_up_after=15)), {}
    ),
    "dies-seconds-after-each-start": Case((_DB,), {"n1": Fault("db", DIES, 8)}, was_tested=True),
    "dependency-hangs": Case((_DB,), {"n1": Fault("db", BLOCKS, math.inf)}),
    "dependency-of-a-oneshot-hangs": Case((Unit("vpn", "oneshot"),), {"n1": Fault("vpn", BLOCKS, math.inf)}),
    "crash-loop": Case((_APP._replace(gives_up_after=0, restart_sec=5),), {"n1": Fault("app", DIES, 1, LATER)}),
    "worker": Case((_DB, _APP), {"n1": Fault("app", DIES, 120)}),
}
_BATCH, _ALL = 25, 5000

named = pytest.mark.parametrize("case", _NAMED.values(), ids=_NAMED)


def drawn(in_ci):
    """Parametrize a test with batches of seeds. Only the soak runs those beyond the first `in_ci` cases."""
    batches = [
        pytest.param(range(first, first + _BATCH), id=f"seed-{first}", marks=[pytest.mark.soak] * (first >= in_ci))
        for first in range(0, _ALL, _BATCH)
    ]
    return pytest.mark.parametrize("seeds", batches)
