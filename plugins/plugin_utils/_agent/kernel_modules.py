# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find out whether a router's kernel has the netfilter modules that its rules need. Cloud images often omit modules."""

from __future__ import annotations

from collections.abc import Sequence

from .._base.types import Model
from .._model.networks import networks_of

# Prints the kernel's release, then each module that is neither loaded nor loadable. It loads nothing. A container has
# no /lib/modules to check, so there it reports no module. Some modules exist only in some releases of Linux, whose
# modules.order then lists them: the others have that code in nf_tables, or in one module for all logs.
_PROBE_SCRIPT = r"""
PATH=$PATH:/usr/sbin:/sbin
root=$1 release=$(uname -r); shift; echo "$release"
test -d "$root/lib/modules/$release" && command -v modprobe >/dev/null || exit 0
for module; do
  test -d "$root/sys/module/$module" && continue
  case $module in nf_tables_set | nft_counter | nft_objref | nf_log_*)
    grep -qs "/$module[.]" "$root/lib/modules/$release/modules.order" || continue
  esac
  steps=$(modprobe --show-depends "$module" 2>/dev/null) && ! echo "$steps" | grep -Eq '^install \S*(true|false) *$' ||
    echo "$module"
done
"""


def needed(model: Model) -> list[str]:
    """Return the kernel modules that the router needs: for nftables, its xfrm policies and conntrackd.

    The agent's `core/router` has the rules. `test_router_modules.py` compares their expressions with this list.
    """
    routing = model["routing"]
    subnets = routing.get("subnets", ())
    modules = ["nf_tables", "nf_tables_set", "nft_counter"]
    if any(subnet["networks"] for subnet in subnets):
        modules += ["nft_objref"]
    has_customers = any({"mapped_to", "inbound", "outbound"} & {*network} for _vip, network in networks_of(subnets))
    if any(subnet["isolated"] for subnet in subnets) or has_customers:
        modules += ["xfrm_user", "nft_fib_inet"]
    if has_customers or routing.get("local_ports"):
        modules += ["xfrm_user", "nft_ct"]
    if any(subnet["snat"] for subnet in subnets):
        modules += ["xfrm_user", "nft_fib_inet", "nft_ct", "nft_nat", "nft_chain_nat"]
    if routing.get("aliases"):
        modules += ["nft_ct"]
    if routing.get("synced_group"):
        modules += ["nft_ct", "nf_conntrack_netlink"]
    if model.get("log_drops"):
        modules += ["nft_limit", "nft_objref", "nft_log", "nf_log_syslog", "nf_log_ipv4", "nf_log_ipv6"]
    return list(dict.fromkeys(modules))


def command(modules: Sequence[str], root: str = "") -> list[str]:
    """Return the command that looks for the modules on a node."""
    return ["/bin/sh", "-c", _PROBE_SCRIPT, "sh", root, *modules]


def problem(node: str, output: str) -> str:
    """Return an error that names the missing modules and their package, given the output of `command`; else ""."""
    release, *missing = output.split() or [""]
    if not missing:
        return ""
    if ".el" in release:
        kernel = "kernel-uek" if "uek" in release else "kernel"
        package = (
            f"Install {kernel}-modules-{release} or {kernel}-modules-extra-{release}; "
            f"`dnf provides '/lib/modules/{release}/*/{missing[0]}.ko*'` names the right package"
        )
    else:
        package = f"On Ubuntu, install linux-modules-extra-{release}; on Debian, boot a kernel of linux-image-*"
    return (
        f"The kernel {release} of {node} cannot load {', '.join(missing)}, which this router needs. {package}. If the "
        "modules are installed, a line in /etc/modprobe.d disables them. Nothing was touched."
    )
