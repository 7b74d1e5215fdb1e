# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of a node's addresses a reboot would restore."""

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network import persistence

OWN = "192.0.2.5"
DURING_BOOT, LATER = 8.0, 600.0
SAVED, UNSAVED = "/etc/NetworkManager/system-connections/", "/run/NetworkManager/system-connections/"
PROFILE = {"DEVICE,STATE": "ens5:connected\n", "ipv4.addresses": f"{OWN}/24\n"}


@pytest.fixture
def read(monkeypatch):
    """Examine a node whose boot took 20 s. `outputs` maps a part of a command line to the command's output."""

    def read(outputs, added=LATER, networkd=""):
        def run(argv):
            known = {"multi-user.target": "20000000\n", **outputs}
            return next((output for part, output in known.items() if part in " ".join(argv)), "")

        monkeypatch.setattr(persistence, "creation_times", lambda: {OWN: added})
        return persistence.read(run, {"ens5": {OWN}}, "DEVICE,STATE" in outputs, networkd)

    return read


TRANSIENT = {
    "no network manager": {},
    "NetworkManager only watches": {**PROFILE, "DEVICE,STATE": "ens5:connected (externally)\n"},
    "no autoconnect": {**PROFILE, "--active": f"id:no:{SAVED}ens5.nmconnection\n"},
    "an unsaved profile": {**PROFILE, "--active": f"id:yes:{UNSAVED}ens5.nmconnection\n"},
    "a profile with another address": {**PROFILE, "--active": f"id:yes:{SAVED}x\n", "ipv4.addresses": f"{OWN}0/24\n"},
}
PERSISTENT = {
    "a saved profile": {**PROFILE, "--active": f"id:yes:{SAVED}ens5.nmconnection\n"},
    "netplan": {**PROFILE, "--active": f"id:yes:{UNSAVED}netplan-ens5.nmconnection\n"},
    "DHCP": {**PROFILE, "--active": f"id:yes:{UNSAVED}Wired connection 2\n", "DHCP4": f"DHCP4:ip_address = {OWN}\n"},
    "nm-cloud-setup": {**PROFILE, "nm-cloud-setup": "enabled\n"},
    "ifupdown": {"ifquery": "lo\nens5\n"},
    "the boot has not ended": {"multi-user.target": "0\n"},
}


@pytest.mark.parametrize("case", [*TRANSIENT, *PERSISTENT])
def test_an_address_added_after_boot_counts_as_lost_at_reboot_unless_a_network_manager_restores_it(read, case):
    assert read({**TRANSIENT, **PERSISTENT}[case]).transient == ({OWN} if case in TRANSIENT else set())


def test_an_address_from_a_boot_script_counts_as_surviving_a_reboot_but_one_from_oci_utils_does_not(read):
    assert read({}, DURING_BOOT).transient == set()
    assert read({"rule show": f"32765:\tfrom {OWN} lookup ort3\n"}, DURING_BOOT).transient == {OWN}


@pytest.mark.parametrize(
    ("setting", "origin", "transient"),
    [(f"Address={OWN}/24", "", set()), ("DHCP=yes", " (DHCP4 via 192.0.2.1)", set()), ("DHCP=yes", "", {OWN})],
)
def test_systemd_networkd_restores_only_its_own_addresses(read, tmp_path, setting, origin, transient):
    file = tmp_path / "ens5.network"
    file.write_text(f"[Network]\n{setting}\n")

    assert read({}, networkd=f"  Network File: {file}\n  Address: {OWN}{origin}\n").transient == transient


def test_routes_are_listed_for_an_interface_whose_address_a_reboot_would_lose(read):
    routes = "default via 203.0.113.1 dev ens3 \n198.51.100.0/24 via 192.0.2.1 dev ens5 \n"

    assert read({"route show": routes}).routes == {"ens5": ["198.51.100.0/24"]}
