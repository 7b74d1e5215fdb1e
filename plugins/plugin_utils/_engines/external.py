# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `EngineRecord` for leader election by another program, such as Patroni. The user opens that program's ports."""

from .record import EngineRecord

ENGINE = EngineRecord(units=("cloudvip-elector.service",), preflights=("pacemaker",), has_elector=True)
