# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action drift."""

DOCUMENTATION = r"""
module: drift
short_description: Compare what a role declares with what the node has, in one call (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - A role skips its tasks on a node that has not drifted. So that no task is skipped for ever, a node has also drifted
    until the present version of the role's tasks has run there, which the role notes with M(cloudvip.ha.record).
  - If the variable C(__cloudvip_assume_drift) is true, every node has drifted.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  role:
    description: The name of the role.
    type: str
    required: true
  packages:
    description: The packages that are to be installed.
    type: list
    elements: str
    default: []
  package_lists_age:
    description: How many seconds old the package lists of apt may be.
    type: int
  files:
    description: The files, as for M(cloudvip.ha.templates).
    type: list
    elements: dict
    default: []
  program:
    description: A Python program, with the C(path) of its archive, its C(python), and the directory of its C(sources).
    type: dict
  units:
    description: The units that are to run, and to be enabled if they can be.
    type: list
    elements: str
    default: []
  stopped_units:
    description: The units that are neither to run nor to be enabled.
    type: list
    elements: str
    default: []
  users:
    description: The users that are to exist.
    type: list
    elements: str
    default: []
  settings:
    description: The settings that the kernel is to have, each as C(NAME = VALUE).
    type: list
    elements: str
    default: []
  reasons:
    description: Differences that the role has found by itself.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Compare the node with what the role declares
  cloudvip.ha.drift:
    role: node
    packages: [chrony]
    units: [chrony.service]
  register: drift
"""

RETURN = r"""
found:
  description: Whether the node has drifted.
  returned: success
  type: bool
reasons:
  description: Each difference, for people.
  returned: success
  type: list
  elements: str
paths:
  description: The paths of the files and of the program that differ.
  returned: success
  type: list
  elements: str
missing:
  description: Those of them that do not exist.
  returned: success
  type: list
  elements: str
has_package_lists:
  description: Whether apt has ever fetched its lists.
  returned: success
  type: bool
declared:
  description: What the role declares, for M(cloudvip.ha.record).
  returned: success
  type: dict
declares_anew:
  description: Whether the node's record has something else.
  returned: success
  type: bool
version:
  description: The version of the role's tasks, for the option C(converged) of M(cloudvip.ha.record).
  returned: success
  type: str
"""
