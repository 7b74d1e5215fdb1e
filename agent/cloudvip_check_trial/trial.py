# SPDX-License-Identifier: GPL-3.0-or-later
"""Try health checks on this node and report the results, which the controller compares across the nodes."""

import os
import shlex
import time
from typing import Any, Dict, List, Mapping, Optional, Sequence

from cloudvip.base import fapolicyd, process
from cloudvip.base.config import CHECKS_FILE, CONFIG_FILE, ConfigError, Reader, read
from cloudvip.base.process import ProcessError
from cloudvip.base.state import State
from cloudvip.base.systemd import RUNNING, Systemctl, Unit, systemctl
from cloudvip.core import checks, service_check
from cloudvip.core.automounts import mounted_by
from cloudvip.core.disks import Disk
from cloudvip.core.service_check import CHECK_PAUSE
from cloudvip.core.service_test import INCONCLUSIVE, ServiceTest, argv_of, run_tests
from cloudvip_check_trial import dependencies, script_permissions

# A unit has this drop-in once the cluster manages it.
_DROP_IN = "/etc/systemd/system/{}.service.d/50-cloudvip.conf"
# Timeout of a systemctl query.
_QUERY_SECONDS = 10.0
# How long a service may take to stop or start.
_TRANSITION_SECONDS = 3600.0
# How long to wait for the engine's next check of a service.
_MONITOR_SECONDS = 45.0

ERRORS = (ConfigError, ProcessError, OSError)


def _content(path: str) -> Any:
    try:
        return read(path)
    except ConfigError:
        return {}


def _active_check(service: Mapping[str, Any]) -> Any:
    return _content(service_check.ACTIVE_CHECK_FILE.format(service["unit"] + ".service"))


class CheckTrial:
    """Tries the inventory's health checks and services on this node. The methods raise the exceptions in ERRORS.

    user: the account that runs the cluster's health checks.
    services: each has `unit`, `group`, the group's `addresses`, and optionally `check`.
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
        """Run the checks against the node's current state, and report the results. Changes nothing."""
        of_root = {check.name: check.definition for check in self._checks if self._user == "root"}
        unsafe = _unsafe(of_root)
        unsafe_services = _unsafe({service["unit"]: service["check"] for service in self._checked})
        new = [service for service in self._checked if _active_check(service) != service["check"]]
        return {
            "serves": self._serves,
            "claims": {c.group: [vip.address for vip in c.vips] for c in map(self._state.claim, self._serves) if c},
            "installed": os.path.lexists(checks.PROGRAM),
            "new_units": [service["unit"] for service in self._new_services()],
            "unsafe": unsafe,
            "unsafe_services": unsafe_services,
            **self._results([check for check in self._checks if check.name not in unsafe]),
            "pending": [service["unit"] for service in new],
            "of_other_engine": [s["unit"] for s in new if _active_check(s).get("engine") != s["check"].get("engine")],
            "tried": {
                service["unit"]: self._try(service)
                for service in new
                if service["group"] in self._serves and service["unit"] not in unsafe_services and self._runs(service)
            },
        }

    def _results(self, safe: Sequence[checks.Check]) -> Dict[str, Any]:
        reasons = {
            name: "; ".join(filter(None, (reason, fapolicyd.remedy(reason))))
            for name, reason in checks.run_checks_as_user(safe).items()
        }
        return {
            "failing": reasons,
            "locked_out": next((reason for reason in reasons.values() if reason.startswith(checks.LOCKED_OUT)), ""),
            "addresses": {check.name: dependencies.addresses(check) for check in safe},
            "answered_by": {
                check.name: dependencies.units(check) for check in safe if self._services and check.name not in reasons
            },
        }

    def without_services(self) -> Dict[str, Any]:
        """Stop the newly managed services that must not run here, and report the health checks that then fail."""
        stop = [s["unit"] for s in self._new_services() if not self._may_serve(s) and self._runs(s)]
        if not stop:
            return {"stopped": [], "broken": {}}
        before = checks.run_checks_as_user(self._checks)
        for unit in reversed(stop):
            Unit(unit, _TRANSITION_SECONDS, self._run).run_verb("stop")
        # Count a check as broken only if it fails twice, so that a chance failure does not abort the playbook.
        broken = [check for check in self._checks if check.name not in before]
        for _attempt in range(2):
            reasons = checks.run_checks_as_user(broken)
            broken = [check for check in broken if check.name in reasons]
        return {"stopped": stop, "broken": reasons}

    def by_engine(self) -> Dict[str, Any]:
        """Have the engine try the service checks of this node's groups. Report why each fails, or "" if it passes."""
        here = [service for service in self._checked if service["group"] in self._serves]
        return {"tried": {s["unit"]: "" if _active_check(s) == s["check"] else self._try_by_engine(s) for s in here}}

    def _new_services(self) -> List[Mapping[str, Any]]:
        return [service for service in self._services if not os.path.exists(_DROP_IN.format(service["unit"]))]

    def _may_serve(self, service: Mapping[str, Any]) -> bool:
        """Return whether this node has claimed the service's group, or has one of its addresses and may adopt it."""
        if service["group"] in self._serves:
            return True
        addresses = service.get("addresses", ())
        return any(process.run(["ip", "-oneline", "address", "show", "to", address]) for address in addresses)

    def _unit(self, service: Mapping[str, Any]) -> Unit:
        return Unit(service["unit"], _QUERY_SECONDS, self._run)

    def _runs(self, service: Mapping[str, Any]) -> bool:
        return self._unit(service).active_state() in RUNNING

    def _try(self, service: Mapping[str, Any]) -> str:
        """Retry a running service's check until it passes or its start period ends. Return why it fails, or ""."""
        check = checks.parse(Reader(service["check"], "check"))
        end = self._unit(service).started() + service["check"]["start_period"]
        while True:
            reason = checks.run_checks([check]).get(check.name, "")
            if not reason or time.monotonic() >= end:
                return reason
            time.sleep(CHECK_PAUSE)

    def _try_by_engine(self, service: Mapping[str, Any]) -> str:
        name = service["unit"] + ".service"
        check = service["check"]
        self._state.remove(service_check.RESULT + name)
        self._state.write(service_check.CANDIDATE + name, check)
        try:
            return self._await(service, service_check.RESULT + name)
        finally:
            self._state.remove(service_check.CANDIDATE + name)
            self._state.remove(service_check.RESULT + name)

    def _await(self, service: Mapping[str, Any], file: str) -> str:
        """Wait for the engine's result of a candidate check, and return the failure reason, or "" if it passes.

        Failures count only after the service's start period. A service that does not start is also a failure.
        """
        check = service["check"]
        timeout = check["start_period"] + _MONITOR_SECONDS
        end = time.monotonic() + timeout
        latest = time.monotonic() + _TRANSITION_SECONDS
        reason = ""
        while time.monotonic() < end:
            result = self._state.read(file)
            if result and result["check"] == check:
                self._state.remove(file)
                reason = str(result["reason"])
                if not reason or time.monotonic() >= self._unit(service).started() + check["start_period"]:
                    return reason
            elif not reason and any(self._unit(other).active_state() == "activating" for other in self._services):
                # Extend the wait while a managed service is still starting: this one may have to wait for it.
                end = min(time.monotonic() + timeout, latest)
            time.sleep(CHECK_PAUSE)
        state = self._unit(service).active_state()
        return reason or ("the cluster does not watch the service" if state in RUNNING else f"the service is {state}")


