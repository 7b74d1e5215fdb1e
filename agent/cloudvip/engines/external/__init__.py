# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine `external`, which follows another program's leader election, such as Patroni's."""
