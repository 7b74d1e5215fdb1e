# SPDX-License-Identifier: GPL-3.0-or-later
"""The router features: routes to customer networks, SNAT, isolation, and connection tracking that survives failover."""
