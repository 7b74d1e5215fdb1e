# SPDX-License-Identifier: GPL-3.0-or-later
"""site.yml and vips.yml are one pipeline, which takes a short path if only the VIPs differ."""

import pytest

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine")]

SITE, VIPS = "site.yml", "playbooks/vips.yml"
FIRST, SECOND = "10.10.1.51", "10.10.1.52"


def takes_the_short_path(cluster, playbook):
    """Run a playbook, which must prove the takeover on either path."""
    output = cluster.run(playbook).output
    assert "[cloudvip.ha.vip_agent : Examine | " in output, output
    return "tasks/prepare.yml" not in output


def carriers(cluster, address):
    return [node for node in cluster.nodes if address in cluster.lab.addresses(node)]


def test_both_playbooks_add_and_remove_a_vip_on_the_short_path_unless_a_node_has_drifted(two):
    two.spoil()
    holder, before = two.holder, two.lab.holders()
    first, second = {"name": "first", "address": f"{FIRST}/24"}, {"name": "second", "address": f"{SECOND}/24"}

    for playbook, vip, address in ((SITE, first, FIRST), (VIPS, second, SECOND)):
        two.settings["cloudvip_vips"].append(vip)
        assert takes_the_short_path(two, playbook)
        assert (two.lab.holders()[address], carriers(two, address)) == (holder, [holder])

    first["state"] = "absent"
    assert takes_the_short_path(two, SITE)

    second["state"] = "absent"
    two.lab.sh(two.standby, "systemctl disable --now cloudvip-token.timer")
    assert not takes_the_short_path(two, VIPS)
    two.everywhere("systemctl is-active cloudvip-token.timer")
    assert (two.lab.holders(), carriers(two, FIRST), carriers(two, SECOND)) == (before, [], [])

    first["state"], two.settings["cloudvip_profile"] = "present", "balanced"
    refused = two.play(VIPS)
    assert "cloudvip_profile = 'balanced'" in refused.output, refused.story
    assert (refused.returncode, set(refused.changed.values()), two.lab.holders()) == (2, {0}, before)
