# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Build an OpenStack client from a module's options, which the doc fragment `cloudvip.ha.openstack` describes."""

from __future__ import annotations

import io
import logging
import os
import traceback
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from .._authorities import disable_strict_x509
from .._cloud.steps import Converged
from .._cloud_errors import ModuleError
from .._garbage import collect_rarely
from .._retry import RetryPolicy
from .._secrets.masking import without_lines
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
"""The argument spec of the suboptions that identify a node's port."""

_REMEDY = (
    "Expected the name of a cloud of clouds.yaml in `cloud` or OS_CLOUD, or OS_AUTH_URL and the other variables of an "
    "openrc file."
)

# The default timeout for an API response. The SDK's own default is to wait forever.
_ANSWER_SECONDS = 30


def argument_spec(**options: Any) -> dict[str, Any]:
    """Return the argument spec that all OpenStack modules share, extended by `options`."""
    return {
        # For options that are not set, the SDK falls back to its OS_* environment variables.
        "cloud": {"type": "str"},
        "config_file": {"type": "path"},
        "region_name": {"type": "str"},
        "timeout": {"type": "int", "default": 60},
        **options,
    }


def connection(module: AnsibleModule) -> Any:
    """Return an openstacksdk Connection for the module's options. Fails the module if the SDK is missing.

    Raises ModuleError.
    """
    if _IMPORT_ERROR is not None:
        module.fail_json(msg=missing_required_lib("openstacksdk"), exception=_IMPORT_ERROR)
    return Connection(config=_region(module.params))


def connect(module: AnsibleModule) -> Neutron:
    """Return a Neutron client for the module's options."""
    return Neutron(connection(module), RetryPolicy(module.params["timeout"]))


def finish(module: AnsibleModule, converged: Converged, **more: Any) -> None:
    """Exit the module with the result of `converged` plus `more`, and show the first plan's notes as warnings."""
    for note in converged.first.notes:
        module.warn(note)
    module.exit_json(**{**converged.result, **more})


def _region(params: Mapping[str, Any]) -> Any:
    """Load the SDK's configuration for the selected cloud and region. Raises ModuleError."""
    path = params["config_file"]
    if path and not os.path.isfile(path):
        raise ModuleError(f"config_file = {path!r}: expected a clouds.yaml")
    given = {key: params[key] for key in ("cloud", "region_name") if params[key]}
    # The SDK only logs an unreadable config file and carries on. Capture that log for our error message.
    skipped = io.StringIO()
    handler = logging.StreamHandler(skipped)
    logging.getLogger("openstack.config").addHandler(handler)
    try:
        known = OpenStackConfig(config_files=[path] if path else None)
        region = known.get_one(**given)
    except Exception as error:  # Each auth plugin raises its own exception types for bad options.
        reason = without_lines(f"{error}. {skipped.getvalue()}")
        raise ModuleError(f"The cloud cannot be used: {reason}{_REMEDY}") from error
    finally:
        logging.getLogger("openstack.config").removeHandler(handler)
    if region.config.get("api_timeout") is None:
        region.config["api_timeout"] = _ANSWER_SECONDS
    if region.config.get("cacert"):
        disable_strict_x509()
    return region
