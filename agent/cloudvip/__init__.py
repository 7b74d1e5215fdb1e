# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent that runs on each node. It assigns VIPs to the node in the cloud, and adds them to interfaces.

It needs only Python 3.6 or newer, `openssl` and iproute2. Each of its packages imports only those below it:

cli      the command `cloudvip`
policy   the health service, and the decision to move a group away from a live holder
report   status, doctor, metrics, history, notifications
engines  the adapters for the program that elects a group's holder: Pacemaker, keepalived, or an external election
core     the mover, audits, health checks, fencing
clouds   one driver for each cloud
base     the model, files, interfaces, processes, HTTP

Every import delays a takeover, so modules that a takeover does not need are imported inside the functions using them.
"""

VERSION = "0.10.0"
