# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `CloudRecord` of any provider whose API the user's own script calls, and the validation of its settings."""

from __future__ import annotations

import math
import re
import stat
from collections.abc import Mapping
from pathlib import Path

from .._base.problems import Problems
from .._base.settings import TABLE, Settings
from .._base.types import Model
from .._base.values import parse_collection, parse_int, strip_strings, text
from .record import CloudRecord, Tags

SCRIPT = "/etc/cloudvip/command"
SECRETS = "/etc/cloudvip/command-secrets.json"
_NODE_ID = re.compile(r"(?!(nobody|other|null|None)\Z)[!-~]+")
_SECRET_NAME = re.compile(r"(?!CLOUDVIP_|(PATH|HOME|LC_ALL)\Z)[A-Za-z_][A-Za-z0-9_]*")
# A cluster gets half of the provider's rate limit, in equal shares for its nodes. Each node's token bucket has these
# fractions of its share as the capacity and as the hourly refill. Audits use at most half of the refill.
_BURST = 0.3
_REFILL = 2 / 3
# The requests of a node's share that a VIP needs, for an audit every three minutes and a few failovers.
_REQUESTS_PER_VIP = 60
# The least that will do, with an audit every seven minutes. The bucket then needs this capacity for each VIP to last
# through a run and a few moves, and takes it from the other half of the limit.
_FEWEST_PER_VIP = 25
_BURST_PER_VIP = 32


def _refuse_elsewhere(settings: Settings, _tags: Tags, problems: Problems) -> None:
    if settings.command and settings.cloud != "command":
        problems.add("cloudvip_command", settings.command, "cloudvip_cloud: command beside it, or no such line")


def _script_expectation(path: Path) -> str:
    """Return what is expected of the script and not met; empty if the nodes can run it."""
    if not path.is_absolute():
        return "the absolute path of your script on the controller, such as /srv/ansible/move-address"
    try:
        first_line = path.read_bytes().decode().partition("\n")[0]
        modes = path.stat().st_mode, path.resolve().parent.stat().st_mode
    except (OSError, ValueError) as error:
        advice = "to use a binary, install it on the nodes, and call it from a script"
        return f"a script in UTF-8 that the controller can read: {getattr(error, 'strerror', advice)}"
    if not re.fullmatch(r"#![ \t]*/[^\r]+", first_line):
        return "a script with Unix line ends and no byte order mark, whose first line names its interpreter: #!/bin/sh"
    if any(mode & stat.S_IWOTH and not mode & stat.S_ISVTX for mode in modes):
        return "a script that not everybody may change, because root runs it: use chmod o-w on it and its directory"
    return ""


def _check_secrets(given: object, label: str, problems: Problems) -> None:
    # No message shows a key: YAML reads `TOKEN:secret`, without a space after the colon, as one.
    secrets = strip_strings(given or {})
    if not isinstance(secrets, Mapping) or not all(_SECRET_NAME.fullmatch(str(name)) for name in secrets):
        expectation = "a mapping of environment variables, such as {API_TOKEN: …}, without PATH, HOME and CLOUDVIP_*"
        problems.add_message(f"{label}: expected {expectation}")
    # A number is refused too, because YAML has dropped its leading zeros, or read it as octal.
    elif not all(isinstance(value, str) and value for value in secrets.values()):
        problems.add_message(f"{label}: expected a text that is not empty for each variable; put it in quotes")


def _node_ids(settings: Settings, problems: Problems) -> dict[str, str]:
    ids: dict[str, str] = {}
    for node, given in strip_strings(settings.of_nodes("command_node_id")).items():
        label = f"cloudvip_command_node_id of {node}"
        node_id = text(node if given in (None, "") else given) or ""
        if not _NODE_ID.fullmatch(node_id):
            problems.add(label, given or node, "the provider's ID of the server: one word, not nobody, other or null")
        elif twin := next((other for other, known in ids.items() if known == node_id), None):
            problems.add(label, given or node, f"an ID of its own: {twin} has this one")
        ids[node] = node_id
    return ids


def _number(settings: Settings, name: str, high: int, problems: Problems) -> int:
    number = parse_int(getattr(settings, name), 1, high)
    if number is None:
        problems.add(f"cloudvip_{name}", getattr(settings, name), f"a whole number from 1 to {high}")
    return number or TABLE[name].default


def _model_keys(settings: Settings, vips: int, problems: Problems) -> Model:
    if expectation := _script_expectation(Path(text(settings.command) or "")):
        problems.add("cloudvip_command", settings.command or None, expectation)
    for node, secrets in settings.of_nodes("command_secrets").items():
        _check_secrets(secrets, settings.label("command_secrets", node), problems)
    packages = parse_collection(settings.command_packages or [])
    if not isinstance(packages, list) or not all(isinstance(name, str) and name for name in packages):
        problems.add("cloudvip_command_packages", packages, "a list of packages, such as [curl, jq]")
    timeout = _number(settings, "command_timeout", 600, problems)
    limit = _number(settings, "command_rate_limit", 10**9, problems)
    shares = 2 * max(1, len(settings.nodes))
    if limit < (needed := vips * _FEWEST_PER_VIP * shares):
        expectation = f"at least {needed} requests an hour for {vips} VIPs on {len(settings.nodes)} nodes"
        problems.add("cloudvip_command_rate_limit", limit, f"{expectation}. Use fewer VIPs, or have the limit raised")
    burst, per_hour = (math.ceil(limit / shares * fraction) for fraction in (_BURST, _REFILL))
    if limit < vips * _REQUESTS_PER_VIP * shares:
        burst = vips * _BURST_PER_VIP
    return {
        "node_ids": _node_ids(settings, problems),
        "packages": packages,
        "command_rate_limit": limit,
        "cloud_settings": {"timeout": timeout, "burst": burst, "per_hour": per_hour},
        # A node claims one VIP at a time, also across groups. The extra time allows for one retry.
        "pace": {"claim_timeout": timeout * (vips + 1), "audit_interval": math.ceil(2 * 3600 * vips / per_hour)},
    }


CLOUD = CloudRecord(
    title="a hosting provider of your own",
    exclusive=True,
    routes_addresses=True,
    vip_keys=("id",),
    check=_refuse_elsewhere,
    model_keys=_model_keys,
    on_node=lambda vip, _binding: {"id": vip.get("id", "")},
    node_settings=lambda _inputs, _fact: {"script": SCRIPT, "secrets": SECRETS},
    runs_script=True,
)
