# SPDX-License-Identifier: GPL-3.0-or-later
"""Doctor's search for ordering cycles in the boot, which systemd computes."""

import pytest
from cloudvip.base import process
from cloudvip.report.doctor import boot


@pytest.mark.parametrize("result", [(127, "env: not found"), (-9, ""), (1, "Failed to initialize manager: No space")])
def test_a_failed_systemd_boot_simulation_raises_instead_of_reporting_no_ordering_cycles(monkeypatch, result):
    monkeypatch.setattr(process, "run_unchecked", lambda *_: result)

    with pytest.raises(process.ProcessError):
        boot.cycles([])
