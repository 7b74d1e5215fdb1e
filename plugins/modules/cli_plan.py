# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cli_plan."""

DOCUMENTATION = r"""
module: cli_plan
short_description: Plan how the role oci_cli installs Oracle's CLI (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Checks the role's input and the node, fails with all problems at once, and returns what the role's tasks need.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  state:
    description: The role's input C(oci_cli_state).
    type: str
    choices: [present, absent]
    required: true
  wheel_dir:
    description: The role's input C(oci_cli_wheel_dir).
    type: str
    required: true
  has_index:
    description: Whether C(oci_cli_index_url) is set. The address itself may contain a password.
    type: bool
    required: true
  python:
    description: The role's input C(oci_cli_python).
    type: str
    required: true
  metadata_url:
    description: The role's input C(oci_cli_metadata_url).
    type: str
    required: true
  federation_endpoint:
    description: The role's input C(oci_cli_federation_endpoint).
    type: str
    required: true
  package:
    description: The platform's package of the CLI. Empty if it has none.
    type: str
    required: true
  wheels:
    description: The pinned wheels, as a requirements file of pip.
    type: str
    required: true
  pythons:
    description: The interpreters for which there are wheels.
    type: list
    elements: str
    required: true
  machines:
    description: The processors for which there are wheels.
    type: list
    elements: str
    required: true
  megabytes:
    description: The free space that the wheels need.
    type: int
    required: true
  home:
    description: The directory of the virtual environments.
    type: str
    required: true
  link:
    description: The command that links to the current one.
    type: str
    required: true
  defaults:
    description: The file with root's defaults.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Check the input and the node
  cloudvip.ha.cli_plan:
    state: present
    wheel_dir: ""
    has_index: false
    python: /usr/bin/python3
    metadata_url: "{{ oci_cli_metadata_url }}"
    federation_endpoint: ""
    package: ""
    wheels: "{{ lookup('ansible.builtin.file', 'requirements.txt') }}"
    pythons: [cpython 3.11]
    machines: [x86_64]
    megabytes: 1200
    home: /opt/cloudvip-oci-cli
    link: /usr/local/bin/oci
    defaults: /root/.oci/oci_cli_rc
"""

RETURN = r"""
provider:
  description: Where the CLI comes from, V(package) or V(wheels).
  returned: success
  type: str
program:
  description: The path of the command.
  returned: success
  type: str
version:
  description: The pinned version of the CLI.
  returned: success
  type: str
release:
  description: The name of the virtual environment for these wheels.
  returned: success
  type: str
install_command:
  description: The command that installs the wheels, which it reads from its standard input.
  returned: success
  type: list
environment:
  description: The environment variables that the CLI needs.
  returned: success
  type: dict
outdated:
  description: Whether the virtual environment has to be built.
  returned: success
  type: bool
"""
