# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find the static addresses that a node's network manager puts on its interfaces at boot.

Only the configuration that is in use counts, and only that of the given interfaces: an address on `lo`, as for direct
routing, or in a forgotten file does no harm. This runs on the nodes: Python 3.6 and the standard library only.
"""

import contextlib
import glob
import ipaddress
import os
import re
from typing import Collection, Dict, Iterator, Tuple

from ._host import Host
from ._persistence import Run

# Prints `INTERFACE ADDRESS` for each interface or alias that ifupdown brings up at boot.
_IFUPDOWN = r"""
systemctl is-enabled --quiet networking || exit
for name in $(ifquery --list; ifquery --list --allow=hotplug); do
  ifquery "$name" | sed -n "s/^address: /$name /p"
done
"""

# An address as it is written, and a description of the place.
_Found = Iterator[Tuple[str, str]]


def read(host: Host, interfaces: Collection[str], run: Run) -> Dict[str, str]:
    """Return, for each address, where it is configured. Raises NodeError."""
    sources = [_of_networkd(host, interfaces), _of_ifupdown(interfaces, run)]
    if "NetworkManager" in host.network_managers:
        sources.append(_of_network_manager(interfaces, run))
    found = {}
    for written, place in (each for source in sources for each in source):
        with contextlib.suppress(ValueError):
            found[str(ipaddress.ip_address(written.partition("/")[0].strip()))] = place
    return found


def _of_networkd(host: Host, interfaces: Collection[str]) -> _Found:
    for file in (file for name, file in host.network_files.items() if name in interfaces):
        drop_ins = glob.glob(f"/etc/systemd/network/{glob.escape(os.path.basename(file))}.d/*.conf")
        for path in (file, *drop_ins):
            is_generated = path.startswith("/run/") and "-netplan-" in path
            place = f"/etc/netplan, from which `netplan generate` writes {path}" if is_generated else path
            with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as stream:
                for address in re.findall(r"(?m)^\s*Address\s*=[ \t]*(\S+)", stream.read()):
                    yield address, place


def _of_ifupdown(interfaces: Collection[str], run: Run) -> _Found:
    for name, address in re.findall(r"(?m)^(\S+) (\S+)$", run(["sh", "-c", _IFUPDOWN])):
        if name.partition(":")[0] in interfaces:
            yield address, f"`iface {name}` of /etc/network/interfaces or interfaces.d"


def _of_network_manager(interfaces: Collection[str], run: Run) -> _Found:
    nmcli = ["nmcli", "--escape", "no", "--get-values"]
    active = run([*nmcli, "UUID,AUTOCONNECT,DEVICE,FILENAME", "connection", "show", "--active"])
    for uuid, name, path in re.findall(r"(?m)^([^:\n]+):yes:([^:\n]+):(.*)$", active):
        # A reboot empties /run, where only netplan writes its profiles again.
        if name in interfaces and (not path.startswith("/run/") or os.path.basename(path).startswith("netplan-")):
            addresses = run([*nmcli, "ipv4.addresses,ipv6.addresses", "connection", "show", uuid])
            for address in re.split(r"[,\n]", addresses):
                yield address, f"NetworkManager's profile {uuid} (nmcli connection modify)"
