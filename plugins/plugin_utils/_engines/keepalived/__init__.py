# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `EngineRecord` of keepalived."""

from ....module_utils._peers import VRRP
from ..record import Control, EngineRecord, Range
from .owner import check_stoppable

ENGINE = EngineRecord(
    units=("keepalived.service",),
    traffic=(VRRP,),
    preflights=("keepalived", "pacemaker"),
    check_stoppable=check_stoppable,
    stop_steps=("On every node: systemctl stop cloudvip-vrrp", "Then, on every node: systemctl stop keepalived"),
    timers={
        "keepalived_advert_int": Range(0.01, 40.95, "seconds"),
        # At least 2: with 1, every late advert would cause a split brain.
        "keepalived_down_timer_adverts": Range(2, 100, "adverts"),
        "keepalived_startup_delay": Range(0, 900, "seconds"),
        "keepalived_preempt_delay": Range(0, 1000, "seconds"),
    },
    control=Control(
        daemons=("cloudvip-vrrp.service",),
        # A drill spares cloudvip-vrrp.service, which reads keepalived's state changes: systemd would restart it, and it
        # would claim the group back.
        drill_units=("keepalived",),
    ),
    check_user="keepalived_script",
    has_virtual_routers=True,
    packages=("keepalived",),
    config_files=("/etc/keepalived/keepalived.conf",),
)
