# SPDX-License-Identifier: GPL-3.0-or-later
"""What a router does besides holding VIPs: routes to customers, SNAT, isolation, and connections that survive."""
