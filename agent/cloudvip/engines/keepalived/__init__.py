# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine `keepalived`: the service that follows the VRRP instances, and status, moves and maintenance."""
