#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: pacemaker_info
short_description: Read a node's Corosync and Pacemaker configuration and state
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Reads the node's files, and queries a running corosync for its settings. Also works if nothing is installed or
    running.
  - Returns no secrets, only a hash of the cluster's key. Leaves keys in C(corosync.conf) out.
  - Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  corosync:
    description: Directory of corosync's configuration.
    type: path
    default: /etc/corosync
  cib:
    description: File with the cluster's configuration, as Pacemaker keeps it.
    type: path
    default: /var/lib/pacemaker/cib/cib.xml
"""

EXAMPLES = r"""
- name: Look at the cluster that the node is in
  cloudvip.ha.pacemaker_info:
  register: cluster
"""

RETURN = r"""
key:
  description: Hash of the key that the cluster's nodes share, empty where there is none.
  returned: success
  type: str
new_key:
  version_added: 0.7.0
  description: The C(hash) and the C(size) in bytes of C(authkey.new), which is to replace the key. Empty if there is no
    such file.
  returned: success
  type: dict
conf:
  description: Text of C(corosync.conf) without keys, empty where there is none.
  returned: success
  type: str
running:
  description: The settings of the running corosync, as C(corosync-cmapctl) prints them. Empty if it does not run.
  returned: success
  type: str
unknown_options:
  version_added: 0.10.0
  description: The options of the section C(totem) that the installed corosync does not have, and would ignore.
  returned: success
  type: list
  elements: str
  sample: [ip_dscp]
quorum:
  version_added: 0.6.0
  description: The votes of the running corosync, as C(corosync-quorumtool -s) prints them. Empty if it does not run.
  returned: success
  type: str
unfenced:
  version_added: 0.9.0
  description:
    - The lost nodes that are not known to be off, each with the resources that it may still run and that must not run
      twice. Empty if Pacemaker does not run.
  returned: success
  type: dict
  sample: {n3: [cloudvip.service.data]}
