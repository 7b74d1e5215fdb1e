# SPDX-License-Identifier: GPL-3.0-or-later
"""The timers and the shape of corosync.conf."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml
from jinja2 import Environment, FileSystemLoader, StrictUndefined
from jinja2.nativetypes import NativeEnvironment

from tests.unit.roles.fake_nodes import CONFIGURING, Nodes

ROOT = Path(__file__).parents[4]
ROLE = ROOT / "roles/pacemaker"
DEFAULTS = yaml.safe_load((ROLE / "defaults/main.yml").read_text())
VARS = yaml.safe_load((ROLE / "vars/main.yml").read_text())
PROFILES = VARS["__pacemaker_profiles"]


def default(name: str, **inputs: Any) -> Any:
    return NativeEnvironment(undefined=StrictUndefined).from_string(DEFAULTS[name]).render(**inputs)


def rendered(nodes: int, profile: str, device: str = "") -> str:
    names = [f"n{index}" for index in range(1, nodes + 1)]
    token = default("pacemaker_token", __pacemaker_profiles=PROFILES, pacemaker_profile=profile)
    environment = Environment(loader=FileSystemLoader(ROLE / "templates"), trim_blocks=True, undefined=StrictUndefined)
    environment.filters["comment"] = lambda text: f"# {text}"
    return environment.get_template("corosync.conf.j2").render(
        ansible_managed="managed",
        pacemaker_nodes=names,
        pacemaker_model={
            "cluster": "vrouters",
            "addresses": {name: f"192.0.2.{index}" for index, name in enumerate(names, 11)},
            "groups": [{"name": "main"}, {"name": "other"}],
        },
        pacemaker_quorum_address="192.0.2.99",
        __pacemaker_quorum_device=device,
        __pacemaker_ids={name: index * 10 for index, name in enumerate(names, 1)},
        __pacemaker_mark=VARS["__pacemaker_mark"],
        pacemaker_token=token,
        pacemaker_consensus=default(
            "pacemaker_consensus", pacemaker_token=token, pacemaker_nodes=names, __pacemaker_quorum_device=device
        ),
    )


def value(text: str, key: str) -> int:
    (found,) = re.findall(rf"^ *{key}: (\d+)$", text, re.MULTILINE)
    return int(found)


@pytest.mark.parametrize("profile", PROFILES)
def test_two_nodes_agree_faster_than_the_token(profile: str) -> None:
    text = rendered(2, profile)

    # Longer than the join timeout of 50 ms and shorter than the token is what corosync.conf(5) calls safe.
    assert 50 < value(text, "consensus") < value(text, "token")
    assert value(text, "two_node") == 1


@pytest.mark.parametrize("profile", PROFILES)
def test_two_nodes_leave_a_quorum_device_time_to_decide(profile: str) -> None:
    alone, text = rendered(2, profile), rendered(2, profile, "witness")

    assert 50 < value(text, "consensus") <= value(alone, "consensus") - 150


@pytest.mark.parametrize("nodes", [3, 16])
@pytest.mark.parametrize("profile", PROFILES)
def test_more_nodes_need_a_consensus_above_the_token(profile: str, nodes: int) -> None:
    text = rendered(nodes, profile)

    assert value(text, "consensus") >= 1.2 * value(text, "token")
    assert "two_node" not in text


@pytest.mark.parametrize("profile", PROFILES)
def test_the_pings_follow_the_token(profile: str) -> None:
    text = rendered(3, profile)

    assert value(text, "knet_ping_interval") * 4 == value(text, "token")
    assert value(text, "knet_ping_timeout") * 2 == value(text, "token")
    assert value(text, "token_coefficient") == 0


def test_the_traffic_is_encrypted() -> None:
    text = rendered(2, "fast")

    assert all(line in text for line in ("transport: knet\n", "crypto_cipher: aes256\n", "crypto_hash: sha256\n"))


def test_each_node_has_its_name_address_and_number() -> None:
    nodes = re.findall(r"node \{\n +name: (\S+)\n +nodeid: (\d+)\n +ring0_addr: (\S+)\n", rendered(3, "fast"))

    assert nodes == [("n1", "10", "192.0.2.11"), ("n2", "20", "192.0.2.12"), ("n3", "30", "192.0.2.13")]


def test_the_braces_match() -> None:
    text = rendered(3, "balanced")

    assert text.count("{") == text.count("}") == 8


@pytest.mark.parametrize(("profile", "timeout"), [("fast", 1250), ("balanced", 2000), ("tolerant", 10000)])
def test_a_quorum_device_gives_a_silent_node_up_when_the_others_do(profile: str, timeout: int) -> None:
    text = rendered(2, profile, "qd1")

    # Corosync does not start with both.
    assert "two_node" not in text
    assert (value(text, "expected_votes"), value(text, "wait_for_all")) == (3, 1)
    assert value(text, "timeout") == timeout
    assert "exec_holder: /usr/bin/test -e /run/cloudvip/claimed-main.json\n" in text
    assert text.count("{") == text.count("}")


def test_half_of_four_nodes_and_the_device_may_start() -> None:
    assert "wait_for_all" not in rendered(4, "fast", "qd1")


NAMES = ("n1", "n2", "n3")
RELOADED = "corosync-cfgtool -R"


@pytest.fixture
def nodes(tmp_path: Path) -> Nodes:
    return Nodes(tmp_path, NAMES)


def model(*names: str) -> dict[str, Any]:
    return {
        "engine": "pacemaker",
        "cluster": "web",
        "nodes": list(names),
        "addresses": {name: f"192.0.2.1{name[-1]}" for name in names},
        "groups": [{"name": "main"}],
    }


def configure(nodes: Nodes, *names: str, **variables: Any) -> tuple[int, list[str]]:
    """Configure the cluster of these nodes; what that changed, and who has given the word to reload."""
    nodes.names = names
    good, changed, output = nodes.play(
        "pacemaker",
        "plan",
        "key",
        "configure",
        **CONFIGURING,
        cloudvip_model=model(*names),
        cloudvip_nodes=list(names),
        **variables,
    )
    assert good, output
    return changed, [call for call in nodes.calls() if call.endswith(RELOADED)]


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> Path:
    nodes = Nodes(tmp_path_factory.mktemp("built"), NAMES)
    assert configure(nodes, "n1", "n2")[1] == []
    return nodes.root


@pytest.fixture
def pair(nodes: Nodes, built: Path) -> Nodes:
    """The nodes with a cluster of n1 and n2, which does not run yet."""
    for name in ("n1", "n2"):
        shutil.copytree(built / name, nodes.root / name, dirs_exist_ok=True)
    nodes.names = ("n1", "n2")
    return nodes


def conf(nodes: Nodes, name: str) -> Path:
    return nodes.root / name / "etc/corosync/corosync.conf"


def ids(nodes: Nodes) -> list[dict[str, int]]:
    """The node ids that each node has in its file."""
    found = [re.findall(r"name: (\S+)\n +nodeid: (\d+)\n", conf(nodes, name).read_text()) for name in nodes.names]
    return [{name: int(number) for name, number in pairs} for pairs in found]


@pytest.mark.thorough
def test_a_node_keeps_its_id_while_others_come_and_go(nodes: Nodes) -> None:
    configure(nodes, "n1", "n2", "n3")
    assert ids(nodes) == [{"n1": 1, "n2": 2, "n3": 3}] * 3
    assert configure(nodes, "n3", "n1", "n2")[0] == 3
    assert configure(nodes, "n3", "n1", "n2")[0] == 0

    configure(nodes, "n3", "n1")
    assert ids(nodes) == [{"n3": 3, "n1": 1}] * 2
    assert "two_node" in conf(nodes, "n1").read_text()

    # The others have gone on without it: it comes back as a new one.
    configure(nodes, "n2", "n1", "n3")
    assert ids(nodes) == [{"n1": 1, "n2": 4, "n3": 3}] * 3


@pytest.mark.thorough
def test_a_new_node_gets_an_id_that_no_member_has(pair: Nodes) -> None:
    conf(pair, "n3").parent.mkdir()
    conf(pair, "n3").write_text(
        "nodelist {\n\tnode {\n\t\tname: n1\n\t\tnodeid: 9\n\t\tring0_addr: 192.0.2.99\n\t}\n}\n"
    )

    configure(pair, "n3", "n1", "n2")

    assert ids(pair) == [{"n1": 1, "n2": 2, "n3": 3}] * 3


def test_members_that_do_not_agree_are_left_as_they_are(pair: Nodes) -> None:
    before = conf(pair, "n2").read_text()
    conf(pair, "n2").write_text(before.replace("nodeid: 2", "nodeid: 7"))

    good, changed, output = pair.play(
        "pacemaker",
        "plan",
        "key",
        "configure",
        **CONFIGURING,
        cloudvip_model=model("n1", "n2"),
        cloudvip_nodes=["n1", "n2"],
    )

    assert (good, changed) == (False, 0)
    assert "corosync.conf of n2 has nodeid 7 for n2, that of another member 2 for n2" in output


def test_a_change_is_taken_up_by_one_word(pair: Nodes) -> None:
    pair.run("corosync.service")

    assert configure(pair, "n1", "n2", pacemaker_token=1500) == (3, [f"n1 {RELOADED}"])
    assert configure(pair, "n1", "n2", pacemaker_token=1500) == (0, [])


def test_a_file_that_was_late_is_taken_up_too(pair: Nodes) -> None:
    pair.run("corosync.service")
    conf(pair, "n2").write_text(conf(pair, "n2").read_text().replace("token: 2000", "token: 1000"))

    assert configure(pair, "n1", "n2") == (2, [f"n2 {RELOADED}"])


def test_a_file_that_corosync_was_never_told_of_is_taken_up(pair: Nodes) -> None:
    """An earlier run may have ended before the reload."""
    pair.run("corosync.service")
    before = conf(pair, "n2").read_text().replace("token: 2000", "token: 1000")
    (pair.root / "n2/corosync.conf.read").write_text(before)

    assert configure(pair, "n1", "n2") == (2, [f"n2 {RELOADED}"])
    assert configure(pair, "n1", "n2") == (0, [])


def test_nodes_that_cost_the_members_their_quorum_are_refused(pair: Nodes) -> None:
    pair.run("corosync.service")
    names = ["n1", "n2", "n3", "n4"]
    pair.names = tuple(names)

    good, changed, output = pair.play(
        "pacemaker", "plan", "key", **CONFIGURING, cloudvip_model=model(*names), cloudvip_nodes=names
    )

    assert (good, changed) == (False, 0)
    assert "corosync runs on ['n1', 'n2']: expected that to be more than half of the nodes" in output


def test_a_first_member_that_is_stopped_keeps_nobody_from_it(pair: Nodes) -> None:
    pair.run("corosync.service")
    (pair.root / "n1/running/corosync.service").unlink()

    assert configure(pair, "n1", "n2", pacemaker_token=1500) == (3, [f"n2 {RELOADED}"])


def test_ansible_computes_the_timers_too(pair: Nodes) -> None:
    text = conf(pair, "n2").read_text()
    timers = ("token", "consensus", "knet_ping_interval", "knet_ping_timeout")
    assert [value(text, timer) for timer in timers] == [2000, 600, 500, 1000]
