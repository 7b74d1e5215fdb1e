# SPDX-License-Identifier: GPL-3.0-or-later
"""systemd computes a boot with all our units and drop-ins, beside cloud-init.

A further unit can only add cycles, so one boot has every engine, network manager and firewall at once.
"""

import re

import pytest
from cloudvip.report.doctor import boot, doctor
from cloudvip.report.verdict import NodeVerdict

from tests.unit.interpreter import ROOT

DROP_INS = {
    "cloudvip.conf": "keepalived",
    "corosync.service.conf": "corosync",
    "pacemaker.service.conf": "pacemaker",
    "service.conf": "haproxy",
}
EARLY = "DefaultDependencies=no"
# The ordering dependencies of the packages' units. systemd's own units, with systemd-networkd, come from this machine.
PACKAGES = {
    "corosync": "After=network-online.target",
    "pacemaker": "After=network.target time-sync.target dbus.service corosync.service",
    "keepalived": "After=network-online.target",
    "haproxy": "After=network-online.target",
    "NetworkManager": "After=network-pre.target dbus.service;Before=network.target",
    "NetworkManager-wait-online": "After=NetworkManager.service;Before=network-online.target",
    "cloud-final": "After=network-online.target multi-user.target",
}
CLOUD_INIT = f"{EARLY};Before=network-online.target;After=cloud-init-local.service systemd-networkd-wait-online.service"
FIREWALL = "After=local-fs.target systemd-modules-load.service;Before=network-pre.target"
# Debian's firewalld has a cycle with cloud-init by itself, so the role firewall refuses to enable it.
DEBIAN = {
    "cloud-init-local": f"{EARLY};Before=network-pre.target sysinit.target",
    "cloud-init": f"{CLOUD_INIT} networking.service;Before=sysinit.target",
    "networking": f"{EARLY};After=local-fs.target network-pre.target;Before=network.target network-online.target",
    **dict.fromkeys(("nftables", "netfilter-persistent", "ufw"), f"{EARLY};{FIREWALL}"),
}
ENTERPRISE = {
    "cloud-init-local": f"{EARLY};After=dbus.socket;Before=network-pre.target",
    "cloud-init": f"{CLOUD_INIT} NetworkManager-wait-online.service",
    **dict.fromkeys(("nftables", "iptables", "firewalld"), FIREWALL),
}


def cycles(directory, family):
    files = {
        f"{name}.service": f"[Unit];{order};[Service];ExecStart=/bin/true".replace(";", "\n")
        for name, order in {**PACKAGES, **family}.items()
    }
    for template in (ROOT / "templates").glob("*/*.j2"):
        text, name = re.sub(r"\{[{%#].*?[}%#]\}", "", template.read_text()), template.stem.replace("@", "@peer")
        if "[Unit]" in text:
            files[f"{DROP_INS[name]}.service.d/ours.conf" if name.endswith(".conf") else name] = text
    units = " ".join(name for name in files if "/" not in name)
    files["multi-user.target.d/all.conf"] = f"[Unit]\nWants={units} network.target systemd-networkd-wait-online.service"
    for name, text in files.items():
        (directory / name).parent.mkdir(exist_ok=True)
        (directory / name).write_text(text)
    return boot.cycles([str(directory), "/lib/systemd/system"])


@pytest.mark.parametrize("family", [DEBIAN, ENTERPRISE], ids=["Debian", "Enterprise Linux"])
def test_cloudvips_systemd_units_cause_no_ordering_cycle_at_boot(tmp_path, family):
    assert cycles(tmp_path, family) == []


@pytest.mark.parametrize(
    ("unit", "order", "remedy"),
    [
        ("firewalld", FIREWALL, "use another firewall"),
        # This cycle shows that the router starts before each network manager, and so stops after it.
        ("mine", f"{EARLY};After=network-pre.target;Before=cloudvip-router.service", "remove one"),
        ("mine", "After=cloud-final.service;Before=cloud-final.service", ""),
    ],
)
def test_doctor_reports_a_systemd_ordering_cycle_that_involves_the_clusters_units(
    bench, monkeypatch, tmp_path, unit, order, remedy
):
    found = cycles(tmp_path, {**DEBIAN, unit: order})
    monkeypatch.setattr(boot, "_cached_cycles", lambda _: found)
    bench.amend(site={"engine": "pacemaker"})

    remedies = [each.remedy for each in NodeVerdict(doctor(bench.mover)).defects if each.subject == "boot"]

    assert found
    assert [text[: len(remedy)] for text in remedies] == ([remedy] if remedy else [])
