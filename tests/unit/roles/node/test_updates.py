# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration that excludes the engines from automatic updates, parsed as needrestart and apt parse it."""

from __future__ import annotations

import subprocess

import pytest
from ansible.plugins.filter.core import comment
from jinja2 import Environment

from tests.unit.interpreter import ROOT

# The logic of needrestart: the first pattern that matches a unit decides whether it is restarted.
RESTARTED = """
our %nrconf = (override_rc => {qr(^dbus) => 0});
do $ARGV[0]; die $@ if $@;
for my $re (keys %{$nrconf{override_rc}}) { exit !$nrconf{override_rc}->{$re} if $ARGV[1] =~ /$re/ }
"""


def written(folder, name):
    environment = Environment()
    environment.filters["comment"] = comment
    template = environment.from_string((ROOT / f"templates/node/{name}.j2").read_text())
    (folder / name).write_text(template.render(ansible_managed="managed") + "\n")
    return folder / name


@pytest.mark.parametrize(
    ("unit", "restarted"),
    [
        ("corosync.service", False),
        ("pacemaker.service", False),
        ("keepalived.service", False),
        ("cloudvip-vrrp.service", False),
        ("dbus.service", False),
        ("nginx.service", True),
        ("corosync-qnetd.service", True),
    ],
)
def test_needrestart_is_configured_to_skip_the_cluster_daemons_and_no_other_unit(
    unit: str, restarted: bool, tmp_path
) -> None:
    path = written(tmp_path, "needrestart.conf")

    done = subprocess.run(["perl", "-e", RESTARTED, str(path), unit], check=False, capture_output=True, text=True)

    assert done.stderr == ""
    assert (done.returncode == 0) == restarted


def test_unattended_upgrades_skip_the_packages_of_the_cluster_software(tmp_path) -> None:
    path = written(tmp_path, "apt.conf")

    shown = subprocess.run(
        ["apt-config", "dump", "Unattended-Upgrade::Package-Blacklist"],
        env={"APT_CONFIG": str(path), "PATH": "/usr/bin:/bin"},
        check=True,
        capture_output=True,
        text=True,
    ).stdout

    assert '"^corosync$"' in shown
    assert '"^keepalived$"' in shown
