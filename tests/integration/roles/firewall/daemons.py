# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes with the real ufw and the real firewalld, from the packages that `make .cache/firewalls` unpacks."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import pytest
from jinja2 import Environment, FileSystemLoader

from tests.integration.roles.firewall.hosts import Host
from tests.unit.interpreter import ROOT

UNPACKED = Path(os.environ.get("CLOUDVIP_TEST_FIREWALLS", ROOT / ".cache/firewalls"))
# An abstract socket belongs to the network namespace, so this is the node's own bus.
_BUS = "unix:abstract=system-bus"
_BUS_SETTINGS = f"""<busconfig><listen>{_BUS}</listen><policy context="default">
<allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>"""
_STATE = "org.fedoraproject.FirewallD1 /org/fedoraproject/FirewallD1 org.fedoraproject.FirewallD1 state"
_AWAIT = f"until busctl get-property {_STATE} | grep -E 'RUNNING|FAILED'; do sleep 0.1; done"


class PackagedHost(Host):
    """A node on which the unpacked programs appear to be installed."""

    def __init__(self, root: Path, provider: str) -> None:
        if not UNPACKED.exists():
            pytest.skip("needs ufw and firewalld: make .cache/firewalls")
        super().__init__(root, provider)
        # Debian 12 has some of ufw in /lib, which is a link to /usr/lib.
        (root / "usr/lib").mkdir(parents=True)
        (root / "usr/lib/ufw").symlink_to(UNPACKED / "lib/ufw")
        self.mounts += [f"-t overlay -o lowerdir={UNPACKED}/usr:{root}/usr:/usr none /usr"]
        self.mounts += [f"-t tmpfs none {directory}" for directory in ("/run", "/var/log")]


class UfwHost(PackagedHost):
    def __init__(self, root: Path) -> None:
        super().__init__(root, "ufw")

    def install_ufw(self, enabled: str) -> None:
        """Write ufw's files as its package has them."""
        shutil.copytree(UNPACKED / "usr/share/ufw/iptables", self.etc / "ufw", dirs_exist_ok=True)
        (self.etc / "ufw/applications.d").mkdir(exist_ok=True)
        (self.etc / "ufw/ufw.conf").write_text(f"ENABLED={enabled}\nLOGLEVEL=off\n")
        (self.etc / "default").mkdir(exist_ok=True)
        defaults = (UNPACKED / "etc/default/ufw").read_text()
        (self.etc / "default/ufw").write_text(defaults + 'IPT_SYSCTL=""\nIPT_MODULES=""\n')

    def boot(self) -> None:
        self.run("sh", "-ec", "nft flush ruleset; /lib/ufw/ufw-init start")


class FirewalldHost(PackagedHost):
    def __init__(self, root: Path) -> None:
        super().__init__(root, "firewalld")
        shutil.copy(UNPACKED / "etc/firewalld/firewalld.conf", self.etc / "firewalld")
        for name in ("zones", "ipsets"):
            (self.etc / "firewalld" / name).mkdir()
        (root / "bus.conf").write_text(_BUS_SETTINGS)
        self.environment["DBUS_SYSTEM_BUS_ADDRESS"] = _BUS
        self._daemons = ExitStack()

    @contextmanager
    def make(self) -> Iterator[Host]:
        with super().make(), self._daemons:
            yield self

    def _start(self, *argv: str) -> subprocess.Popen[bytes]:
        daemon = self._daemons.enter_context(subprocess.Popen(**self.command(*argv), stdout=subprocess.PIPE))
        self._daemons.callback(daemon.kill)
        return daemon

    def boot(self) -> None:
        self._daemons.close()
        self.run("nft", "flush", "ruleset")
        self._start("dbus-daemon", f"--config-file={self.root}/bus.conf", "--print-address").stdout.readline()
        self._start("firewalld", "--nofork", "--nopid")
        assert "RUNNING" in self.run("sh", "-c", _AWAIT)

    def rules(self) -> str:
        return self.run("nft", "--stateless", "list", "ruleset")

    def open(self, openings: dict[str, Any], release: Path | None = None) -> dict[str, Any]:
        """Write and load the policies as the role does, without the cost of a play."""
        routed = (openings["interfaces"] or ["far", "near"]) if openings["forward"] else []
        has_option = not release or (release / "plugins/module_utils/_bans.py").exists()
        options = {"release": release, "interfaces": routed, **({"openings": openings} if has_option else {})}
        found = self.module("firewalld_policies", check=True, policies={}, **options)
        if found.get("failed"):
            return found
        plan = {**openings, **found, "forwards_all": routed and not openings["interfaces"], "ports_priority": 100}
        plan["closed_zones"] = openings["interfaces"] and found["closed_zones"]
        options["interfaces"] = found.get("bound_interfaces", routed)
        templates = Environment(loader=FileSystemLoader((release or ROOT) / "templates/firewall"), trim_blocks=True)
        templates.filters["comment"] = lambda *_: ""
        policies = {
            name.removesuffix(".xml.j2"): templates.get_template(name).render({"__firewall_plan": plan})
            for name in sorted(templates.list_templates(["j2"]), key=lambda name: "bans" not in name)
            if name.endswith(".xml.j2")
        }
        routed_set = policies.pop("cloudvip-routed", "")
        if found.get("routed_entries"):
            (self.etc / "firewalld/ipsets/cloudvip-routed.xml").write_text(routed_set)
        if not found.get("stops_outgoing"):
            policies.pop("cloudvip-out", "")
        for name, text in policies.items():
            (self.etc / f"firewalld/policies/{name}.xml").write_text(text)
        return self.module("firewalld_policies", policies=policies, **options)

    def close(self) -> dict[str, Any]:
        paths = list(self.etc.glob("firewalld/policies/cloudvip-*"))
        for path in paths:
            path.unlink()
        return self.module("firewalld_policies", policies={path.stem: "" for path in paths})


def real_host(root: Path, provider: str) -> Host:
    """Return a node with the real programs of a firewall."""
    return (
        UfwHost(root) if provider == "ufw" else FirewalldHost(root) if provider == "firewalld" else Host(root, provider)
    )
