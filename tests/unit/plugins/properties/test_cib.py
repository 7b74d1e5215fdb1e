# SPDX-License-Identifier: GPL-3.0-or-later
"""Property tests of the CIB: one update reaches any desired state, and leaves foreign entries unchanged."""

from __future__ import annotations

import contextlib
import xml.etree.ElementTree as ET
from typing import Any

from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker import cib as _cib
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.resources import pacemaker_resources
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.plugins.module_utils._pacemaker.test_cib import CONVERGED, FRESH, MAIN, STATUS, request
from tests.unit.plugins.properties.damage import damaged

DUMMY = 'class="ocf" provider="heartbeat" type="Dummy"'
# An operator's own entries, some with IDs similar to ours. They refer to the VIP group `main`, which is never removed.
RESOURCES = f"""
<primitive id="cloudvip-theirs" {DUMMY}><meta_attributes id="m"><nvpair id="n" name="a" value="b"/></meta_attributes>
</primitive>
<primitive id="cloudvipx" class="ocf" provider="other" type="vips"/>
<group id="g"><primitive id="g1" {DUMMY}/><primitive id="g2" class="systemd" type="nginx"/></group>
<clone id="c"><group id="cg"><primitive id="c1" {DUMMY}/></group></clone>
<template id="t" {DUMMY}/>
"""
CONSTRAINTS = """
<rsc_location id="cli-prefer-cloudvip-main" rsc="cloudvip-main" node="vr2" score="INFINITY"/>
<rsc_location id="pattern" rsc-pattern="^g" node="vr1" score="1"/>
<rsc_location id="ruled" rsc="g"><rule id="r" score="1"><expression id="e" attribute="a" operation="defined"/></rule>
</rsc_location>
<rsc_colocation id="with" rsc="g" with-rsc="cloudvip-main" score="INFINITY"/>
<rsc_order id="after" first="cloudvip-main" then="c"/>
<rsc_order id="sets"><resource_set id="s"><resource_ref id="cloudvip-main"/><resource_ref id="g"/></resource_set>
</rsc_order>
<rsc_ticket id="ticket" rsc="g" ticket="a"/>
"""
THEIRS = [
    (section, ET.tostring(element, "unicode").strip())
    for section, text in {
        "resources": RESOURCES,
        "constraints": CONSTRAINTS,
        "tags": '<tag id="tag"><obj_ref id="cloudvip-main"/></tag>',
        "alerts": '<alert id="mail" path="/usr/local/bin/mail"><recipient id="to" value="root"/></alert>',
    }.items()
    for element in ET.fromstring(f"<all>{text}</all>")
]


@st.composite
def requests(draw: st.DrawFn) -> _cib.CibRequest:
    """Draw the role's CIB request for random VIP groups, services and hooks."""
    groups = ["main", *draw(st.lists(st.sampled_from(["a", "b"]), unique=True))]
    preferred = st.sampled_from([None, "vr1", "vr2"])
    services = [
        {"name": name, "unit": name, "agent": None, "group": draw(st.sampled_from(groups))}
        | {"essential": draw(st.booleans())}
        for name in draw(st.lists(st.sampled_from(["web", "dns", "db", "mail"]), unique=True))
    ]
    model = {
        "groups": [{"name": name, "preferred_node": draw(preferred)} for name in groups],
        "services": services,
        "notify": draw(st.sampled_from([[], ["url"]])),
    }
    options = pacemaker_resources(model, {name: draw(st.sampled_from("01")) for name in groups})
    # The module's defaults.
    options["locations"] = [{"resource": None, "node": None, "score": None, **entry} for entry in options["locations"]]
    return request(**options)


def beside(root: ET.Element, theirs: list[tuple[str, str]]) -> ET.Element:
    for name, text in theirs:
        section = root.find(f"configuration/{name}")
        (ET.SubElement(root[0], name) if section is None else section).append(ET.fromstring(text))
    return root


def entries(root: ET.Element) -> list[tuple[str, str]]:
    """Each resource, constraint, tag and alert, with its section."""
    return sorted(
        (name, ET.tostring(element, "unicode").strip())
        for name in ("resources", "constraints", "tags", "alerts")
        for element in root.iterfind(f"configuration/{name}/*")
    )


@given(requests(), requests(), st.lists(st.sampled_from(THEIRS), unique=True))
def test_one_update_turns_any_cib_into_the_requested_one_and_keeps_the_operators_entries(
    old: _cib.CibRequest, new: _cib.CibRequest, theirs: list[tuple[str, str]]
) -> None:
    before = beside(_cib.apply(_cib.parse(FRESH), old), theirs)

    after = _cib.apply(before, new)

    assert _cib.serialise(_cib.apply(after, new)) == _cib.serialise(after)
    # Nothing of the old cluster is left, and nothing of the operator's is changed.
    assert entries(after) == sorted(entries(_cib.apply(_cib.parse(FRESH), new)) + theirs)
    for kept in ("status", "configuration/nodes"):
        assert [ET.tostring(e) for e in after.findall(kept)] == [ET.tostring(e) for e in before.findall(kept)]


@given(damaged(CONVERGED), damaged(STATUS))
def test_a_damaged_cib_or_status_is_parsed_or_refused_without_a_traceback(cib: str, status: str) -> None:
    wanted: Any = request(properties={"stonith-enabled": False}, resources=[MAIN], purge_agent=MAIN["agent"])
    with contextlib.suppress(_cib.CibError):
        root = _cib.parse(cib)
        _cib.contents(root)
        _cib.describe(_cib.apply(root, wanted), wanted)
    with contextlib.suppress(_cib.CibError):
        _cib.membership_problems(status, ["vr1"])
        _cib.resource_problems(status, wanted)
        _cib.maintenance_warnings(status, wanted)
