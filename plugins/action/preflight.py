# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse what cannot work on a node, before anything is changed."""

from __future__ import annotations

from ..plugin_utils._base.action import StepAction, Steps
from ..plugin_utils._provisioning.tasks import refuse_shared_addresses
from ..plugin_utils._roles.oci_cli import plan_oci_cli
from ..plugin_utils._run.refusals import (
    check_model_on_node,
    check_teardown_on_node,
    refuse_blocking_routes,
    refuse_used_addresses,
)

STEPS: Steps = {
    "model": check_model_on_node,
    "teardown": check_teardown_on_node,
    "routes": refuse_blocking_routes,
    "used_addresses": refuse_used_addresses,
    "shared_addresses": refuse_shared_addresses,
    "oci_cli": plan_oci_cli,
}


class ActionModule(StepAction):
    """Runs one of the steps.

    :param state: whether Oracle's CLI is to be present or absent
    :param megabytes: the free space that the CLI needs
    :param options: the other inputs of the role `oci_cli`
    """

    steps = STEPS
