# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read which addresses and interfaces a node's network managers configure at boot.

This is the only code that reads addresses from their files and profiles. It runs on the nodes: Python 3.6 and the
standard library only.
"""

import contextlib
import glob
import os
import re
from ipaddress import IPv4Address
from pathlib import Path
from typing import Callable, Collection, Dict, Iterator, List, Sequence, Set, Tuple

# Runs a program and returns its output, whatever its exit status. Raises NodeError.
Run = Callable[[Sequence[str]], str]

IPV4 = r"\d+(?:\.\d+){3}"
# Prints the interfaces that ifupdown, network-scripts or dhcpcd configure at boot.
_LEGACY_MANAGERS = r"""
ifquery --list; ifquery --list --allow=hotplug
test -e /etc/init.d/network && systemctl is-enabled --quiet network &&
  grep -LiE '^ONBOOT=.?no' /etc/sysconfig/network-scripts/ifcfg-* | sed 's/.*ifcfg-//'
systemctl is-enabled --quiet dhcpcd && ip -oneline -4 address show dynamic | cut -d ' ' -f 2
"""
# Prints `INTERFACE ADDRESS` for each interface or alias that ifupdown brings up at boot.
_IFUPDOWN = r"""
systemctl is-enabled --quiet networking || exit
for name in $(ifquery --list; ifquery --list --allow=hotplug); do
  ifquery "$name" | sed -n "s/^address: /$name /p"
done
"""
# The configuration files of each network manager, each with a pattern for the lines that assign static addresses.
_NETWORKD = r"^[ \t]*Address[ \t]*=(.*)"
_SETTINGS = {
    # netplan also lists name servers under `addresses`, but without a prefix length.
    "etc/netplan/*.yaml": r"(?:^[ \t]*-|[\[,])[ \t\"']*([\d.]+)/",
    "etc/network/interfaces": r"^[ \t]*address[ \t](.*)",
    "etc/network/interfaces.d/*": r"^[ \t]*address[ \t](.*)",
    "etc/NetworkManager/system-connections/*": r"^address\d*=([\d.]+)",
    "etc/sysconfig/network-scripts/ifcfg-*": r"^IPADDR\d*=(.*)",
    "etc/systemd/network/*.network": _NETWORKD,
    "etc/systemd/network/*.network.d/*.conf": _NETWORKD,
    "run/systemd/network/*.network.d/ec2net_alias.conf": _NETWORKD,
}


def _text_of(path: str) -> str:
    with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as stream:
        return stream.read()
    return ""


def address_files(root: Path) -> Dict[IPv4Address, List[str]]:
    """Return the network files that configure each IPv4 address, whether or not their network manager is in use."""
    found: Dict[IPv4Address, List[str]] = {}
    for pattern, setting in _SETTINGS.items():
        for path in sorted(root.glob(pattern)):
            text = re.sub(r"#.*", "", _text_of(str(path)))
            values = " ".join(re.findall(setting, text, re.MULTILINE))
            for address in set(re.findall(IPV4, values)):
                with contextlib.suppress(ValueError):
                    found.setdefault(IPv4Address(address), []).append(f"/{path.relative_to(root)}")
    return found


def networkd_addresses(file: str, drop_in_roots: Sequence[str]) -> Iterator[Tuple[str, str]]:
    """Yield each `Address` of a file of systemd-networkd and of its drop-ins, as it is written, with its path.

    :param drop_in_roots: the directories, such as /etc, below which to look for drop-ins
    """
    name = glob.escape(os.path.basename(file))
    drop_ins = [path for root in drop_in_roots for path in glob.glob(f"{root}/systemd/network/{name}.d/*.conf")]
    for path in (file, *drop_ins):
        for value in re.findall(_NETWORKD, _text_of(path), re.MULTILINE):
            for address in value.split()[:1]:
                yield address, path


def legacy_interfaces(run: Run) -> Set[str]:
    """Return the interfaces that ifupdown, network-scripts or dhcpcd configure at boot."""
    return set(run(["sh", "-c", _LEGACY_MANAGERS]).split())


def ifupdown_addresses(run: Run) -> List[Tuple[str, str]]:
    """Return the name and the static address of each interface or alias that ifupdown brings up at boot."""
    return re.findall(r"(?m)^(\S+) (\S+)$", run(["sh", "-c", _IFUPDOWN]))


def _survives_reboot(profile_file: str) -> bool:
    """Return whether a profile of NetworkManager is there after a reboot. In /run, only netplan writes its again."""
    return not profile_file.startswith("/run/") or os.path.basename(profile_file).startswith("netplan-")


def network_manager_static(interfaces: Collection[str], run: Run) -> Iterator[Tuple[str, str]]:
    """Yield each static address, as it is written, that NetworkManager gives these interfaces, with its profile."""
    nmcli = ["nmcli", "--escape", "no", "--get-values"]
    active = run([*nmcli, "UUID,AUTOCONNECT,DEVICE,FILENAME", "connection", "show", "--active"])
    for uuid, name, path in re.findall(r"(?m)^([^:\n]+):yes:([^:\n]+):(.*)$", active):
        if name in interfaces and _survives_reboot(path):
            addresses = run([*nmcli, "ipv4.addresses,ipv6.addresses", "connection", "show", uuid])
            for address in re.split(r"[,\n]", addresses):
                yield address, uuid


def network_manager_ipv4(run: Run) -> Iterator[str]:
    """Yield the IPv4 addresses of the active profiles that start at boot, and those in their DHCP leases."""
    active = run(["nmcli", "--get-values", "UUID,AUTOCONNECT,FILENAME", "connection", "show", "--active"])
    for uuid, path in re.findall(r"(?m)^([^:\n]+):yes:(.*)$", active):
        # NetworkManager generates the profiles for plain DHCP again, so the lease of an unsaved one counts too.
        fields = "ipv4.addresses,DHCP4" if _survives_reboot(path) else "DHCP4"
        yield from re.findall(IPV4, run(["nmcli", "--get-values", fields, "connection", "show", uuid]))