services:
  description:
    - The states of the services C(pacemaker), C(corosync), C(corosync-qdevice) and C(pcsd), by their names.
    - Also that of C(cloudvip-vrrp), which is only on nodes that the role P(cloudvip.ha.keepalived#role) has set up.
  returned: success
  type: dict
  sample:
    pacemaker: {state: active, enabled: true, installed: true}
    corosync: {state: active, enabled: false, installed: true}
    corosync-qdevice: {state: inactive, enabled: false, installed: true}
    cloudvip-vrrp: {state: inactive, enabled: false, installed: false}
pcs:
  version_added: 0.9.0
  description: Whether the role P(cloudvip.ha.pacemaker#role) has set the present C(password) of the user C(hacluster),
    and has started the C(daemon) pcsd for it.
  returned: success
  type: dict
  sample: {password: true, daemon: true}
maintenance:
  description: Whether C(cloudvip maintenance on) has taken the node out of service.
  returned: success
  type: bool
was_stopped:
  version_added: 0.7.0
  description: Whether the configuration has the maintenance mode in which the role P(cloudvip.ha.pacemaker#role) stops
    the cluster.
  returned: success
  type: bool
resources:
  description: The primitive resources of the configuration.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: Its id.
      type: str
    agent:
      description: Its agent.
      type: str
      sample: ocf:cloudvip:vips
    group:
      version_added: 0.7.0
      description: The VIP group that it serves.
      returned: for the agent C(ocf:cloudvip:vips)
      type: str
    revision:
      version_added: 0.7.0
      description: The group's revision. Empty unless the role P(cloudvip.ha.pacemaker#role) has created the resource.
      returned: for the agent C(ocf:cloudvip:vips)
      type: str
references:
  description: The constraints, groups and other elements of the configuration that name resources.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: Its id.
      type: str
    resources:
      description: The ids of the resources that the element refers to.
      type: list
      elements: str
"""

import contextlib
import hashlib
import os
import re
from typing import Any, Dict, List

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _systemctl
from ..module_utils._maintenance import MAINTENANCE_FILE
from ..module_utils._pacemaker import cib as _cib
from ..module_utils._pacemaker.totem import OPTIONS
from ..module_utils._pacemaker.unfenced import unfenced
from ..module_utils._record import pcs
from ..module_utils._unexpected import run_module

SERVICES = ("pacemaker", "corosync", "corosync-qdevice", "cloudvip-vrrp", "pcsd")
# The keys to read from corosync-cmapctl. Not all of `totem.`, because a foreign corosync.conf may put its secret key
# there.
CMAP_KEYS = (
    "totem.token",
    "totem.consensus",
    "totem.cluster_name",
    "totem.interface.",
    *(f"totem.{name}" for name in OPTIONS),
    "nodelist.",
    "quorum.",
    "runtime.members.",
)
_KEY = re.compile(r"^\s*key\s*:.*\n?", re.MULTILINE)


def read(path: str) -> bytes:
    """Return the content of a file. Empty if it does not exist."""
    try:
        with open(path, "rb") as file:
            return file.read()
    except FileNotFoundError:
        return b""


def digest(key: bytes) -> str:
    """Return a hash by which keys can be compared without revealing them."""
    return hashlib.sha256(key).hexdigest()[:16]


def without_keys(conf: str) -> str:
    """Return the text of a ``corosync.conf`` without its secret ``key:`` lines."""
    return _KEY.sub("", conf)


def unknown_options(program: bytes) -> List[str]:
    """Return the options whose keys corosync's program lacks. Its version would not show a distribution's backports."""
    return (
        [name for name in OPTIONS if f"totem.{name}\0".encode() not in program] if b"totem.token\0" in program else []
    )


def states(shown: str) -> Dict[str, Dict[str, Any]]:
    """Parse the output of ``systemctl show`` into the state of each of SERVICES. Raises ValueError."""
    found = _systemctl.properties(shown)
    if len(found) < len(SERVICES) or not all(state.keys() >= {"ActiveState", "UnitFileState"} for state in found):
        raise ValueError(f"systemctl show: expected ActiveState and UnitFileState of each service, not {shown!r}")
    return {
        name: {
            "state": state["ActiveState"],
            "enabled": state["UnitFileState"].startswith("enabled"),
            "installed": state["UnitFileState"] != "",
        }
        for name, state in zip(SERVICES, found)
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "corosync": {"type": "path", "default": "/etc/corosync"},
            "cib": {"type": "path", "default": "/var/lib/pacemaker/cib/cib.xml"},
        },
        supports_check_mode=True,
    )

    def run(program: str, *arguments: str, check_rc: bool = True) -> str:
        argv = [module.get_bin_path(program, required=True), *arguments]
        return str(module.run_command(argv, check_rc=check_rc, environ_update={"LC_ALL": "C"})[1])

    key = read(f"{module.params['corosync']}/authkey")
    new_path = f"{module.params['corosync']}/authkey.new"
    new_key = read(new_path)
    cib = read(module.params["cib"]).decode("utf-8", "replace")
    units = [f"{name}.service" for name in SERVICES]
    try:
        services = states(run("systemctl", "show", "--property=ActiveState", "--property=UnitFileState", *units))
    except ValueError as error:
        module.fail_json(msg=str(error))
    # If corosync runs but corosync-cmapctl fails, the quorum is unknown, so the module fails.
    runs = services["corosync"]["state"] == "active"
    has_pacemaker = services["pacemaker"]["state"] == "active"
    status = run("crm_mon", "--one-shot", "--output-as=xml", check_rc=False) if has_pacemaker else ""
    result: Dict[str, Any] = {
        "key": digest(key) if key else "",
        "new_key": {"hash": digest(new_key), "size": len(new_key)} if os.path.exists(new_path) else {},
        "conf": without_keys(read(f"{module.params['corosync']}/corosync.conf").decode("utf-8", "replace")),
        "running": run("corosync-cmapctl", *CMAP_KEYS) if runs else "",
        "unknown_options": unknown_options(read(module.get_bin_path("corosync") or "")),
        # Without quorum, the exit status is not 0.
        "quorum": run("corosync-quorumtool", "-s", check_rc=False) if runs else "",
        "unfenced": unfenced(status),
        "services": services,
        "pcs": pcs.opened(),
        "maintenance": os.path.exists(MAINTENANCE_FILE),
        "was_stopped": False,
        "resources": [],
        "references": [],
    }
    # A power cut may have damaged cib.xml. Treat it as empty, because Pacemaker would ignore it too.
    with contextlib.suppress(_cib.CibError):
        root = _cib.parse(cib)
        result.update(_cib.contents(root), was_stopped=bool(_cib.end_stop_mode(root)))
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    run_module(main)
