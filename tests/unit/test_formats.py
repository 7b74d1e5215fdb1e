# SPDX-License-Identifier: GPL-3.0-or-later
"""What each release has stored on a node or sent to its peers still opens, and few files know of those releases."""

import json
import re

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._migrations import IN_MODEL
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import claims, read_config
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.difference import difference
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.entries import Kind
from cloudvip.base.clock import Clock
from cloudvip.base.generation import Generation, generation_of
from cloudvip.base.interfaces import vip_interfaces
from cloudvip.base.state import State
from cloudvip.core.budget import VoluntaryMove
from cloudvip.core.config_file import load
from cloudvip.core.record_file import RecordFile
from cloudvip.core.router.settings import routing_of
from cloudvip.engines.exchange import HealthMessage, decode

from tests.formats import stored
from tests.unit.agent.fresh_process import run_alone
from tests.unit.interpreter import ROOT

CONFIGS = {
    f"{name}-{kind}": files["/etc/cloudvip/config.json"]
    for kind in ("routers", "pair")
    for name, files in stored(kind).items()
}


def unpack(files, root):
    for path, content in files.items():
        (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        (root / path[1:]).write_text(json.dumps(content))
    return str(root / "etc/cloudvip/config.json")


@pytest.mark.parametrize("written", CONFIGS.values(), ids=CONFIGS)
def test_the_agent_and_the_modules_read_all_of_a_release_s_configuration(written, tmp_path):
    file = unpack({"/etc/cloudvip/config.json": written}, tmp_path)
    vips = written["groups"]["main"]["vips"]
    interfaces = [*written["interfaces"], *written.get("shared_interfaces", ())]

    config, surveyed = load(file), read_config(file)

    assert [vip.to_json() for vip in config.groups["main"].vips] == vips
    assert written.items() <= config.file.values().items()
    assert (config.vrrp, config.nodes) == (written["vrrp"], written.get("nodes", {}))
    assert config.router == (len(vips) > 1)
    assert [(each.mac, each.table) for each in vip_interfaces(config.file)] == [
        (i["mac"], i["table"]) for i in interfaces
    ]
    assert generation_of(config).number == ("generation" in written)
    routing_of(config)
    assert surveyed.vips == [vip["address"] for vip in vips]
    assert {**surveyed.tables, **surveyed.shared} == {each["mac"]: each["table"] for each in interfaces}
    assert {k: v for k, v in written.get("site", {}).items() if k not in IN_MODEL}.items() <= surveyed.site.items()


@pytest.mark.parametrize("written", CONFIGS.values(), ids=CONFIGS)
def test_a_release_s_configuration_stands_in_for_the_applied_model(written, tmp_path):
    surveyed = read_config(unpack({"/etc/cloudvip/config.json": written}, tmp_path))
    applied = json.loads(surveyed.applied_model)
    site = written.get("site", {})

    removed = [each.entry for each in difference(applied, {**applied, "groups": [], "services": [], "routing": {}})]

    expected = [*surveyed.vips, *site.get("units", ()), *site.get("agents", ())]
    assert {each.identity for each in removed if each.kind in (Kind.VIP, Kind.SERVICE)} == set(expected)
    assert difference(applied, applied) == []


@pytest.mark.parametrize("files", stored("routers").values(), ids=stored("routers"))
def test_a_release_s_holder_still_holds_its_group(files, tmp_path):
    file, run = unpack(files, tmp_path), tmp_path / "run/cloudvip"
    group, state = load(file).groups["main"], State(str(run))

    claim = state.held("main")
    record = RecordFile(state, State(str(tmp_path / "var/lib/cloudvip")), Clock(), "main").read()

    assert (claim.revision, claim.vips, claim.pending) == (group.revision, group.vips, {})
    assert claim.since == files["/run/cloudvip/claimed-main.json"]["since"]
    assert record.last_claim.date == files.get("/run/cloudvip/tried-claim-main.json", {}).get("at", 0)
    assert record.delivery.addresses == files.get("/run/cloudvip/delivered-main.json", {}).get("addresses", [])
    assert [each["addresses"] for each in claims(file, f"{run}/claimed-*.json")] == [[v.address for v in group.vips]]


@pytest.mark.parametrize("sent", stored("health").values(), ids=stored("health"))
def test_a_release_s_health_message_is_understood(sent):
    health = decode(json.dumps(sent).encode())

    assert health.generation == (Generation(3, "d3", "v3") if "generation" in sent else Generation(vips="r1"))
    assert list(health.held) == sent.get("held", [])
    assert [list(move) for move in health.moves] == [move[:4] for move in sent.get("moves", ())]
    lost = [{loss.address for loss in each.losses} for each in health.fitness.values()]
    assert lost == [{"172.20.136.140"}] * ("fitness" in sent)


def shape(value):
    """Return the keys and the lengths of tuples in a part of a message. A list of texts may have any length."""
    if isinstance(value, dict):
        return {name: shape(each) for name, each in value.items()}
    if isinstance(value, list):
        return [] if all(isinstance(each, str) for each in value) else [shape(each) for each in value]
    return type(value)


def test_a_health_message_has_the_fields_without_which_a_release_would_reject_it():
    latest = list(stored("health").values())[-1]
    health = decode(json.dumps(latest).encode())

    sent = json.loads(health.encode())

    assert health.moves == (VoluntaryMove("main", 7, "vr1", 60),)
    assert {name: shape(sent[name]) for name in latest} == shape(latest)
    assert decode(HealthMessage("r1", {}).encode()) == HealthMessage("r1", {})


_READ_ALL = """
import cloudvip.engines.pacemaker.ocf, cloudvip.engines.registry
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthMessage, decode
mover = Mover(sys.argv[1], State(sys.argv[2]))
mover.durable = mover.state
assert mover.config() is mover.config()
mover.record("main").read()
mover.state.write_claim(mover.state.claim("main"))
assert decode(HealthMessage("r1", {}).encode())
print("cloudvip.base.migrations" in sys.modules)
"""


def test_the_agent_imports_its_migrations_only_for_old_data(tmp_path):
    files = stored("routers")["0.4.0-9108459b"]
    arguments = unpack(files, tmp_path), str(tmp_path / "run/cloudvip")
    assert run_alone(_READ_ALL, *arguments) == "True\n"

    unpack({"/etc/cloudvip/config.json": {**files["/etc/cloudvip/config.json"], "format": 2}}, tmp_path)

    assert run_alone(_READ_ALL, *arguments) == "False\n"


_AGENT = "agent/cloudvip/"
# Besides the migrations, only what cannot be converted as it is read may know of an earlier release.
KNOW_OF_RELEASES = {
    _AGENT + "base/migrations.py",
    "plugins/module_utils/_migrations.py",
    "plugins/module_utils/_cloud/migrations.py",
    # Leftovers in the kernel, in the CIB and on the disk, which have to be searched for.
    _AGENT + "core/router/migrations.py",
    _AGENT + "core/record_file.py",
    _AGENT + "engines/pacemaker/steering.py",
    "plugins/module_utils/_record/marks.py",
    "plugins/plugin_utils/_engines/keepalived/lines.py",
    "templates/vip_agent/cloudvip-health.service.j2",
    # What an earlier release still has to understand.
    _AGENT + "engines/exchange.py",
    "plugins/plugin_utils/_run/lock.py",
    "roles/router/tasks/close.yml",
}
_EARLIER_RELEASE = re.compile(
    r"(?i)\b(older|oldest|earlier|first|previous) (versions?|releases?|agents?|controllers?)\b"
    r"|\b(versions?|releases?|up to|before|until|since|as) 0\.\d\.0\b|\breleases? without (one|gen)"
)


def test_at_most_twelve_files_of_the_product_know_of_an_earlier_release():
    found = {
        str(path.relative_to(ROOT))
        for folder in ("agent", "plugins", "roles", "playbooks", "templates")
        for path in (ROOT / folder).rglob("*")
        if path.suffix in (".py", ".yml", ".j2") and _EARLIER_RELEASE.search(re.sub(r"\n[\s#]*", " ", path.read_text()))
    }

    assert found == KNOW_OF_RELEASES
    assert len(found) <= 12
