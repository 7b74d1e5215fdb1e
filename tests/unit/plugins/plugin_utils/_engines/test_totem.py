# SPDX-License-Identifier: GPL-3.0-or-later
"""`pacemaker_totem`: what reaches corosync.conf, what is refused, and what a running cluster does with a change."""

import re
from collections import defaultdict
from unittest.mock import MagicMock

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker.totem import OPTIONS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems, RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import totem
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.pacemaker import PacemakerPlanner
from hypothesis import given
from hypothesis import strategies as st

CONF = """# ours
totem {{
    cluster_name: web
{}}}
nodelist {{
    node {{
        name: n1
        nodeid: 1
        ring0_addr: 192.0.2.1
    }}
}}
"""
NODES = """nodelist.node.0.name (str) = n1
nodelist.node.0.nodeid (u32) = 1
nodelist.node.0.ring0_addr (str) = 192.0.2.1
"""


def conf(options):
    return CONF.format("".join(f"    {name}: {value}\n" for name, value in options.items()))


def plan(wanted, running=None, written=None, hostvars=None, unknown=()):
    """Return the planned changes of a member whose corosync runs with some options, or with None does not run."""
    cmap = "".join(f"totem.{name} (u32) = {value}\n" for name, value in (running or {}).items())
    service = {"state": "inactive" if running is None else "active", "enabled": True, "installed": False}
    state = {
        "key": "k",
        "new_key": {},
        "quorum": "",
        "resources": [],
        "references": [],
        "unknown_options": unknown,
        "conf": conf(written or running or {}),
        "running": "" if running is None else cmap + NODES,
        "services": defaultdict(lambda: service),
    }
    task = MagicMock(node="n1", hostvars=hostvars or {"n1": {}})
    task.variable_of.return_value = state
    task.render = lambda _name, values: conf(values["__pacemaker_totem"])
    role = PacemakerPlanner(task)
    role.model = {"cluster": "web", "engine": "pacemaker", "nodes": ["n1"], "groups": []}
    role.model["addresses"] = {"n1": "192.0.2.1"}
    role.input = {"totem": wanted, "token": 2000, "consensus": 600, "properties": {}, "shell": "pcs"}.get
    role.internal = {"mark": "# ours", "present_nodes": list(task.hostvars)}.get
    return role.corosync_changes(role.wanted_cluster())


def test_the_options_are_written_in_corosyncs_notation_and_in_a_fixed_order():
    wanted = {"join": "60", "block_unlisted_ips": False, "knet_compression_model": "ZLIB"}

    found = plan(wanted)["totem"]

    assert list(found.items()) == [("block_unlisted_ips", "no"), ("join", "60"), ("knet_compression_model", "zlib")]


@pytest.mark.parametrize(
    ("wanted", "expected"),
    [
        ({"token": 5000}, "set pacemaker_token"),
        ({"token_coefficient": 650}, "pacemaker_token alone"),
        ({"consensus": 5000}, "set pacemaker_consensus"),
        ({"interface": {"linknumber": 1}}, "cloudvip_interface"),
        ({"crypto_cipher": "none"}, "always uses knet with AES-256"),
        ({"jion": 60}, "did you mean 'join'"),
        ({"join": "60\n}\nquorum {"}, "a whole number from 30"),
        ({"}\nquorum {\nx": 1}, "expected an option of corosync's section totem"),
        ({"link_mode": "passive\n}"}, "passive or active or rr"),
        ({"join": 600}, "less than pacemaker_consensus, 600"),
        ({"token_retransmit": 2000}, "less than pacemaker_token, 2000"),
        ({"hold": 476}, "retransmit timeout, 476"),
        ({"token_retransmits_before_loss_const": 67}, "30 ms for each retransmission"),
        (["join"], "expected a mapping"),
    ],
)
def test_a_wrong_option_is_refused_with_the_way_out(wanted, expected):
    with pytest.raises(RefusalError, match=expected):
        plan(wanted)


def test_timers_just_within_their_limits_are_accepted():
    assert len(plan({"join": 599, "token_retransmits_before_loss_const": 66, "hold": 29})["totem"]) == 3


def test_a_refusal_does_not_show_a_key():
    with pytest.raises(RefusalError, match="authkey") as refusal:
        plan({"key": "c2VjcmV0", "keys": "c2VjcmV0"})

    assert "c2VjcmV0" not in str(refusal.value)


def test_options_that_differ_between_the_nodes_are_refused():
    hostvars = {"n1": {"pacemaker_totem": {"join": 60}}, "n2": {"pacemaker_totem": {"join": 70}}}
    role = PacemakerPlanner(MagicMock(hostvars=hostvars))
    role.nodes, role.input = list(hostvars), {"totem": {"join": 60}, "token": 2000, "consensus": 600}.get

    with pytest.raises(RefusalError, match=r"pacemaker_totem\.join of n2 = 70: expected 60 as on n1"):
        assert role.totem


_VALUES = st.one_of(st.none(), st.booleans(), st.integers(), st.floats(), st.text(), st.lists(st.text(), max_size=2))


@given(st.dictionaries(st.one_of(st.sampled_from(sorted(OPTIONS)), st.text(), st.integers()), _VALUES, max_size=4))
def test_any_input_gives_plain_lines_or_a_problem(wanted):
    problems = Problems()

    found = totem.parse(wanted, 2000, 600, problems)

    assert all(re.fullmatch(r"[a-z_]+: [a-z0-9-]+", f"{name}: {value}") for name, value in found.items())
    assert problems.messages or len(found) == len(wanted)


@pytest.mark.parametrize(
    ("wanted", "running", "written", "reloads"),
    [
        ({"join": 60, "netmtu": 1400}, {"join": 60, "netmtu": 1400}, None, False),
        ({"join": 60}, {}, None, True),
        ({}, {"join": 60}, None, True),
        pytest.param({"join": 60}, {}, {"join": 60}, True, id="a run was interrupted before the reload"),
    ],
)
def test_a_running_corosync_is_reloaded_until_it_has_the_options(wanted, running, written, reloads):
    assert plan(wanted, running, written)["needs_reload"] == reloads


@pytest.mark.parametrize(
    ("wanted", "running", "expected"),
    [({"netmtu": 1400}, {}, "= 1400: expected no such option"), ({}, {"netmtu": 1400}, "is not set: expected 1400")],
)
def test_an_option_that_corosync_cannot_reload_changes_only_while_corosync_is_stopped(wanted, running, expected):
    with pytest.raises(RefusalError, match=rf"(?s)pacemaker_totem\.netmtu {expected}.*systemctl stop corosync"):
        plan(wanted, running)

    assert list(plan(wanted, None, running)["totem"]) == list(wanted)


def test_an_option_that_a_nodes_corosync_would_ignore_is_refused_with_the_nodes_name():
    (problem,) = totem.ignored(["join", "ip_dscp"], {"n1": ["ip_dscp"], "n2": ["knet_mtu"], "n3": ["ip_dscp"]})
    assert problem.startswith("pacemaker_totem.ip_dscp: expected no such option, because the corosync of n1 and n3 ")

    assert plan({"join": 60}, unknown=["ip_dscp"])["totem"] == {"join": "60"}
    with pytest.raises(RefusalError, match="the corosync of n1 is too old"):
        plan({"ip_dscp": 46}, unknown=["ip_dscp"])
