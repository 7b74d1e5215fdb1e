# SPDX-License-Identifier: GPL-3.0-or-later
"""The resource agent on a node that Pacemaker lets keep its groups without quorum."""

import io

import pytest
from cloudvip.base import process
from cloudvip.engines.pacemaker import ocf

from tests.unit.agent.fakes import POD1, TRANSIT

ADDRESSES = {"vr1": "192.0.2.1", "vr2": "192.0.2.2", "vr3": "192.0.2.3"}
AUDIT = {"OCF_RESKEY_CRM_meta_interval": "60000", "OCF_CHECK_LEVEL": "10"}


def members(*states):
    return "".join(f"runtime.members.{n}.status (str) = {state}\n" for n, state in enumerate(states, 1))


@pytest.fixture
def shown(holder, monkeypatch):
    """The outputs of the cluster's tools on the last of three nodes."""
    shown = {"corosync-quorumtool": "Quorate:          No", "crm_attribute": "freeze"}
    shown["corosync-cmapctl"] = members("joined", "left", "left")
    shown["crm_node"] = "1 vr1 member\n2 vr2 lost\n3 vr3 lost"
    others = process.run

    def run(argv, *arguments, **options):
        return shown[argv[0]].encode() if argv[0] in shown else others(argv, *arguments, **options)

    monkeypatch.setattr(process, "run", run)
    monkeypatch.setattr(process, "run_unchecked", lambda argv, *_: (2, shown[argv[0]]))
    holder.amend(site={"addresses": ADDRESSES})
    return shown


def act(bench, action, **environment):
    environment["OCF_RESKEY_group"] = "main"
    return ocf.main(["vips", action], environment, io.StringIO(), io.StringIO(), lambda: bench.mover)


def has_claimed(bench):
    return any(call.method != "GET" for call in bench.cloud.calls)


FROZEN = [{}, {"corosync-quorumtool": "crashed"}]
NOT_FROZEN = [{"corosync-quorumtool": "Quorate: Yes"}, {"crm_attribute": "ignore"}]
NOT_FROZEN += [{"corosync-cmapctl": members("joined", "joined", "left")}]


@pytest.mark.parametrize("change", FROZEN + NOT_FROZEN)
def test_a_node_that_may_be_frozen_takes_no_vip_back(holder, shown, change):
    shown |= change
    holder.lose(POD1)

    assert act(holder, "monitor", **AUDIT) == ocf.OCF_SUCCESS
    assert (has_claimed(holder), holder.has(TRANSIT["address"])) == (change in NOT_FROZEN, True)


@pytest.mark.parametrize(("joined", "claims"), [(2, False), (3, True)])
def test_half_of_four_nodes_are_no_quorum(holder, shown, joined, claims):
    holder.amend(site={"addresses": ADDRESSES | {"vr4": "192.0.2.4"}})
    shown["corosync-cmapctl"] = members(*["joined"] * joined, *["left"] * (4 - joined))
    holder.lose(POD1)

    act(holder, "monitor", **AUDIT)

    assert has_claimed(holder) is claims


def test_a_start_goes_on_while_the_quorum_is_unknown(holder, shown):
    shown["corosync-quorumtool"] = "crashed"
    holder.lose(TRANSIT, POD1)

    assert (act(holder, "start"), has_claimed(holder)) == (ocf.OCF_SUCCESS, True)


def test_a_frozen_node_leaves_the_group_to_the_majority_and_starts_it_only_with_a_forced_quorum(holder, shown):
    holder.lose(TRANSIT, POD1)

    assert act(holder, "monitor", **AUDIT) == ocf.OCF_NOT_RUNNING
    assert (act(holder, "start"), has_claimed(holder)) == (ocf.OCF_ERR_GENERIC, False)
    shown["corosync-quorumtool"] = "Quorate: Yes"
    assert (act(holder, "start"), has_claimed(holder)) == (ocf.OCF_SUCCESS, True)