def compare_checks(user: str, wanted: Sequence[Mapping[str, Any]], file: str = CHECKS_FILE) -> Dict[str, Any]:
    """Report the health checks that are new or changed, and the group of each installed one (None for all groups).

    All checks are new if their user changes. One that has only been limited to a group is not: that bars no node, and
    must work while the check fails.
    """
    content = _content(file)
    installed = content.get("checks", [])
    known = installed if content.get("user", "root") == user else []
    new = [
        check["name"]
        for check in wanted
        if check not in known and {key: check[key] for key in check if key != "group"} not in known
    ]
    return {"new_checks": new, "installed_groups": {check["name"]: check.get("group") for check in installed}}


def try_tests(tests: Mapping[str, Mapping[str, Any]]) -> Dict[str, Any]:
    """Run the services' new tests, which have the fields of a ServiceTest. Report why each fails, or else ""."""
    installed = _content(CONFIG_FILE).get("site", {}).get("tests", {})
    commands = {name: " ".join(map(shlex.quote, argv_of(each["command"]))) for name, each in tests.items()}
    unsafe = _unsafe({name: {"command": command} for name, command in commands.items()})
    new = {
        name: ServiceTest(each["command"], each["addresses"], [Disk(**disk) for disk in each["disks"]])
        for name, each in tests.items()
        if each["command"] != installed.get(name) and name not in unsafe
    }
    failures = {name: why for name, why in run_tests(new).items() if not why.startswith(INCONCLUSIVE)}
    return {"unsafe_tests": unsafe, "tests": {**dict.fromkeys(new, ""), **failures}}


def try_disks(disks: Mapping[str, Mapping[str, str]], services: Sequence[Mapping[str, Any]]) -> Dict[str, Any]:
    """Report, by service, the files and units that would mount a new disk, and the new units that would mount any."""
    agents = _content(CONFIG_FILE).get("ocf_services", {}).values()
    # A service whose disk is unknown counts as unchanged.
    known = {each["name"]: each.get("disk", disks.get(each["name"])) for group in agents for each in group}
    units = [each["unit"] for each in services]
    new_units = {unit + ".service" for unit in units if not os.path.exists(_DROP_IN.format(unit))}
    new = {name for name, disk in disks.items() if disk != known.get(name)}
    return {
        "mounted_by": {
            name: [each for each in mounted_by(Disk(**disk), units) if name in new or each in new_units]
            for name, disk in disks.items()
            if name in new or new_units
        }
    }


def _unsafe(definitions: Mapping[str, Mapping[str, Any]]) -> Dict[str, str]:
    found = {
        name: script_permissions.problem(check["command"]) for name, check in definitions.items() if "command" in check
    }
    return {name: problem for name, problem in found.items() if problem}
