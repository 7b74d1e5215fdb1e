# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Send and evaluate the pings with which a failover drill measures outages. Runs on Linux and macOS.

`series` evaluates the pings to one address. `sockets` sends them through an ICMP socket, and `program` runs the ping
command for users who may not open such a socket.
"""
