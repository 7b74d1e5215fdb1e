# SPDX-License-Identifier: GPL-3.0-or-later
"""What an earlier release has saved of a lab is what this one would have saved. The release's own code writes it."""

import asyncio
import dataclasses
import subprocess
import sys

import pytest

from lab import saved_formats
from lab.cloud.state import Cloud
from lab.cloud.state.network import NullEffects
from tests.unit.interpreter import ROOT

SAVE = """
import pickle, sys
from lab import saved, topology
from lab.aws import account
from lab.cloud.state.network import NullEffects
from lab.cloud.state import Cloud
from lab.openstack.metadata import Server
shape = topology.load(sys.argv[1])
cloud = Cloud(shape, NullEffects())
fields = len(Server.__dataclass_fields__)
other = (getattr(account, "furnish", None) or account.create_account)(topology.load("nat")), Server(*[""] * fields)
sys.stdout.buffer.write(f"{saved.FORMAT}\\n".encode() + pickle.dumps((shape, {**cloud.export(), "other": other})))
"""
RELEASES = {"3752d82d": 1, "514825ec": 2}


@pytest.fixture(scope="module", params=RELEASES)
def release(request, tmp_path_factory):
    directory = tmp_path_factory.mktemp(request.param)
    # In CI, this test runs as an ordinary user, who does not own the checkout.
    git = ["git", "-c", f"safe.directory={ROOT}"]
    archive = subprocess.check_output([*git, "archive", request.param, "lab"], cwd=ROOT)
    subprocess.run(["tar", "--extract"], input=archive, cwd=directory, check=True)
    return request.param, directory


def restored(release, name):
    commit, directory = release
    written, _, content = subprocess.check_output([sys.executable, "-c", SAVE, name], cwd=directory).partition(b"\n")
    assert saved_formats.version_of(written.decode()) == RELEASES[commit]
    return saved_formats.load(content, RELEASES[commit])


@pytest.mark.parametrize("name", ["customers", str(ROOT / "tests/lab/support/topologies/servers.yml")])
def test_a_saved_lab_opens_with_all_fields_and_its_cloud_delivers_packets(release, name):
    shape, exported = restored(release, name)

    # If this fails for a class that has changed, raise FORMAT and add a migration.
    for record in saved_formats._records((shape, exported)):  # noqa: SLF001
        names = [each.name for each in dataclasses.fields(record)]
        assert (set(vars(record)) - set(names), [each for each in names if not hasattr(record, each)]) == (set(), [])
    cloud = Cloud(shape, NullEffects())
    asyncio.run(cloud.load(exported))
    versions = {4, 6} if any(subnet.ipv6 for subnet in shape.subnets) else {4}
    ports = [port for port in cloud.view().ports if shape.instance(port.instance).is_node]
    assert ports
    assert all({each.peer.version for each in port.sends} == versions for port in ports)


@pytest.mark.parametrize("written", ["0123456789ab", saved_formats.FORMAT + 1, 0, None, [], "2"])
def test_an_unknown_or_later_format_has_no_version(written):
    assert saved_formats.version_of(written) is None
