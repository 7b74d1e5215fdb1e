# SPDX-License-Identifier: GPL-3.0-or-later
"""Authenticates requests for the lab's emulated compute API, using Keystone's real middleware.

The compute API forwards each request's method, path and token here. The response is an error, or has the token's
project and roles in its headers.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from keystonemiddleware.auth_token import AuthProtocol


def _admitted(environment: dict[str, Any], start: Callable[..., object]) -> Iterable[bytes]:
    start("200 OK", [("X-Project-Id", environment["HTTP_X_PROJECT_ID"]), ("X-Roles", environment["HTTP_X_ROLES"])])
    return [b""]


# The middleware uses Neutron's service credentials to validate tokens with Keystone.
_NEUTRON = Path(os.environ["OS_GATE_CONFIG_DIR"], "neutron.conf")
application = AuthProtocol(
    _admitted, {"oslo_config_project": "neutron", "oslo_config_file": str(_NEUTRON), "service_type": "compute"}
)
