# SPDX-License-Identifier: GPL-3.0-or-later
"""The roles on the clouds' stock images: repositories, time sources, the ocid service and fault domains."""

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._network.host import left_to_ocid
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.repositories import (
    check_offered,
    to_enable,
)
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles.node import plan_for
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.plan import placement_warnings


def dnf(repositories, offered=""):
    def run(argv):
        said = f"repo id  repo name  status\n{repositories}" if "repolist" in argv else offered
        return {"rc": int(argv[0] == "rpm"), "stdout": said, "stderr": ""}

    return run


@pytest.mark.parametrize("name", ["ol9_addons", "ol9_x86_64_addons", "ol9_addons-aarch64"])
def test_the_dnf_repository_to_enable_is_found_under_each_of_its_alternative_ids(name):
    assert to_enable("n1", ["ol9_addons"], dnf(f"{name} Extras disabled\nol9_addons_source x disabled")) == [name]
    assert to_enable("n1", ["ol9_addons"], dnf(f"{name} Extras enabled")) == []


def test_no_repository_is_enabled_if_a_mirror_already_offers_pacemaker():
    assert to_enable("n1", ["ol9_addons"], dnf("ol9_addons x disabled\nours x enabled", "pacemaker")) == []


def test_a_system_without_pacemaker_packages_is_refused_with_keepalived_as_the_remedy():
    with pytest.raises(RefusalError, match=r"n1 .Amazon. has none.*cloudvip_engine: keepalived"):
        to_enable("n1 (Amazon)", [], dnf("amazonlinux Amazon Linux 2023 enabled"))


def without_pcs(offered, status=0):
    """A node that has Pacemaker but not pcs, and whose dnf finds something only with ol9_addons."""

    def run(argv):
        if "uname" in argv:
            return {"rc": 0, "stdout": "aarch64", "stderr": ""}
        if "rpm" in argv:
            return {"rc": 1, "stdout": "pacemaker-2.1.9-1.el9.aarch64\npackage pcs is not installed", "stderr": ""}
        said = offered if "--enablerepo=ol9_addons" in argv else ""
        return {"rc": status, "stdout": said, "stderr": "Failed to download metadata" if status else ""}

    return run


def test_a_package_may_come_from_the_repository_that_the_run_will_enable():
    check_offered("n1", ["pacemaker", "pcs"], ["ol9_addons"], without_pcs("pcs/aarch64 \npcs/src"))


@pytest.mark.parametrize(
    ("run", "said"),
    [
        (without_pcs(""), "no repository of n1 has pcs for .* cloudvip_engine: keepalived"),
        (without_pcs("pcs/src \npcs/x86_64"), "no repository of n1 has pcs for aarch64"),
        (without_pcs("", status=1), "cannot look for pcs .* Failed to download metadata"),
    ],
)
def test_a_package_that_cannot_be_installed_is_refused(run, said):
    with pytest.raises(RefusalError, match=said):
        check_offered("n1", ["pacemaker", "pcs"], ["ol9_addons"], run)


@pytest.mark.parametrize(
    ("found", "uses_chrony", "server"),
    [
        (["NTPSynchronized=yes"], False, ""),
        (["NTPSynchronized=no"], True, "cloud"),
        (["/usr/sbin/chronyd"], True, ""),
        (["/usr/sbin/chronyd", "/etc/chrony/sources.d/cloudvip.sources"], True, "cloud"),
    ],
)
def test_an_existing_working_time_synchronisation_setup_is_kept(found, uses_chrony, server):
    plan = plan_for(found, False, "cloud")

    assert (plan["uses_chrony"], plan["time_server"]) == (uses_chrony, server)


@pytest.mark.parametrize("is_needed", [True, False])
def test_the_vnic_configuration_of_ocid_is_disabled_only_if_no_address_depends_on_it(is_needed):
    plan = plan_for(["/etc/oci-utils.conf.d", "active"], is_needed, "")

    assert (plan["configures_ocid"], plan["disables_ocid_vnic"]) == (True, not is_needed)


def test_an_ocid_service_that_is_still_starting_is_left_alone():
    assert not plan_for(["/etc/oci-utils.conf.d", "activating"], False, "")["configures_ocid"]


def test_interfaces_that_networkmanager_does_not_configure_are_left_to_ocid(tmp_path):
    said = {"systemctl": "enabled\n", "nmcli": "ens3:connected\nens5:unmanaged\nens6:connected (externally)\n"}

    assert left_to_ocid(lambda argv: said[argv[0]], str(tmp_path)) == {"ens5", "ens6"}


@pytest.mark.parametrize(("other", "count"), [({}, 1), ({"fault_domain": "2"}, 0), ({"availability_domain": "B"}, 0)])
def test_a_run_warns_if_all_nodes_share_a_fault_domain(other, count):
    place = {"availability_domain": "A", "fault_domain": "1"}

    assert len(placement_warnings("web", {"n1": place, "n2": place | other})) == count
    assert placement_warnings("web", {"n1": {}, "n2": {}}) == []
