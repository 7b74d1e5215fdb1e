# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Check that a node can run the programs of the notification hooks in ``cloudvip_notify``."""

from __future__ import annotations

import shlex
from collections.abc import Sequence

from .._base.problems import Problems
from .._model.notify import parse_hooks

USER = "cloudvip-notify"

# Prints `missing`, `runs` or `forbidden` for each program. Before the first run has created the hooks' user, the script
# tests as `nobody`, who has the same rights.
_PROBE_SCRIPT = f"""
PATH=/usr/sbin:/usr/bin:/sbin:/bin
id {USER} >/dev/null 2>&1 && user={USER} || user=nobody
for program; do
  if ! test -f "$program"; then echo missing
  elif runuser -u "$user" -- test -x "$program"; then echo runs
  else echo forbidden
  fi
done
"""
_EXPECTED = {
    "missing": "a program that exists on {node}. Install it on every node first",
    "forbidden": f"a program that the user {USER} may run on {{node}}. Give it and its directories the mode 0755",
    "temporary": "a program outside of /tmp and /var/tmp, which hooks do not see. Move it to /usr/local/bin",
}


def programs(notify: object) -> list[str]:
    """Return the programs of ``cloudvip_notify``, without their arguments, which may be secret."""
    hooks = parse_hooks(notify, None, Problems())
    return list(dict.fromkeys(shlex.split(hook["target"])[0] for hook in hooks if hook["kind"] == "command"))


def command(paths: Sequence[str]) -> list[str]:
    """Return the command that tests on a node whether the hooks' user can execute each of the programs."""
    return ["/bin/sh", "-c", _PROBE_SCRIPT, "sh", *paths]


def problems(node: str, paths: Sequence[str], output: str) -> list[str]:
    """Return an error message for each program that could not run, given the output of `command`."""
    found = Problems()
    for path, word in zip(paths, output.split(), strict=True):
        verdict = "temporary" if word == "runs" and path.startswith(("/tmp/", "/var/tmp/")) else word
        if verdict in _EXPECTED:
            found.add("cloudvip_notify.command", path, _EXPECTED[verdict].format(node=node))
    return found.messages
