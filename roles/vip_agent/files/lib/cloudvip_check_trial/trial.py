# SPDX-License-Identifier: GPL-3.0-or-later
"""Try health checks for the playbook, and report what happens. The controller compares the nodes' reports."""

import os
import time
from typing import Any, Dict, List, Mapping, Optional, Sequence

from cloudvip.base import process
from cloudvip.base.config import ConfigError, Reader, read
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.base.systemd import RUNNING, Systemctl, Unit, systemctl
from cloudvip.core import checks, service_check
from cloudvip.core.service_check import CHECK_PAUSE

from cloudvip_check_trial import script_rights, subject

# A unit has this file from the moment that the cluster controls it.
_DROP_IN = "/etc/systemd/system/{}.service.d/50-cloudvip.conf"
# Seconds: for systemctl to answer, for a service to stop or start, and for an engine to look at a running service.
_ANSWER, _CHANGE, _LOOK = 10.0, 3600.0, 45.0

ERRORS = (ConfigError, ProcessError, OSError)


def _content(path: str) -> Any:
    try:
        return read(path)
    except ConfigError:
        return {}


def _in_force(service: Mapping[str, Any]) -> Any:
    return _content(service_check.IN_FORCE.format(service["unit"] + ".service"))


class Trial:
    """The checks and services of the inventory, on this node. Its methods raise ERRORS.

    user: who runs the checks of the cluster. services: `unit`, `group`, its `addresses`, and perhaps `check`.
    """

    def __init__(
        self,
        user: str,
        definitions: Sequence[Mapping[str, Any]],
        services: Sequence[Mapping[str, Any]],
        state: Optional[State] = None,
        run: Systemctl = systemctl,
    ) -> None:
        self._user = user
        self._checks = [checks.parse(Reader(definition, "cloudvip_checks"), user) for definition in definitions]
        self._services = services
        self._checked = [service for service in services if service.get("check")]
        self._state = state or State()
        self._run = run
        self._serves = self._state.claimed_groups()

    def before(self) -> Dict[str, Any]:
        """Run the checks as things are. Changes nothing."""
        of_root = {check.name: check.definition for check in self._checks if self._user == "root"}
        unsafe = _unsafe(of_root)
        unsafe_services = _unsafe({service["unit"]: service["check"] for service in self._checked})
        new = [service for service in self._checked if _in_force(service) != service["check"]]
        return {
            "serves": self._serves,
            "installed": os.path.lexists(checks.PROGRAM),
            "new_units": [service["unit"] for service in self._new_services()],
            "unsafe": unsafe,
            "unsafe_services": unsafe_services,
            **self._results([check for check in self._checks if check.name not in unsafe]),
            "pending": [service["unit"] for service in new],
            "of_other_engine": [s["unit"] for s in new if _in_force(s).get("engine") != s["check"].get("engine")],
            "tried": {
                service["unit"]: self._try(service)
                for service in new
                if service["group"] in self._serves and service["unit"] not in unsafe_services and self._runs(service)
            },
        }

    def _results(self, safe: Sequence[checks.Check]) -> Dict[str, Any]:
        reasons = checks.failing_later(safe)
        return {
            "failing": reasons,
            "locked_out": next((reason for reason in reasons.values() if reason.startswith(checks.LOCKED_OUT)), ""),
            "addresses": {check.name: subject.addresses(check) for check in safe},
            "answered_by": {
                check.name: subject.units(check) for check in safe if self._services and check.name not in reasons
            },
        }

    def without_services(self) -> Dict[str, Any]:
        """Stop the new services that are not to run here, and report which checks of the cluster fail by that."""
        stop = [s["unit"] for s in self._new_services() if not self._may_serve(s) and self._runs(s)]
        if not stop:
            return {"stopped": [], "broken": {}}
        before = checks.failing_later(self._checks)
        for unit in reversed(stop):
            Unit(unit, _CHANGE, self._run).do("stop")
        # A check that fails once by chance is not to refuse a run.
        broken = [check for check in self._checks if check.name not in before]
        for _attempt in range(2):
            reasons = checks.failing_later(broken)
            broken = [check for check in broken if check.name in reasons]
        return {"stopped": stop, "broken": reasons}

    def by_engine(self) -> Dict[str, Any]:
        """Have the engine run the checks of the services that are here. Report why each fails; empty if it passes."""
        here = [service for service in self._checked if service["group"] in self._serves]
        return {"tried": {s["unit"]: "" if _in_force(s) == s["check"] else self._offer(s) for s in here}}

    def _new_services(self) -> List[Mapping[str, Any]]:
        return [service for service in self._services if not os.path.exists(_DROP_IN.format(service["unit"]))]

    def _may_serve(self, service: Mapping[str, Any]) -> bool:
        """Whether this node has claimed the service's group, or has one of its addresses and may adopt it."""
        if service["group"] in self._serves:
            return True
        addresses = service.get("addresses", ())
        return any(process.run(["ip", "-oneline", "address", "show", "to", address]) for address in addresses)

    def _unit(self, service: Mapping[str, Any]) -> Unit:
        return Unit(service["unit"], _ANSWER, self._run)

    def _runs(self, service: Mapping[str, Any]) -> bool:
        return self._unit(service).active_state() in RUNNING

    def _try(self, service: Mapping[str, Any]) -> str:
        """Run the check of a running service, again and again while the service is within its start period."""
        check = checks.parse(Reader(service["check"], "check"))
        end = self._unit(service).started() + service["check"]["start_period"]
        while True:
            reason = checks.failing([check]).get(check.name, "")
            if not reason or time.monotonic() >= end:
                return reason
            time.sleep(CHECK_PAUSE)

    def _offer(self, service: Mapping[str, Any]) -> str:
        name, check = service["unit"] + ".service", service["check"]
        self._state.remove(service_check.RESULT + name)
        self._state.write(service_check.CANDIDATE + name, check)
        try:
            return self._await(service, service_check.RESULT + name)
        finally:
            self._state.remove(service_check.CANDIDATE + name)
            self._state.remove(service_check.RESULT + name)

    def _await(self, service: Mapping[str, Any], file: str) -> str:
        """Wait until the candidate passes, or fails after the start period, or the service does not come up."""
        check = service["check"]
        patience = check["start_period"] + _LOOK
        end, latest, reason = time.monotonic() + patience, time.monotonic() + _CHANGE, ""
        while time.monotonic() < end:
            result = self._state.read(file)
            if result and result["check"] == check:
                self._state.remove(file)
                reason = str(result["reason"])
                if not reason or time.monotonic() >= self._unit(service).started() + check["start_period"]:
                    return reason
            elif not reason and any(self._unit(other).active_state() == "activating" for other in self._services):
                # This service, or one before it, is slow to start.
                end = min(time.monotonic() + patience, latest)
            time.sleep(CHECK_PAUSE)
        state = self._unit(service).active_state()
        return reason or ("the cluster does not watch the service" if state in RUNNING else f"the service is {state}")


def _unsafe(definitions: Mapping[str, Mapping[str, Any]]) -> Dict[str, str]:
    found = {name: script_rights.problem(check["command"]) for name, check in definitions.items() if "command" in check}
    return {name: problem for name, problem in found.items() if problem}
