# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The `EngineRecord` for leader election by another program, such as Patroni. The user opens that program's ports."""

from .record import EngineRecord

ENGINE = EngineRecord(units=("cloudvip-elector.service",), preflights=("pacemaker",), has_elector=True)
