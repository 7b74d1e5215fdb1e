# SPDX-License-Identifier: GPL-3.0-or-later
"""The program on the nodes: it has the cloud deliver a group's addresses here, and puts them on the interfaces.

It needs only Python 3.6 or newer, `openssl` and iproute2. Each of its packages imports only those below it:

cli      the command `cloudvip`
report   status, doctor, metrics, history, notifications
engines  what elects the holder of a group: Pacemaker, keepalived, or an external election
core     the mover, audits, health checks, fencing
clouds   one driver for each cloud
base     the model, files, interfaces, processes, HTTP

A takeover waits for every import. So what it does not need is imported inside the function that does.
"""

VERSION = "0.3.0"
