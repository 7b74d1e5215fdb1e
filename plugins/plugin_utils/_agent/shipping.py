# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Pack the parts of the agent that a module runs on a node before the agent is installed."""

from __future__ import annotations

import base64
import functools
import io
import zipfile
from collections.abc import Iterable

from .._base.paths import AGENT

_BASE_OF_COPIES = ("__init__", "clock", "crash", "netlink", "nftables", "process")


def archive(modules: Iterable[str]) -> str:
    """Return a zip file in base64. modules: paths below the agent's directory, without `.py`; they may have a `*`."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as target:
        for path in (path for name in modules for path in sorted(AGENT.glob(f"{name}.py"))):
            target.writestr(path.relative_to(AGENT).as_posix(), path.read_bytes())
    return base64.b64encode(packed.getvalue()).decode("ascii")


@functools.cache
def firewall_trial() -> str:
    """Return the option `code` of the firewall's modules."""
    base = (f"cloudvip/base/{name}" for name in (*_BASE_OF_COPIES, "netcopy/*"))
    return archive(["cloudvip/__init__", *base, "cloudvip_firewall_trial/*"])
