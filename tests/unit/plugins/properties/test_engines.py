# SPDX-License-Identifier: GPL-3.0-or-later
"""Any corosync.conf, keepalived.conf or output of systemctl gives a result or a clear error."""

from __future__ import annotations

import contextlib
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._firewall import services
from ansible_collections.cloudvip.ha.plugins.modules import keepalived_info, node_info, pacemaker_info
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import systemd
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.keepalived.lines import keepalived_own_lines
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.membership import pacemaker_membership
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.node_ids import corosync_ids
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.resources import pacemaker_resources
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.interpreter import ROOT
from tests.unit.plugins.modules.test_keepalived_info import CONF as THEIR_KEEPALIVED
from tests.unit.plugins.properties.damage import damaged

COROSYNC = """# mark
totem {
    cluster_name: web
}
nodelist {
    node {
        name: n1
        nodeid: 1
        ring0_addr: 192.0.2.11
    }
    node {
        name: n2
        nodeid: 2
        ring0_addr: 192.0.2.12
    }
}
"""
CMAPCTL = """nodelist.node.0.name (str) = n1
nodelist.node.0.nodeid (u32) = 1
nodelist.node.0.ring0_addr (str) = 192.0.2.11
nodelist.node.1.name (str) = n2
nodelist.node.1.nodeid (u32) = 2
nodelist.node.1.ring0_addr (str) = 192.0.2.12
runtime.members.1.status (str) = joined
"""
ADDRESSES = {"n1": "192.0.2.11", "n2": "192.0.2.12"}
OUR_KEEPALIVED = """vrrp_script cloudvip_consumer {
    user root
}
vrrp_instance main {
    state BACKUP
    priority 240
    unicast_peer {
        192.0.2.12
    }
}
"""
TEMPLATE = (ROOT / "templates/keepalived/keepalived.conf.j2").read_text()
UNIT = """Id=nginx.service
Names=nginx.service web.service
LoadState=loaded
TimeoutStartUSec=1min 30s
TimeoutStopUSec=1.5s
ExecStart={ path=/usr/sbin/nft ; argv[]=/usr/sbin/nft -f /etc/nftables.conf ; }
"""
STATE = "ActiveState=active\nUnitFileState=enabled\n"


@given(damaged(COROSYNC), st.just("") | damaged(CMAPCTL))
def test_a_damaged_corosync_configuration_is_refused_or_still_gives_distinct_node_ids(conf: str, running: str) -> None:
    state = {"state": "active", "enabled": True}
    good = {
        "key": "k",
        "conf": COROSYNC,
        "running": CMAPCTL,
        "services": {"pacemaker": state, "corosync": state},
        "resources": [{"id": "cloudvip-main", "agent": "ocf:cloudvip:vips"}],
        "references": [],
    }
    looks = {"n1": {**good, "conf": pacemaker_info.without_keys(conf), "running": running}, "n2": good}
    model = {"engine": "pacemaker", "cluster": "web", "addresses": ADDRESSES, "groups": [{"name": "main"}]}

    with contextlib.suppress(RefusalError):
        found = pacemaker_membership(looks, model, "mark")
        ids = corosync_ids(list(ADDRESSES), **found["corosync"])
        assert ids["n1"] != ids["n2"]


@pytest.fixture(scope="module")
def conf(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("keepalived") / "keepalived.conf"


@given(damaged(THEIR_KEEPALIVED, OUR_KEEPALIVED))
def test_a_damaged_keepalived_conf_is_parsed_without_a_traceback(conf: Path, text: str) -> None:
    # Remove slashes, so that no `include` pattern can leave the test's directory.
    conf.write_text(text.replace("/", "_"), errors="surrogateescape")

    assert all(line.startswith(("vrrp_instance", "virtual_server")) for line in keepalived_info.served(str(conf)))


@given(damaged(OUR_KEEPALIVED))
def test_a_manually_added_keepalived_block_is_found_whatever_text_follows_it(text: str) -> None:
    conf = f"static_routes {{\n}}\n{OUR_KEEPALIVED}{text}"

    assert keepalived_own_lines({"n1": conf}, TEMPLATE)[0] == "n1: static_routes"


@given(damaged(UNIT, f"{UNIT}\n{UNIT}"))
def test_a_service_gets_bounded_timeouts_from_any_damaged_output_of_systemctl(shown: str) -> None:
    service = {"name": "web", "unit": "nginx", "agent": None, "group": "main", "essential": True}
    model = {"groups": [{"name": "main", "preferred_node": None}], "services": [service]}

    systemd.problems("n1", systemd.service_units([service]), systemd.parse(shown))
    services.nft_command(services.units(shown))
    operations = pacemaker_resources(model, {"main": "0"}, [shown])["resources"][-1]["operations"]

    assert all(0 < int(operation["attributes"]["timeout"].removesuffix("s")) < 4000 for operation in operations)


@given(damaged("\n".join([STATE] * len(pacemaker_info.SERVICES)), STATE))
def test_the_state_of_every_unit_is_known_or_the_output_is_refused(shown: str) -> None:
    node_info.units_in({"ActiveState": "active"}, ["a", "b"], shown)
    with contextlib.suppress(ValueError):
        assert list(pacemaker_info.states(shown)) == list(pacemaker_info.SERVICES)
    with contextlib.suppress(ValueError):
        assert keepalived_info.activity(shown, True) in ("runs", "starts at boot", "")


def test_a_node_id_that_is_no_number_is_refused() -> None:
    with pytest.raises(RefusalError, match="nodeid 'two' for n2: expected a whole number"):
        corosync_ids(list(ADDRESSES), {"n1": COROSYNC.replace("nodeid: 2", "nodeid: two")}, {})


def test_an_unparsable_or_huge_timeout_becomes_the_maximum_timeout() -> None:
    assert systemd.seconds("..s") == systemd.seconds("9" * 400 + "s") == systemd.MAX_TIMEOUT
