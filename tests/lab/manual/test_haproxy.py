# SPDX-License-Identifier: GPL-3.0-or-later
"""The example of docs/installation.md: two hosts with HAProxy in a plain network, from bare nodes to a failover."""

import contextlib
import subprocess
import sys

import yaml

from lab.paths import client_netns
from tests.integration.collection import package
from tests.lab.manual.story import blocks
from tests.lab.support.lab import ROOT

EXAMPLE = "installation.md", "Example: two hosts with HAProxy"


def write_the_pages_files(clone):
    """Write the example's files, and the lab's login. The first line of each file is a comment with its path."""
    for block in blocks(*EXAMPLE, language="yaml"):
        path = clone / block.partition("\n")[0].removeprefix("# ")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(block)
    access = yaml.safe_load((ROOT / "inventory/lab-l2/group_vars/all.yml").read_text())
    with (clone / "inventory/mine/group_vars/web.yml").open("a") as variables:
        yaml.safe_dump(access, variables)


@contextlib.contextmanager
def application(directory):
    """Run the web server behind HAProxy, on the lab's client with the address that the page names."""
    server = [sys.executable, "-m", "http.server", "8080", "--bind", "10.20.1.100", "--directory", directory]
    argv = ["ip", "netns", "exec", client_netns("neighbour"), *server]
    with subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


def test_the_vip_moves_in_a_drill_and_returns_when_haproxy_stops(lab, tmp_path, tmp_path_factory):
    package.checkout(tmp_path)
    write_the_pages_files(tmp_path)
    build, drill, failure = blocks(*EXAMPLE)
    lab.up("--cloud", "none")

    def reader(commands):
        return lab.shell(f"cd {tmp_path}\n{commands}", ANSIBLE_CONFIG=str(tmp_path / "ansible.cfg")).lower()

    with application(tmp_path_factory.mktemp("site")):
        built = reader(build)
        assert "all is well" in built
        assert "x-node: n1" in built
        assert "x-node: n2" in reader(drill)
        assert "x-node: n1" in reader(failure)
