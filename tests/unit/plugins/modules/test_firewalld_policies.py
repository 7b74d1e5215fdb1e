# SPDX-License-Identifier: GPL-3.0-or-later
"""When firewalld may be reloaded, and which interfaces are removed from their zone."""

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.firewalld_policies import Firewalld

THEIRS = "theirs (active)\n  ports: {}\n"


class Module:
    """A fake module whose firewalld lists our policy as permanent, but fails when asked for its settings."""

    def __init__(self, saved_port):
        self.answers = {
            "--list-all-policies": "cloudvip-forward (active)\n  ports: 1/tcp\n\n" + THEIRS.format("80/tcp"),
            "--permanent --get-policies": "cloudvip-forward theirs\n",
            "--permanent --info-policy=theirs": THEIRS.format(saved_port),
            "--version": "2.1.0\n",
        }

    def run_command(self, argv, **_):
        question = " ".join(argv[1:]) or argv[0]
        if question in ("--permanent --list-all-policies", "--permanent --info-policy=cloudvip-forward"):
            return 139, "", "Error: INVALID_POLICY: cloudvip-forward"
        return 0, self.answers.get(question, ""), ""

    def get_bin_path(self, name):
        return name

    def fail_json(self, msg):
        pytest.fail(msg)


@pytest.mark.parametrize(("saved_port", "may_reload"), [("80/tcp", True), ("443/tcp", False)])
def test_unsaved_runtime_changes_prevent_a_firewalld_reload_only_in_policies_that_are_not_ours(saved_port, may_reload):
    assert Firewalld(Module(saved_port)).runtime_is_permanent(["cloudvip-forward"]) is may_reload


@pytest.mark.parametrize("version", ["1.3.4", "2.3.1"])
@pytest.mark.parametrize(
    ("program", "foreign"),
    [("", ""), ("iptables-save", "-A DOCKER-USER -j DROP"), ("ip6tables-save", "-A Bare -j DROP")],
)
def test_iptables_rules_count_as_lost_by_a_reload_unless_firewalld_has_them_as_permanent_direct_rules(
    version, program, foreign
):
    module = Module("80/tcp")
    answers = module.answers
    answers.update({"--version": version, "iptables-save": "-A INPUT -j LOG\n-A OUTPUT -j Bare\n-A Bare -j DROP\n"})
    answers[program] = answers.get(program, "") + foreign
    for direct in ("--direct", "--permanent --direct"):
        answers[f"{direct} --get-all-rules"] = "ipv4 filter INPUT 0 -j LOG"
        answers[f"{direct} --get-all-passthroughs"] = (
            "ipv4 -N Bare\nipv4 -t filter -I OUTPUT -j Bare\nipv4 -A Bare -j DROP"
        )

    assert [line.split()[0] for line in Firewalld(module).lost_by_reload()] == (["1"] if foreign else [])


class Bus:
    """A fake firewalld whose default zone has the interface `gone` only permanently and `automatic` only at runtime."""

    def __init__(self, check_mode):
        self.check_mode, self.removed = check_mode, []

    def run_command(self, argv, **_):
        method, *words = argv[5:]
        if method == "removeInterface":
            self.removed.append((argv[4].partition("FirewallD1.")[2], words[-1]))
        answers = {
            "getDefaultZone": 's "public"',
            "getActiveZones": 'a{sa{sas}} 2 "dmz" 1 "interfaces" 1 "moved" "public" 1 "interfaces" 2 "pod" "automatic"',
            "getZoneByName": 'o "/zone/0"',
            "getSettings2": 'a{sv} 2 "interfaces" as 3 "pod" "gone" "stays" "forward" b true',
        }
        return 0, answers.get(method, ""), ""


@pytest.mark.parametrize("check_mode", [False, True])
def test_an_interface_no_longer_in_use_is_unbound_only_if_it_is_permanently_in_the_default_zone(check_mode):
    bus = Bus(check_mode)

    changes = Firewalld(bus).unbind(["pod", "gone", "automatic", "moved"])

    assert changes == ["remove pod from the zone public\n", "remove gone from the zone public\n"]
    assert bus.removed == ([] if check_mode else [("zone", "pod"), ("config.zone", "pod"), ("config.zone", "gone")])
