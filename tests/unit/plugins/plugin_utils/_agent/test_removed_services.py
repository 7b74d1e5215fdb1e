# SPDX-License-Identifier: GPL-3.0-or-later
"""A service with `state: absent` leaves the model, and the nodes give its unit back."""

import json

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import read_config
from ansible_collections.cloudvip.ha.plugins.module_utils._record.store import Record
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import network, plan

from tests.unit.plugins.plugin_utils._model.test_values import NODES, SHOP, model, problems, vnics

WEB, DB = {"name": "web", "unit": "nginx"}, {"name": "db", "unit": "mariadb.service"}
ABSENT = {"state": "absent"}
DROP_IN = "/etc/systemd/system/mariadb.service.d/50-cloudvip.conf"


def test_an_absent_service_needs_neither_its_group_nor_fencing_and_may_pass_its_name_on():
    disk = {"name": "data", "agent": "ocf:heartbeat:Filesystem", "group": "gone"}

    built = model([SHOP], services=[disk | ABSENT, DB | ABSENT, WEB | {"name": "db"}])

    assert ([each["unit"] for each in built["services"]], built["absent_services"]) == (["nginx"], ["data", "mariadb"])


@pytest.mark.parametrize(
    ("services", "expected"),
    [
        ([WEB, WEB | ABSENT], "one entry for nginx"),
        ([WEB | {"state": "stopped"}], "present or absent"),
    ],
)
def test_an_unclear_state_is_refused(services, expected):
    (problem,) = problems([SHOP], services=services)

    assert expected in problem


def test_a_removed_unit_keeps_its_drop_in_until_the_engine_has_let_go_of_it():
    built = model([SHOP], services=[WEB, DB | ABSENT])
    fact = {**vnics()[NODES[0]], "site": {"units": ["nginx", "mariadb"]}}

    during, after = (plan.services(built, fact, is_released) for is_released in (False, True))

    assert (DROP_IN in during["old_files"], DROP_IN in after["old_files"]) == (False, True)
    assert after["removed"] == ["mariadb.service"]
    assert network.has_leftovers(built, NODES[0], fact)


@pytest.mark.parametrize(
    ("text", "removed"), [("ConditionPathExists=/run/cloudvip/units/%n", ["mariadb"]), ("the user's own", [])]
)
def test_only_our_drop_in_shows_that_an_interrupted_run_has_not_given_a_unit_back(tmp_path, monkeypatch, text, removed):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    drop_in, config = tmp_path / DROP_IN[1:], tmp_path / "config.json"
    drop_in.parent.mkdir(parents=True)
    drop_in.write_text(text)
    config.write_text(json.dumps({"site": {"units": ["nginx"]}}))

    fact = {"site": read_config(str(config)).site}

    assert plan.removed_units(model([SHOP], services=[WEB, DB | ABSENT]), fact) == removed


def test_our_drop_in_for_a_network_tool_of_aws_does_not_make_it_a_removed_service(tmp_path, monkeypatch):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    drop_in, config = tmp_path / DROP_IN[1:].replace("mariadb", "nm-cloud-setup"), tmp_path / "config.json"
    text, record = b"Environment=NM_CLOUD_SETUP_EC2=no", Record(check_mode=False)
    record.add_file("vip_agent", drop_in, text)
    record.save()
    drop_in.parent.mkdir(parents=True)
    drop_in.write_bytes(text)
    config.write_text(json.dumps({"site": {"units": ["nginx"]}}))

    assert plan.removed_units(model([SHOP], services=[WEB]), {"site": read_config(str(config)).site}) == []
