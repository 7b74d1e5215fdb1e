# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `EngineRecord` of Pacemaker."""

from ....module_utils._peers import COROSYNC
from ..record import Control, EngineRecord, Range
from .resources import object_ids

ENGINE = EngineRecord(
    units=("corosync.service", "pacemaker.service"),
    traffic=(COROSYNC,),
    preflights=("pacemaker",),
    # The same as the role's stop.yml. A run recognises this maintenance mode by its id, and ends it.
    stop_steps=(
        "On one node: crm_attribute --name maintenance-mode --delete && "
        "crm_attribute --name maintenance-mode --id cloudvip-paused --update YES",
        "On every node: systemctl stop pacemaker",
        "Then, on every node: systemctl stop corosync",
    ),
    timers={
        "pacemaker_token": Range(200, 300_000, "milliseconds"),
        # `consensus` must exceed corosync's join timeout, which is 50 ms.
        "pacemaker_consensus": Range(51, 360_000, "milliseconds"),
        "pacemaker_dc_deadtime": Range(1, 900, "seconds"),
    },
    control=Control(
        daemons=("pacemaker.service", "corosync-qdevice.service", "corosync.service"),
        drill_units=("corosync", "pacemaker"),
        can_choose_target=True,
        has_cib=True,
    ),
    objects=object_ids,
    unprivileged_commands=tuple(
        ("hacluster", f"/usr/lib/ocf/resource.d/cloudvip/{agent}", "meta-data") for agent in ("vips", "unit")
    ),
    fences=True,
    has_quorum=True,
    has_pcs=True,
    packages=("corosync", "pacemaker", "pcs"),
    # A bug report omits the CIB, because the parameters of the user's resources may contain secrets.
    config_files=("/etc/corosync/corosync.conf",),
    state_commands=(("crm_mon", "--one-shot", "--inactive", "--failcounts", "--show-node-attributes"),),
)
