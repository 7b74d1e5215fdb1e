# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cloud_objects; its documentation is in the module of that name."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..plugin_utils._base.problems import RefusalError
from ..plugin_utils._provisioning.action import CloudAction
from ..plugin_utils._provisioning.objects import Request, do_step

# Seconds. Whoever asks for the status during an outage of the cloud is not to wait for its end.
_EXAMINING = 5


class ActionModule(CloudAction):
    """Does a step of a cloud's role."""

    _failed_calls: tuple[dict[str, Any], ...] = ()

    def module(self, name: str, arguments: Mapping[str, Any], check_mode: bool | None = None) -> dict[str, Any]:
        """Run a module, and note the call to the cloud for which it has failed."""
        result = super().module(name, arguments, check_mode)
        if "failed_call" in result:
            self._failed_calls += (result["failed_call"],)
        return result

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the step."""
        # What is null is left to the environment.
        connection = {name: value for name, value in arguments["connection"].items() if value not in (None, "")}

        def run(module: str, options: Mapping[str, Any], reads: bool) -> dict[str, Any]:
            if reads:
                return self.repeat(module, {**connection, **options}, check_mode=True)
            return self.ask(f"cloudvip.ha.{module}", {**connection, **options})

        facts = self.vnics(arguments["nodes"])
        request = Request(arguments["cloud"], arguments["model"], facts, arguments["settings"], arguments["former"])
        always = bool(self.variable("__cloudvip_assume_drift"))
        if arguments["step"] != "examine":
            return do_step(request, arguments["step"], arguments["earlier"], run, always)
        connection["timeout"] = min(int(connection["timeout"]), _EXAMINING)
        try:
            found = do_step(request, "examine", {}, run)
        except RefusalError as refusal:
            examined = {"unexamined": str(refusal).partition("\n")[0]}
        else:
            examined = {key: found[key] for key in ("lacks", "public")}
        return {"examined": {**examined, "failed_calls": list(self._failed_calls)}}
