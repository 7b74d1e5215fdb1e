# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The pings of a drill. Runs on Linux and macOS, and on nodes.

`series` evaluates the pings to one address. `sockets` sends them where the user may open an ICMP socket, and `program`
runs the program ping elsewhere.
"""
