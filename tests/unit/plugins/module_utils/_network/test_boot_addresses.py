# SPDX-License-Identifier: GPL-3.0-or-later
"""The static addresses that each network manager would configure at boot."""

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import boot_addresses

from tests.unit.plugins.module_utils._network.test_l2 import HOST

KEYFILE = "/etc/NetworkManager/system-connections/a.nmconnection"


def test_networkd_counts_with_the_file_that_an_interface_uses(tmp_path):
    own, loopback = tmp_path / "eth0.network", tmp_path / "lo.network"
    own.write_text(
        "Address=10.0.0.50/24\nAddress = 2001:DB8:0::50/64\n#Address=10.0.0.51/24\nDNS=10.0.0.53\nAddress=\n"
    )
    loopback.write_text("Address=10.0.0.52/32\n")
    host = HOST._replace(network_files={"eth0": str(own), "lo": str(loopback), "eth1": str(tmp_path / "deleted")})

    found = boot_addresses.read(host, ["eth0", "eth1"], lambda _: "")

    assert found == {"10.0.0.50": str(own), "2001:db8::50": str(own)}


def test_ifupdown_counts_with_the_aliases_of_an_interface_but_not_those_of_lo():
    found = boot_addresses.read(HOST, ["eth0"], lambda _: "eth0:1 10.0.0.50\nlo:0 10.0.0.52\neth0.7 10.0.7.50\n")

    assert list(found) == ["10.0.0.50"]
    assert "iface eth0:1" in found["10.0.0.50"]


@pytest.mark.parametrize(
    ("profile", "counts"),
    [
        (f"u1:yes:eth0:{KEYFILE}", True),
        ("u1:yes:eth0:/run/NetworkManager/system-connections/netplan-eth0.nmconnection", True),
        ("u1:yes:eth0:/run/NetworkManager/system-connections/eth0.nmconnection", False),
        (f"u1:no:eth0:{KEYFILE}", False),
        (f"u1:yes:dummy0:{KEYFILE}", False),
    ],
)
def test_network_manager_counts_with_the_profile_that_an_interface_gets_at_boot(profile, counts):
    outputs = {"--active": profile + "\n", "u1": "10.0.0.11/24, 10.0.0.50/24\n2001:db8::50/64\n"}
    host = HOST._replace(network_managers=["NetworkManager"])

    found = boot_addresses.read(host, ["eth0"], lambda argv: outputs.get(argv[-1], ""))

    assert list(found) == (["10.0.0.11", "10.0.0.50", "2001:db8::50"] if counts else [])
