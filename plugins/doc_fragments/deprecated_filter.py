# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation that the deprecated filters of `plugins/filter/compat.py` share."""

from __future__ import annotations


class ModuleDocFragment:
    # `deprecated` has to agree with meta/runtime.yml. Ansible rejects a fragment without `options` or `attributes`.
    DOCUMENTATION = r"""
author: The cloudvip authors (!UNKNOWN)
description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
deprecated:
  removed_in: 1.0.0
  why: The playbooks and roles no longer use this filter.
  alternative: Run the collection's playbooks or roles. The role P(cloudvip.ha.node#role) builds C(cloudvip_model).
options: {}
"""
