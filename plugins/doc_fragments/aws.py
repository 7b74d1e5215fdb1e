# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation that the modules for AWS share."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  profile:
    description:
      - The profile with which to log in.
      - Without it, boto3 logs in as the AWS CLI does, with E(AWS_PROFILE), keys in the environment, single sign-on or
        the role of the controller.
    type: str
  config_file:
    description: The file with the profiles, if it is not C(~/.aws/config) or E(AWS_CONFIG_FILE).
    type: path
  ca_bundle:
    description: The certificates to trust, if not those of E(AWS_CA_BUNDLE), of the profile or of boto3.
    type: path
  region:
    description: The region. By default, that of the profile.
    type: str
  timeout:
    description: For how many seconds to retry a call while AWS is busy, and to wait until a read shows a change.
    type: int
    default: 60
attributes:
  action_group:
    description: C(module_defaults) of C(group/cloudvip.ha.aws) apply to all modules of the group.
    support: full
    membership: [cloudvip.ha.aws]
requirements:
  - python >= 3.10
  - boto3 >= 1.28.0
"""

    CHANGES = r"""
options:
  cluster:
    description: The name of the cluster, with which its objects are tagged.
    type: str
    required: true
  purge:
    description: Whether to remove objects that are no longer wanted. Otherwise the module only lists them in
      C(leftovers).
    type: bool
    default: true
  state:
    description: V(absent) removes all objects that the module has created for the cluster.
    type: str
    choices: [present, absent]
    default: present
"""

    POLICY = r"""
options:
  name:
    description: The name of the policy.
    type: str
    required: true
  instances:
    description: The IDs of the instances.
    type: list
    elements: str
    required: true
"""
