# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find out whether fapolicyd denies a program to the user that will run it. Its default rules allow root everything."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from .._base.types import Model
from .._engines import engine_of
from . import hooks

_AGENT = "/usr/sbin/cloudvip"
# The same command as in the agent's base/fapolicyd.py.
ALLOW_OWN = (
    f"printf 'allow perm=any all : %s\\n' path={_AGENT} path=/usr/sbin/fence_cloudvip dir=/usr/lib/cloudvip/ "
    "dir=/usr/lib/ocf/resource.d/cloudvip/ > /etc/fapolicyd/rules.d/31-cloudvip.rules && systemctl restart fapolicyd"
)

# Gets triples of a user, a program and its argument, and prints `denied` or `passed` for each. Only EPERM counts: the
# run repairs a wrong mode. `nobody` stands in for a user that does not exist yet. A hook has no argument, and is only
# opened. A program that is not installed yet passes if fapolicyd's files name it, or if any new script would pass.
_PROBE_SCRIPT = """
root=$1; shift
test -e "$root/run/fapolicyd.pid" || exit 0
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
script=$(mktemp) || exit
trap 'rm "$script"' EXIT
printf '#!/usr/bin/python3\\nimport sys\\n' >"$script" && chmod 0644 "$script" || exit
try() { runuser -u "$user" -- "$@" 2>&1 >/dev/null </dev/null | grep -q 'Operation not permitted' && echo denied; }
while test $# -gt 0; do
  id "$1" >/dev/null 2>&1 && user=$1 || user=nobody
  if test -z "$3"; then try head -c1 "$root$2"
  elif test -e "$root$2"; then try "$root$2" "$3"
  elif grep -rhsv '^ *#' "$root/etc/fapolicyd" | grep -qwF -e "$2" -e "dir=${2%/*}/"; then false
  else try head -c1 "$script"
  fi || echo passed
  shift 3
done
"""


class Execution(NamedTuple):
    """A program with its user. argument: one with which the program has no effect; empty for a hook."""

    user: str
    program: str
    argument: str = ""


def trials(model: Model, hook_programs: Sequence[str]) -> list[Execution]:
    """Return the programs that other users than root will run on the cluster's nodes."""
    engine = engine_of(model)
    found = [Execution(*each) for each in engine.unprivileged_commands]
    if model.get("checks") and engine.check_user != "root":
        found.append(Execution(engine.check_user, _AGENT, "--version"))
    if model.get("notify"):
        found.append(Execution(hooks.USER, _AGENT, "--version"))
    return [*found, *(Execution(hooks.USER, program) for program in hook_programs)]


def command(wanted: Sequence[Execution], root: str = "") -> list[str]:
    """Return the command that makes the trials on a node. It prints nothing unless fapolicyd runs."""
    return ["/bin/sh", "-c", _PROBE_SCRIPT, "sh", root, *(word for trial in wanted for word in trial)]


def problem(node: str, wanted: Sequence[Execution], output: str) -> str:
    """Return the refusal for the output of `command`, or an empty string."""
    denied = [trial for trial, word in zip(wanted, output.split(), strict=False) if word == "denied"]
    if not denied:
        return ""
    listed = ", ".join(f"{trial.program} to {trial.user}" for trial in denied)
    commands = "\n    ".join(dict.fromkeys(_remedies(denied)))
    return (
        f"On {node}, fapolicyd denies {listed}: expected that these users may run them. Nothing was touched. "
        f"Run as root on each node:\n    {commands}"
    )


def _remedies(denied: Sequence[Execution]) -> Iterator[str]:
    for trial in denied:
        trust = f"fapolicyd-cli --file add {shlex.quote(trial.program)} && fapolicyd-cli --update"
        yield ALLOW_OWN if trial.argument else trust
