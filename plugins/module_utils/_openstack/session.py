# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Turn a module's options into a client of the cloud. The fragment `cloudvip.ha.openstack` documents the options."""

from __future__ import annotations

import io
import logging
import os
import traceback
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from .._authorities import accept_plain_authorities
from .._cloud.steps import Settled
from .._cloud_errors import ModuleError
from .._garbage import collect_rarely
from .._retry import Patience
from .._secrets import without_lines
from .neutron import Neutron

collect_rarely()
try:
    from openstack.config import OpenStackConfig
    from openstack.connection import Connection
except ImportError:
    _IMPORT_ERROR: str | None = traceback.format_exc()
else:
    _IMPORT_ERROR = None

NODE_PORT = {
    "instance_id": {"type": "str"},
    "address": {"type": "str", "required": True},
    "mac_address": {"type": "str"},
}
"""The options that name the port of a node."""

_WAY_OUT = (
    "Expected the name of a cloud of clouds.yaml in `cloud` or OS_CLOUD, or OS_AUTH_URL and the other variables of an "
    "openrc file."
)

# The SDK itself would wait for an answer forever.
_ANSWER_SECONDS = 30


def argument_spec(**options: Any) -> dict[str, Any]:
    """Return the options of every OpenStack module, and the given ones."""
    return {
        # The SDK reads the environment variables for those that are not given.
        "cloud": {"type": "str"},
        "config_file": {"type": "path"},
        "region_name": {"type": "str"},
        "timeout": {"type": "int", "default": 60},
        **options,
    }


def connection(module: AnsibleModule) -> Any:
    """Return the SDK's connection for the options of `argument_spec`. Ends the module if there is no SDK.

    Raises ModuleError.
    """
    if _IMPORT_ERROR is not None:
        module.fail_json(msg=missing_required_lib("openstacksdk"), exception=_IMPORT_ERROR)
    return Connection(config=_region(module.params))


def connect(module: AnsibleModule) -> Neutron:
    """Return a client of Neutron for the same."""
    return Neutron(connection(module), Patience(module.params["timeout"]))


def finish(module: AnsibleModule, settled: Settled, **more: Any) -> None:
    """End a module with the result of its plans, and warn of what they have left."""
    for note in settled.first.notes:
        module.warn(note)
    module.exit_json(**{**settled.result, **more})


def _region(params: Mapping[str, Any]) -> Any:
    """Return the SDK's configuration of a cloud."""
    path = params["config_file"]
    if path and not os.path.isfile(path):
        raise ModuleError(f"config_file = {path!r}: expected a clouds.yaml")
    given = {key: params[key] for key in ("cloud", "region_name") if params[key]}
    # The SDK logs why it cannot read a file, and goes on as if there were none.
    skipped = io.StringIO()
    handler = logging.StreamHandler(skipped)
    logging.getLogger("openstack.config").addHandler(handler)
    try:
        known = OpenStackConfig(config_files=[path] if path else None)
        region = known.get_one(**given)
    except Exception as error:  # Each way to authenticate has its own complaints about its options.
        reason = without_lines(f"{error}. {skipped.getvalue()}")
        raise ModuleError(f"The cloud cannot be used: {reason}{_WAY_OUT}") from error
    finally:
        logging.getLogger("openstack.config").removeHandler(handler)
    if region.config.get("api_timeout") is None:
        region.config["api_timeout"] = _ANSWER_SECONDS
    if region.config.get("cacert"):
        accept_plain_authorities()
    return region
