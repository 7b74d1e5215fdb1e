# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's files and directories. The names of its namespaces, containers and cgroups start with PREFIX."""

from __future__ import annotations

import os
from pathlib import Path

LAB = os.environ.get("LAB", "")
"""The name of this lab, if the machine runs several. It is empty for the default lab."""


def prefix(lab: str) -> str:
    """Return the prefix of a lab's namespaces, containers, cgroups and nftables table."""
    return f"cvl{lab}"


def run_directory(lab: str) -> Path:
    """Return the directory for a lab's runtime files: its control socket, PID file and log."""
    return Path(f"/run/cloudvip-lab{lab and '-'}{lab}")


PREFIX = prefix(LAB)
STATE = Path("/var/lib/cloudvip-lab")
RUN = run_directory(LAB)
NETNS = Path("/run/netns")

CONTROL_SOCKET = RUN / "control.sock"
PID_FILE = RUN / "server.pid"
LOG_FILE = RUN / "server.log"

SSH_KEY = STATE / "ssh" / "id_ed25519"
SSH_HOST_KEY = STATE / "ssh" / "host_ed25519"
KNOWN_HOSTS = STATE / "ssh" / "known_hosts"

VCN_NETNS = f"{PREFIX}-vcn"


def client_netns(client: str) -> str:
    return f"{PREFIX}-{client}"


def container(node: str) -> str:
    return f"{PREFIX}-{node}"
