# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `firewall`: detect the node's firewall, and the rules that it lacks."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ...module_utils._firewall.firewalld_layout import BLOCK, LAST
from .._agent.shipping import firewall_trial
from .._agent.site import site
from .._base.action import Action
from .._base.consent import Consent, given_codes
from .._base.problems import RefusalError
from .._base.types import Model
from .._base.values import switch
from .._engines import ENGINES
from .._inventory.inputs import facts_of
from .._model.applied import applied_model, newest, own_generation
from . import ban_daemons, firewall_opening
from .role import RolePlanner

_FIREWALLD = "firewalld.service"
_RULES_DIFFER = "update the firewall's rules"
# What the module firewalld_policies reports of a newly installed firewalld.
_NEW_FIREWALLD = {
    "closed_zones": [],
    "routed_entries": [],
    "ban_zones": [BLOCK],
    "forward_ban_zones": [BLOCK],
    "priority": LAST,
    "stops_outgoing": False,
    "notices": [],
}
# The keys of a node's stored `site` on which its firewall rules depend.
_OPENED_BY = ("program", "engine", "addresses", "ports", "router", "forwarding", "interfaces")
_CYCLE = (
    "firewall_provider = firewalld: expected a node that can boot with firewalld. Here, cloud-init needs the network "
    "before firewalld can start, and firewalld has to start before the network, so systemd would skip a service at "
    "every boot. Choose auto, nftables or ufw. Or, if the node no longer needs cloud-init, run there: "
    "touch /etc/cloud/cloud-init.disabled; systemctl daemon-reload"
)


class NoCopyRefusalError(RefusalError):
    """The firewall could not be tried on a copy, and the inventory asks for more than it admits now."""


