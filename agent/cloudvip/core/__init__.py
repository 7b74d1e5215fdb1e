# SPDX-License-Identifier: GPL-3.0-or-later
"""The logic that all clouds and engines share: the mover, audits, health checks, routers and fencing."""
