# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent sets the MTU that is configured for the VIPs, and restores the previous one when the setting goes."""

import pytest
from cloudvip.base.interfaces import KernelLink
from cloudvip.base.state import MTU_SET
from cloudvip.report.doctor import doctor
from cloudvip.report.verdict import NodeVerdict

from tests.unit.agent.base.test_interfaces import POD2, configure, kernel

__all__ = ["kernel"]

OWN = "10.0.8.5"
MANAGED = KernelLink("ens8", "02:00:17:00:00:09", 9000, True, frozenset({(OWN, 24)}))


@pytest.fixture
def apply(bench, kernel):
    """A function that applies the setting `mtus` and returns the MTU changes. A network manager configures ens8."""
    kernel.links["ens8"] = MANAGED

    def apply(mtus):
        bench.amend(mtus=mtus)
        code, output, errors = bench.cloudvip("interfaces", "apply")
        assert (code, errors) == (0, "")
        return [line.removeprefix("ip link set dev ") for line in output.splitlines() if " mtu " in line]

    return apply


def test_an_interface_gets_its_original_mtu_back_after_several_changes(apply, kernel):
    assert [apply({OWN: 1500}), apply({OWN: 1500}), apply({OWN: 1400})] == [["ens8 mtu 1500"], [], ["ens8 mtu 1400"]]
    kernel.links["ens8"] = MANAGED._replace(mtu=1300)

    assert [apply({OWN: 1400}), apply({}), apply({})] == [["ens8 mtu 1400"], ["ens8 mtu 9000"], []]


def test_the_monitor_learns_of_a_changed_mtu_because_a_driver_may_reset_the_link(apply, bench):
    apply({})
    bench.state.remove(MTU_SET)
    apply({OWN: 9000})
    assert not bench.state.read(MTU_SET)

    apply({OWN: 1500})

    assert bench.state.read(MTU_SET)


def test_an_mtu_stays_while_its_interface_lacks_its_address(apply, kernel):
    apply({OWN: 1500})
    kernel.links["ens8"] = MANAGED._replace(mtu=1500, addresses=frozenset())

    assert [apply({OWN: 1500}), apply({})] == [[], ["ens8 mtu 9000"]]


def test_an_externally_changed_mtu_is_kept_when_the_setting_is_deleted(apply, kernel):
    apply({OWN: 1500})
    kernel.links["ens8"] = MANAGED._replace(mtu=1400)

    assert apply({}) == []


def test_a_failed_restore_of_the_original_mtu_is_reported_and_retried_by_the_next_apply(apply, bench, kernel):
    apply({OWN: 1500})
    bench.amend(mtus={})
    kernel.stuck.add("link set dev ens8 mtu 9000")

    code, _output, errors = bench.cloudvip("interfaces", "apply")
    kernel.stuck.clear()

    assert (code, "not done: ip link set dev ens8 mtu 9000" in errors) == (1, True)
    assert apply({}) == ["ens8 mtu 9000"]


def test_the_mtu_is_not_set_until_the_network_manager_has_configured_the_interface(apply, kernel):
    kernel.links["ens8"] = MANAGED._replace(addresses=frozenset())

    assert apply({OWN: 1500}) == []


@pytest.mark.parametrize(("remaining", "mtu"), [([POD2], 9000), ([], 1500)], ids=["key deleted", "teardown"])
def test_removing_the_mtu_setting_restores_the_default_mtu_and_a_teardown_restores_the_original_one(
    apply, bench, remaining, mtu
):
    configure(bench, POD2._replace(mtu=1400))
    assert apply({POD2.address: 1400}) == ["ens7 mtu 1400"]

    configure(bench, *remaining)

    assert [apply({}), apply({})] == [[f"ens7 mtu {mtu}"], []]


def test_doctor_reports_an_mtu_that_the_network_manager_has_reset(apply, bench, kernel):
    def defects():
        return [each.text for each in NodeVerdict(doctor(bench.mover)).defects if each.subject == "MTU"]

    apply({OWN: 1500})
    assert (defects(), bench.cloudvip("interfaces")[0]) == ([], 0)
    kernel.links["ens8"] = MANAGED

    assert (defects(), bench.cloudvip("interfaces")[0]) == (["ens8 has the MTU 9000, and the inventory says 1500"], 1)
