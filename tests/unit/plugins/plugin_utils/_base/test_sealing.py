# SPDX-License-Identifier: GPL-3.0-or-later
"""The model lacks the arguments of checks and tests, and has nothing from which they could be guessed."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems, RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.sealing import sealed_model, unsealed_model
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.checks import as_service_check, parse_checks
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.services import parse_services


def inventory(secret: str) -> dict[str, Any]:
    script = {"type": "script", "command": f" /usr/bin/mysqladmin '-p{secret}' ping\n"}
    return {
        "cloudvip_checks": [{"name": "db", **script}, {"name": "page", "type": "http", "url": "http://a/?k=canary"}],
        # As an INI file has it.
        "cloudvip_services": json.dumps([{"name": "a", "unit": "a", "check": script, "test": f"ask '{secret}'"}]),
    }


def model(variables: dict[str, Any]) -> Any:
    problems = Problems()
    checks = parse_checks(variables["cloudvip_checks"], None, problems)
    services = parse_services(variables["cloudvip_services"], ["main"], checks, "pacemaker", "none", "none", problems)
    assert problems.messages == []
    return {"engine": "pacemaker", "checks": checks, "services": services}


@pytest.mark.parametrize("secret", ["canary", 'canary "é\\ {{ a }} #b'])
def test_a_sealed_model_has_no_secret_and_the_inventory_restores_it(secret: str) -> None:
    plain = model(inventory(secret))

    sealed = sealed_model(plain)

    assert "canary" not in json.dumps([sealed, [as_service_check(check, None) for check in plain["checks"]]])
    assert sealed_model(sealed) == sealed
    assert unsealed_model(sealed, inventory(secret)) == plain


def test_a_seal_names_its_place_and_has_no_digest_of_the_arguments() -> None:
    old, new = (sealed_model(model(inventory(secret))) for secret in ("old", "new"))

    assert old == new
    assert re.findall(r"#sealed-([\w-]+)", json.dumps(old)) == ["check-db", "check-page", "service-a", "test-a"]


@pytest.mark.parametrize("lacking", ["cloudvip_checks", "cloudvip_services"])
def test_no_node_gets_a_command_without_its_arguments(lacking: str) -> None:
    with pytest.raises(RefusalError, match="cloudvip_checks and cloudvip_services lack"):
        unsealed_model(sealed_model(model(inventory("old"))), {**inventory("old"), lacking: []})