class FirewallPlanner(RolePlanner):
    """Plans the firewall rules. Most rules are not in files, so their modules run in check mode to detect drift."""

    name = "firewall"

    def plan(self) -> dict[str, Any]:
        """Return the node's firewall provider, and the incoming and forwarded traffic to allow."""
        # In check mode, plan the final state, in which the old configuration's ports are closed.
        is_final = self.task.check_mode or self.internal("is_closing")
        if switch(self.input("keep_open")) and not is_final:
            # The owner may have banned a former peer or port, which must not prevent its removal.
            with suppress(RefusalError):
                return self._plan(keep_open=True)
        return self.final_plan()

    def final_plan(self) -> dict[str, Any]:
        """Return the final plan, in which the ports that only the previous configuration needed are closed."""
        return self._plan(keep_open=False)

    def _plan(self, keep_open: bool) -> dict[str, Any]:
        task = self.task
        provider = self.input("provider")
        plan = self._opening(keep_open)
        if provider == "firewalld" and not plan["firewalld_runs"]:
            self._refuse_ordering_cycle()
        has_firewalld = plan["firewalld_runs"] or provider == "firewalld"
        if has_firewalld and (split := self.model.get("asymmetric_paths")):
            raise RefusalError(
                "\n- ".join(["firewalld drops the answers to connections that it has not seen.", *split])
            )
        admitted = plan["admitted"]
        routed = admitted["interfaces"]
        of_firewalld = {**_NEW_FIREWALLD, "needed_ports": plan["ports"], "bound_interfaces": plan["interfaces"]}
        plan |= of_firewalld
        if plan["firewalld_runs"] and provider in ("auto", "firewalld"):
            found = self._predict("firewalld_policies", policies={}, interfaces=plan["interfaces"], openings=admitted)
            plan |= {key: found[key] for key in of_firewalld}
        if provider == "firewalld" and routed and not (plan["firewalld_runs"] or task.check_mode):
            # Allow all forwarding, so that starting firewalld does not cut off the traffic that the node forwards now.
            # The role plans again once firewalld runs and its zones are known.
            plan["forwards_all"] = True
        if provider in ("firewalld", "none"):
            return {**plan, "provider": provider, "has_ufw": False, "lacks_rules": False}
        found = self._predict("packet_filter", provider=provider, **admitted)
        has_ufw = provider in ("auto", "ufw") and found["has_ufw"]
        plan["notices"] = [*plan["notices"], *found["notices"]]
        return {**plan, "provider": found["provider"], "has_ufw": has_ufw, "lacks_rules": found["changed"]}

    def _refuse_ordering_cycle(self) -> None:
        """Refuse to enable firewalld beside the cloud-init of Debian and Ubuntu. No drop-in can remove an ordering."""
        show = "systemctl show --value --property"
        script = f"{show} After sysinit.target; {show} Wants multi-user.target network-online.target"
        early, _newline, rest = self.task.command(["sh", "-c", script])["stdout"].partition("\n")
        enabled = set(rest.split())
        is_early = {"cloud-init.service", "cloud-init-network.service"} & set(early.split())
        awaits_network = {"systemd-networkd-wait-online.service", "networking.service"} & enabled
        if "cloud-init.target" in enabled and is_early and awaits_network and _FIREWALLD not in enabled:
            raise RefusalError(_CYCLE)

    def _opening(self, keep_open: bool) -> dict[str, Any]:
        """Return the traffic that the firewall must allow. With `keep_open`, include the traffic that it allows now."""
        task = self.task
        states, stored = self._read_state()
        fact = task.variables["ansible_facts"].get("cloudvip_vnic", {})
        active = firewall_opening.active_opening(stored, fact, task.node)
        kept = active if keep_open else None
        plan = firewall_opening.plan(self.model, task.node, states, bool(switch(self.input("pcs"))), kept)
        admitted = firewall_opening.admitted(self.model, task.node, plan, active, applied_model(fact))
        given = given_codes(task)
        plan["admitted"] = {**admitted, "add_untried": bool(given) and self._consent().code in given}
        plan["former_interfaces"] = firewall_opening.former_interfaces(active, plan["interfaces"], fact)
        plan["ban_advice"] = ban_daemons.advice(states, self.model["addresses"].values()) if plan["services"] else []
        return {**plan, "firewalld_runs": states[_FIREWALLD] == "active"}

    def other_work(self) -> Iterator[str]:
        """Yield a reason to run the role if the active firewall rules or firewalld policies differ from the plan."""
        if self.planned["lacks_rules"] or self.planned["has_previous_engine"]:
            yield _RULES_DIFFER
        else:
            # The role, which shows them otherwise, may not run.
            for notice in self.planned["notices"]:
                self.task.progress(notice)
        if self.planned["provider"] == "firewalld" and self.planned["firewalld_runs"]:
            arguments = {"policies": self.internal("policies"), "interfaces": self.planned["bound_interfaces"]}
            found = self._predict("firewalld_policies", openings=self.planned["admitted"], **arguments)
            if found["changed"]:
                yield f"reload {_FIREWALLD}" if ["--reload"] in found["commands"] else _RULES_DIFFER

    def _predict(self, module: str, **options: Any) -> dict[str, Any]:
        found = self.task.module(f"cloudvip.ha.{module}", {**options, "code": firewall_trial()}, check_mode=True)
        if found.get("untried_rules"):
            instruction = self._consent().instruction(given_codes(self.task))
            raise NoCopyRefusalError(f"{found['msg']}\n  To add them untried, {instruction}.")
        if "untried_rules" in found:
            raise NoCopyRefusalError(found["msg"])
        return self.task.succeeded(found)

    def _consent(self) -> Consent:
        """Return the consent to rules that could not be tried, which holds for all nodes of the cluster."""
        cluster = self.model.get("cluster", "")
        facts = facts_of(self.task.in_play(self.model["nodes"]), self.task.hostvars, {})
        generation = max(map(own_generation, newest(cluster, facts.values())), default=0)
        return Consent(cluster, generation, firewall_opening.plan_for_consent(self.model))

    def _read_state(self) -> tuple[dict[str, str], str]:
        """Return the systemd states of the engines, firewalld and ban daemons, and the JSON of the stored `Opening`."""
        units = [*(engine.units[0] for engine in ENGINES.values() if engine.traffic), _FIREWALLD]
        units += ban_daemons.EXEMPTIONS
        script = 'systemctl is-active "$@"; echo; test ! -e "$0" || cat "$0"'
        answer = self.task.command(["sh", "-c", script, self.internal("opening_path"), *units])
        states, _blank_line, stored = answer["stdout"].partition("\n\n")
        if len(states.split()) != len(units):
            raise RefusalError(f"systemctl did not report the state of the engines: {answer['stderr']}")
        return dict(zip(units, states.split(), strict=True)), stored


def refuse_conflicting_rules(task: Action, model: Model) -> None:
    """Refuse new openings that the owner's rules forbid, before the cloud is changed. The survey checks the rest."""
    stored = task.variables["ansible_facts"]["cloudvip_vnic"].get("site") or {}
    wanted = site(model, task.node)
    task.load_role(FirewallPlanner.name)
    if model.get("unattached"):
        _refuse_untried_pods(task, model)
    if "asymmetric_paths" in model or any(stored.get(key) != wanted.get(key) for key in _OPENED_BY):
        FirewallPlanner(task, model).final_plan()


def _refuse_untried_pods(task: Action, model: Model) -> None:
    """Refuse new PODs whose forwarding cannot be tried, before their interfaces are attached."""
    try:
        FirewallPlanner(task, firewall_opening.with_new_pods(model, task.node)).final_plan()
    except NoCopyRefusalError:
        raise
    except RefusalError:
        # What the owner's rules do with the interfaces depends on their real names, which the survey will know.
        return
