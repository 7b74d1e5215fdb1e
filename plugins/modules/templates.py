# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action templates."""

DOCUMENTATION = r"""
module: templates
short_description: Render the files that a role declares, and write them in one call (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Does for a list of templates what M(ansible.builtin.template) does for one, through M(cloudvip.ha.files).
extends_documentation_fragment: cloudvip.ha.attributes
options:
  files:
    description:
      - The files. Each has C(src), a template of the role, C(dest), a path or a list of paths, and C(mode), 0644 by
        default.
      - C(vars) are further variables for this file's template.
      - With C(wanted=false), the file is deleted if a role has written it, and C(src) is not rendered.
      - C(hidden_keys) is passed on to M(cloudvip.ha.files).
      - With C(when=false), the file is left as it is.
    type: list
    elements: dict
    required: true
  program:
    description:
      - A Python program, with the C(path) of its archive, its C(python), and the directory of its C(sources).
      - Everything in the directory of the archive that is not among O(files) is deleted.
      - O(files) count as parts of the program, so the diff only names those that are new.
    type: dict
  record:
    description: The role in whose name the node's record notes the files.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Write the files of the role
  cloudvip.ha.templates:
    record: pacemaker
    files:
      - {src: corosync.service.conf.j2, dest: /etc/systemd/system/corosync.service.d/cloudvip.conf}
"""

RETURN = r"""
files:
  description: The paths that were (or would be) written or removed.
  returned: success
  type: list
  elements: str
"""
