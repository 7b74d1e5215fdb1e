# SPDX-License-Identifier: GPL-3.0-or-later
"""A router whose kernel lacks a module is refused before anything changes."""

import subprocess
from functools import partial
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import kernel_modules
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run.refusals import _kernel

UEK = "5.15.0-300.163.18.el9uek.aarch64"
MODPROBE = """case $2 in
nft_nat | nft_objref | nf_log_*) exit 1 ;;
nf_conntrack_netlink) echo 'install /bin/false ' ;;
nft_ct) echo 'install /sbin/modprobe --ignore-install nf_conntrack'; echo 'insmod nft_ct.ko' ;;
*) echo "builtin $2" ;;
esac"""


@pytest.fixture
def ask(tmp_path, monkeypatch):
    """Runs the preflight on a node that lacks nft_nat, nft_objref and loggers, and disables nf_conntrack_netlink."""
    (tmp_path / "lib/modules" / UEK).mkdir(parents=True)
    for name, script in (("uname", f"echo {UEK}"), ("modprobe", MODPROBE)):
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setattr(kernel_modules, "command", partial(kernel_modules.command, root=str(tmp_path)))

    def command(argv):
        environment = {"PATH": f"{tmp_path}:/usr/bin:/bin"}
        return {"stdout": subprocess.run(argv, env=environment, capture_output=True, text=True, check=True).stdout}

    def preflight(snat=False, synced_group="", networks="", log_drops=False):
        routing = {
            "subnets": [{"vip": "10.0.0.50", "snat": snat, "isolated": True, "networks": networks}],
            "synced_group": synced_group,
        }
        _kernel(SimpleNamespace(node="vr1", command=command), {"routing": routing, "log_drops": log_drops})

    return preflight


def test_the_error_names_the_missing_kernel_modules_and_the_package_that_provides_them(ask):
    with pytest.raises(
        RefusalError, match=f"vr1 cannot load nft_nat, nf_conntrack_netlink, .*kernel-uek-modules-{UEK}"
    ):
        ask(snat=True, synced_group="main")


def test_missing_modules_are_ignored_if_no_enabled_feature_needs_them(ask):
    ask()


def test_a_loaded_module_is_accepted_even_if_its_file_is_missing(ask, tmp_path):
    (tmp_path / "sys/module/nft_nat").mkdir(parents=True)

    ask(snat=True)


def test_a_container_without_a_modules_directory_is_not_refused(ask, tmp_path):
    (tmp_path / "lib/modules" / UEK).rmdir()

    ask(snat=True)


def test_networks_need_nft_objref_only_where_the_kernel_has_it_as_a_module(ask, tmp_path):
    order = tmp_path / "lib/modules" / UEK / "modules.order"
    networks = '[{"name": "one", "destination": "172.16.1.0/24"}]'
    order.write_text("kernel/net/netfilter/nf_tables.ko\n")
    ask(networks=networks)

    order.write_text("kernel/net/netfilter/nf_tables.ko\nkernel/net/netfilter/nft_objref.ko\n")

    ask()
    with pytest.raises(RefusalError, match="vr1 cannot load nft_objref"):
        ask(networks=networks)


@pytest.mark.parametrize("loggers", [["nf_log_syslog"], ["nf_log_ipv4", "nf_log_ipv6"]])
def test_the_drop_log_needs_the_loggers_of_the_nodes_release_of_linux(ask, tmp_path, loggers):
    (tmp_path / "lib/modules" / UEK / "modules.order").write_text("".join(f"kernel/net/{n}.ko\n" for n in loggers))

    ask()
    with pytest.raises(RefusalError, match=f"vr1 cannot load {', '.join(loggers)}, which"):
        ask(log_drops=True)
