# SPDX-License-Identifier: GPL-3.0-or-later
"""Write static network configuration to a node's disk, as an OS installer does: NetworkManager or systemd-networkd."""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import IPv4Address, IPv4Interface
from pathlib import Path
from typing import NamedTuple

_UNITS = Path("etc/systemd/system")


class Interface(NamedTuple):
    name: str
    address: IPv4Interface
    gateway: IPv4Address | None


def install(root: Path, interfaces: Sequence[Interface]) -> None:
    """Write the interfaces' configuration below `root`. Does nothing if the disk has been booted before."""
    # systemd writes the machine ID at the first boot.
    if (root / "etc/machine-id").read_text(encoding="ascii").strip():
        return
    # A machine set up by an OS installer has no cloud-init. Debian's cloud-init would also form a systemd ordering
    # cycle with firewalld and systemd-networkd.
    if (root / "etc/cloud").exists():
        (root / "etc/cloud/cloud-init.disabled").touch()
    if (root / "usr/sbin/NetworkManager").exists():
        for interface in interfaces:
            file = root / f"etc/NetworkManager/system-connections/{interface.name}.nmconnection"
            file.write_text(_keyfile(interface), encoding="ascii")
            file.chmod(0o600)
    else:
        for interface in interfaces:
            file = root / f"etc/systemd/network/{interface.name}.network"
            file.write_text(_network(interface), encoding="ascii")
        _enable(root, "systemd-networkd.service", "multi-user.target")
        # Unmask systemd-networkd-wait-online. The node image masks it, because most nodes run no network manager.
        (root / _UNITS / "systemd-networkd-wait-online.service").unlink(missing_ok=True)
        _enable(root, "systemd-networkd-wait-online.service", "network-online.target")


def _enable(root: Path, unit: str, target: str) -> None:
    link = root / _UNITS / f"{target}.wants" / unit
    link.parent.mkdir(exist_ok=True)
    link.symlink_to(f"/lib/systemd/system/{unit}")


def _keyfile(interface: Interface) -> str:
    gateway = f",{interface.gateway}" if interface.gateway else ""
    return (
        f"[connection]\nid={interface.name}\ntype=ethernet\ninterface-name={interface.name}\n"
        f"[ipv4]\nmethod=manual\naddress1={interface.address}{gateway}\n"
    )


def _network(interface: Interface) -> str:
    gateway = f"Gateway={interface.gateway}\n" if interface.gateway else ""
    return f"[Match]\nName={interface.name}\n\n[Network]\nAddress={interface.address}\n{gateway}"
