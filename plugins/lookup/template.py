# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
name: template
author: The cloudvip authors (!UNKNOWN)
version_added: "0.2.0"
short_description: Render a template without first copying all variables
description:
  - Calls P(ansible.builtin.template#lookup), but lets it use the task's variables instead of a deep copy of them.
    That copy takes longer than most templates, and it grows with the number of hosts in the inventory.
  - So the template must not change a list or a dictionary in place.
options:
  _terms:
    description: The templates to render.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Write the message of the day
  cloudvip.ha.files:
    files:
      - path: /etc/motd
        content: "{{ lookup('cloudvip.ha.template', 'motd.j2') }}"
"""

RETURN = r"""
_raw:
  description: The text of each template.
  type: list
  elements: str
"""

from typing import Any

from ansible.plugins.loader import lookup_loader
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._base.action import SharedVariables


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **options: object) -> list[str]:
        """Render each template with the built-in lookup, but without its deep copy of the variables."""
        builtin = lookup_loader.get("ansible.builtin.template", loader=self._loader, templar=self._templar)
        return list(builtin.run(terms, SharedVariables(variables or {}), **options))
