# SPDX-License-Identifier: GPL-3.0-or-later
"""The example of docs/services.md: nginx behind a public IP, from an empty tenancy to a failover that curl sees."""

from tests.integration.collection import package
from tests.lab.manual.story import blocks, commands, public_address, reader_of


def test_nginx_answers_at_the_same_public_address_after_a_power_cut(lab, tmp_path):
    package.checkout(tmp_path)
    reader = reader_of(lab, tmp_path, "lab up --topology empty")
    install, configure, ask, cut, *_ = blocks("services.md", "Example: nginx behind a public IP")
    # Without the drill, which would move the VIP.
    reader(commands("terraform.md", "Build the cluster").partition("ansible-playbook playbooks/drill.yml")[0])

    reader(install)
    output = reader(configure)
    address = f"address={public_address(output)}\n"

    assert "All is well" in output
    assert "X-Node: first1" in reader(address + ask)
    assert "X-Node: first2" in reader(address + cut)
