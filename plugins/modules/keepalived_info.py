#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: keepalived_info
short_description: Find out whether a node's keepalived is active, and what it serves (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - This module is internal to the collection's roles, and may change in any release.
  - Reads the configuration with the files that it includes, and returns none of its passwords. Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  conf:
    description: The file with keepalived's configuration.
    type: path
    required: true
  consumer:
    description: The unit file of cloudvip's VRRP service, which the role P(cloudvip.ha.keepalived#role) installs.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: See what keepalived serves
  cloudvip.ha.keepalived_info:
    conf: /etc/keepalived/keepalived.conf
    consumer: /etc/systemd/system/cloudvip-vrrp.service
  register: keepalived
"""

RETURN = r"""
work:
  description:
    - V(runs) if keepalived is running, or V(starts at boot) if it is only enabled and configured. Otherwise empty.
    - Also empty if the role has set keepalived up, and its configuration is lost.
  returned: success
  type: str
serves:
  description: Each VRRP instance with its addresses, and each virtual server.
  returned: success
  type: list
  elements: str
  sample: ["vrrp_instance dns: 10.20.1.53/24", "virtual_server 10.20.1.80 443"]
"""

import glob
import os
import re
from typing import Dict, Iterator, List, Set

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _systemctl
from ..module_utils._unexpected import run_module

# keepalived writes this file even if it was started without systemd.
PID_FILE = "/run/keepalived.pid"
_ADDRESS_BLOCKS = ("virtual_ipaddress", "virtual_ipaddress_excluded")


def read(path: str) -> str:
    """Return the text of a file. Empty if it cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def statements(path: str, seen: Set[str]) -> Iterator[List[str]]:
    """Yield the words of each statement in keepalived.conf and its includes. Each brace is a statement of its own."""
    if os.path.realpath(path) in seen:
        return
    seen.add(os.path.realpath(path))
    # A power cut may leave NUL bytes in a file, and they are invalid in the path of an include.
    for line in read(path).replace("\0", "").splitlines():
        for part in re.split(r"([{}])", re.sub(r'"[^"]*"|[#!].*', "", line)):
            words = part.split()
            if len(words) == 2 and re.fullmatch(r"include[rmwba]?", words[0]):
                for included in sorted(glob.glob(os.path.join(os.path.dirname(path), words[1]))):
                    yield from statements(included, seen)
            elif words:
                yield words


def served(conf: str) -> List[str]:
    """Return each VRRP instance with its addresses, and each virtual server.

    The preflight checks list them when they refuse to replace or stop a keepalived that serves something of the user's.
    """
    found: Dict[str, List[str]] = {}
    blocks: List[str] = []
    before = ""
    for words in statements(conf, set()):
        if words == ["{"]:
            blocks.append(before)
        elif words == ["}"]:
            del blocks[-1:]
        elif not blocks and words[0] in ("vrrp_instance", "virtual_server"):
            found[" ".join(words)] = []
        elif len(blocks) == 2 and blocks[0] in found and blocks[1] in _ADDRESS_BLOCKS:
            found[blocks[0]].append(words[0])
        before = " ".join(words)
    return [f"{name}: {', '.join(addresses)}" if addresses else name for name, addresses in found.items()]


def activity(shown: str, is_configured: bool) -> str:
    """Return "runs", "starts at boot" or "" for keepalived, from ``systemctl show``. Raises ValueError."""
    state = _systemctl.properties(shown)[0]
    if not state.keys() >= {"ActiveState", "UnitFileState"}:
        raise ValueError(f"systemctl show: expected ActiveState and UnitFileState of keepalived, not {shown!r}")
    has_process = read(f"/proc/{read(PID_FILE).strip() or 0}/comm").strip() == "keepalived"
    if has_process or state["ActiveState"] in ("active", "activating", "reloading"):
        return "runs"
    return "starts at boot" if is_configured and state["UnitFileState"].startswith("enabled") else ""


def main() -> None:
    module = AnsibleModule(
        argument_spec={"conf": {"type": "path", "required": True}, "consumer": {"type": "path", "required": True}},
        supports_check_mode=True,
    )
    systemctl = module.get_bin_path("systemctl", required=True)
    argv = [systemctl, "show", "--property=ActiveState", "--property=UnitFileState", "keepalived.service"]
    shown = module.run_command(argv, check_rc=True, environ_update={"LC_ALL": "C"})[1]
    is_configured = any(statements(module.params["conf"], set()))
    is_lost = not is_configured and os.path.exists(module.params["consumer"])
    try:
        at_work = "" if is_lost else activity(shown, is_configured)
    except ValueError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, work=at_work, serves=served(module.params["conf"]))


if __name__ == "__main__":
    run_module(main)
