# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Send and evaluate the pings with which a failover drill measures outages. Runs on Linux and macOS.

`series` evaluates the pings to one address. `sockets` sends them through an ICMP socket, and `program` runs the ping
command for users who may not open such a socket.
"""
