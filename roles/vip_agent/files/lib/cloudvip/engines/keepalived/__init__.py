# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived: the service that follows its VRRP instances, and what it says of this node."""
