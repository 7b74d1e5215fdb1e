# SPDX-License-Identifier: GPL-3.0-or-later
"""Shell scripts that give a node a defect which must not prevent a failover, and that repair it."""

from typing import NamedTuple


class Scripts(NamedTuple):
    damage: str
    repair: str


STOPPED_HEALTH_SERVICE = Scripts("systemctl stop cloudvip-health", "systemctl start cloudvip-health")
# The unit's watchdog ends the freeze after a minute.
FROZEN_HEALTH_SERVICE = Scripts(
    "systemctl kill --signal STOP cloudvip-health", "systemctl kill --signal CONT cloudvip-health"
)
# A program that keeps writing. After a single write, each daemon that ends would free some pages for the others.
_FILLER = """
import contextlib, time
with open("/run/filler", "wb", buffering=0) as filler:
    while True:
        with contextlib.suppress(OSError):
            filler.write(bytes(2**20))
        time.sleep(0.005)
"""
# A node's /run may grow to half of this machine's memory, so it is shrunk first.
FULL_RUN = Scripts(
    f"""
    set -e
    mount -o remount,size=$(($(df --output=used /run | tail -n 1) + 1024))k /run
    systemd-run --unit=filler --collect python3 -IS -c '{_FILLER}'
    timeout 20 sh -c 'until [ $(stat --file-system --format=%a /run) = 0 ]; do sleep 0.1; done'
    """,
    "systemctl stop filler; rm -f /run/filler; mount -o remount,size=50% /run",
)
