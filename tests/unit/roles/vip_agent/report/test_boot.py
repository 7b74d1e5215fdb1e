# SPDX-License-Identifier: GPL-3.0-or-later
"""systemd computes a boot with all our units and drop-ins, beside cloud-init.

A further unit can only add cycles, so one boot has every engine, network manager and firewall at once.
"""

import pytest
from cloudvip.base import process
from cloudvip.report.doctor import boot


@pytest.mark.parametrize("result", [(127, "env: not found"), (-9, ""), (1, "Failed to initialize manager: No space")])
def test_a_computation_that_fails_is_not_taken_for_a_boot_without_cycles(monkeypatch, result):
    monkeypatch.setattr(process, "run_unchecked", lambda *_: result)

    with pytest.raises(process.ProcessError):
        boot.cycles([])
