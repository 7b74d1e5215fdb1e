#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Module check_trial; see DOCUMENTATION."""

DOCUMENTATION = r"""
module: check_trial
short_description: Try health checks on a node (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the role C(vip_agent); it may change in any release.
  - Brings its own code, so it also works on a node without the program. C(review_checks) judges the reports.
  - Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  stage:
    description:
      - V(before) runs the checks as things are, and changes nothing.
      - V(without_services) stops the new services that are not to run on the node, and runs the checks again.
      - V(by_engine) has the engine run new checks of services, without acting on the result.
      - Check mode skips the last two.
    type: str
    choices: [before, without_services, by_engine]
    required: true
  model:
    description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
    type: dict
  request:
    description: What the node is to try, as JSON in Base64. The action takes it from O(model).
    type: str
  code:
    description: The code of the trial, a zip file in Base64. The action sets it.
    type: str
"""

EXAMPLES = r"""
- name: Run the health checks
  cloudvip.ha.check_trial:
    stage: before
    model: "{{ cloudvip_model }}"
  register: tried
"""

RETURN = r"""
stage:
  description: The stage that has run.
  returned: unless check mode skips the stage
  type: str
report:
  description: What the checks gave.
  returned: unless check mode skips the stage
  type: dict
"""

import base64
import importlib
import json
import os
import sys

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._unexpected import run_module


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            "stage": {"type": "str", "choices": ["before", "without_services", "by_engine"], "required": True},
            "model": {"type": "dict"},
            "request": {"type": "str", "no_log": True},
            "code": {"type": "str", "no_log": True},
        },
        supports_check_mode=True,
    )
    stage = module.params["stage"]
    request = json.loads(base64.b64decode(module.params["request"]).decode("ascii"))
    if module.check_mode and stage != "before":
        module.exit_json(changed=False)
    archive = os.path.join(module.tmpdir, "trial.zip")
    with open(archive, "wb") as stream:
        stream.write(base64.b64decode(module.params["code"]))
    sys.path.insert(0, archive)
    trial = importlib.import_module("cloudvip_check_trial.trial")
    try:
        report = getattr(trial.CheckTrial(request["user"], request["checks"], request["services"]), stage)()
        if stage == "before":
            report.update(trial.compare_checks(request["user"], request["checks"]))
            report.update(trial.try_disks(request["disks"], request["services"]))
            # The run is refused then, and a test that reads from the disk would trigger its automount.
            report.update(trial.try_tests({} if any(report["mounted_by"].values()) else request["tests"]))
    except trial.ERRORS as error:
        module.fail_json(msg=f"The health checks could not be tried: {error}")
        return
    module.exit_json(changed=bool(report.get("stopped")), stage=stage, report=report)


if __name__ == "__main__":
    run_module(main)
