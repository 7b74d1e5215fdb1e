# SPDX-License-Identifier: GPL-3.0-or-later
"""Have runs killed, by the callback of `callbacks/interrupt.py`."""

import signal
from pathlib import Path
from unittest import mock

from tests.lab.conftest import ENVIRONMENT

KILLED = -signal.SIGKILL


def killing(steps, spared=0):
    """Kill each run after a step that changes something and that the file `steps` lacks, but spare so many first."""
    steps.touch()
    return mock.patch.dict(
        ENVIRONMENT,
        ANSIBLE_CALLBACK_PLUGINS=str(Path(__file__).with_name("callbacks")),
        INTERRUPTED_AFTER=str(steps),
        SPARED_STEPS=str(spared),
    )
