# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the user's script with a time limit, and interpret its result. docs/command.md has the contract."""

import contextlib
import os
import re
import stat
import subprocess
from typing import Callable, Dict, List, Optional, Tuple
from urllib.parse import quote

from cloudvip.base import crash
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config, ConfigError, read
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind
from cloudvip.base.model import Presence, Vip
from cloudvip.base.state import State
from cloudvip.clouds.driver import Location, gone_location

CLAIM = "claim"
LOCATE = "locate"
# The time limit of `locate`, which has to fit into the timeouts of the engines and of `cloudvip status`.
LOCATE_SECONDS = 5.0
# Seconds between two checks of whether to abort a call.
TICK = 0.05
REMEDY = (
    "check the provider's API, cloudvip_command and its secrets. The script's `claim` has to assign the VIP to this "
    "node, its `locate` has to print a node's ID, nobody, other or gone, and both have to exit with 0"
)
STRANGER = "a server outside of the cluster"
GONE = "no such address"
_RECREATE = "create the address at the provider and check its name and id, or set the VIP absent; then run the playbook"
# The exit status of a claim that must not be retried: EX_CONFIG of sysexits.h.
_FINAL = 78
_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# How many bytes are kept of the end of the script's output.
_KEPT = 65536
# How many characters of the kept output a message shows.
_SHOWN = 300
# Shorter values, such as "1", are switches. Masking them would garble every message.
_SHORTEST_SECRET = 4
# This wrapper kills the script's process group as soon as the pipe on its stdin is closed. The kernel also closes the
# pipe if the agent is killed or executes its new version, so that no orphan can send a late claim.
_WRAPPER = 'exec 3<&0 </dev/null; (read -r _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec "$@" 3<&-'


class Script:
    """The script that a configuration names. The constructor raises ConfigError."""

    def __init__(self, config: Config, state: State, clock: Clock) -> None:
        self._config = config
        self._clock = clock
        self._path, self._secrets_file = (config.settings.text(key, bool, "a path") for key in ("script", "secrets"))
        self._home = os.path.join(os.path.dirname(state.path("any")), "home")
        self.timeout = config.settings.number("timeout", 1, 3600)
        self._node_id = next((node_id for node_id, name in config.nodes.items() if name == config.node), "")

    def locate(self, vip: Vip, seconds: float = LOCATE_SECONDS, abort_reason: AbortReason = str) -> Location:
        """Run `locate` for a VIP, and return its location. Any unexpected result is UNKNOWN."""
        try:
            output = self.run(LOCATE, vip, min(seconds, LOCATE_SECONDS), abort_reason)
        except CloudError as error:
            return unknown(str(error))
        owners = {"nobody": None, "other": STRANGER, "gone": GONE, **{each: each for each in self._config.nodes}}
        if output.strip() in owners:
            return self.location(owners[output.strip()])
        printed = repr(_excerpt(output)) if output.strip() else "nothing"
        return unknown(f"the script's locate printed {printed}: expected one of {', '.join(owners)}")

    def location(self, owner: Optional[str]) -> Location:
        """Return the location of a VIP that a node's ID, STRANGER or nobody has, or that is GONE."""
        if owner == GONE:
            return gone_location("the script does not find the address at the provider")._replace(remedy=_RECREATE)
        return Location(Presence.HERE if owner == self._node_id else Presence.ELSEWHERE, owner=owner, free=not owner)

    def inputs(self) -> Tuple[bytes, Dict[str, str]]:
        """Return the script's text and its secrets. Raises CloudError."""
        try:
            with open(self._path, "rb") as stream:
                text = stream.read()
            secrets = {name: str(value).strip() for name, value in dict(read(self._secrets_file)).items()}
        except (ConfigError, OSError, TypeError, ValueError) as error:
            raise CloudError(ErrorKind.FATAL, f"the script cannot be run: {error}") from error
        forms = (form for value in secrets.values() for form in (value, quote(value, safe=""), *value.splitlines()))
        crash.register_secrets(*(form for form in forms if len(form) >= _SHORTEST_SECRET))
        return text, secrets

    def _argv(self, text: bytes) -> List[str]:
        """Return the interpreter of the #! line and the script's path. Raises CloudError and OSError.

        The kernel would refuse to execute the script itself during a trial, because /run is usually mounted noexec.
        """
        interpreter = os.fsdecode(text.partition(b"\n")[0][2:]).strip().split(None, 1)
        if not text.startswith(b"#!") or not interpreter:
            raise CloudError(ErrorKind.FATAL, f"{self._path} does not begin with #! and an interpreter")
        for path in (self._path, self._secrets_file, os.path.dirname(self._path), interpreter[0]):
            found = os.stat(path)
            if found.st_uid not in (0, os.geteuid()) or found.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
                raise CloudError(ErrorKind.FATAL, f"others than root may change {path}: use chown root and chmod go-w")
        return [*interpreter, self._path]

    def _environment(self, vip: Vip, seconds: float) -> Dict[str, str]:
        # A stored claim keeps the name of a VIP that has been renamed since, so prefer the configured VIP.
        same = ((name, each) for name, group in self._config.groups.items() for each in filter(vip.is_same, group.vips))
        group_name, vip = next(same, ("", vip))
        return {
            "PATH": _PATH,
            "HOME": self._home,
            "LC_ALL": "C",
            "CLOUDVIP_ADDRESS": vip.address,
            "CLOUDVIP_VIP": vip.name,
            "CLOUDVIP_VIP_ID": vip.cloud.get("id", ""),
            "CLOUDVIP_GROUP": group_name,
            "CLOUDVIP_INTERFACE": vip.interface,
            "CLOUDVIP_NODE_ID": self._node_id,
            "CLOUDVIP_NODE_IDS": " ".join(self._config.nodes),
            "CLOUDVIP_SECONDS": str(max(1, round(seconds))),
        }

    def run(self, verb: str, vip: Vip, seconds: float, abort_reason: AbortReason) -> str:
        """Run the script, and return its stdout, which is not masked. Raises CloudError unless it exits with 0."""
        text, secrets = self.inputs()
        deadline = Deadline(self._clock, seconds)
        try:
            os.makedirs(self._home, mode=0o700, exist_ok=True)
            argv = ["/bin/sh", "-c", _WRAPPER, "sh", *self._argv(text), verb]
            environment = dict(secrets, **self._environment(vip, seconds))
            pipe = subprocess.PIPE
            child = subprocess.Popen(
                argv, 0, stdin=pipe, stdout=pipe, stderr=pipe, cwd=self._home, env=environment, start_new_session=True
            )
        except (OSError, ValueError) as error:
            raise CloudError(ErrorKind.FATAL, f"the script cannot be run: {error}") from error
        output, errors = _communicate(child, lambda: bool(abort_reason()) or deadline.remaining() <= 0)
        if child.returncode == 0:
            return output
        problem = f"ended with status {child.returncode}"
        if child.returncode is None:
            problem = f"was killed: {abort_reason()}" if abort_reason() else f"did not finish within {seconds:.0f} s"
        detail = _excerpt(errors) or _excerpt(output)
        kind = ErrorKind.FATAL if child.returncode == _FINAL else ErrorKind.RETRYABLE
        raise CloudError(kind, f"the script's {verb} {problem}{detail and ': ' + detail}")


def unknown(reason: str) -> Location:
    """Return the location of a VIP for which the script has given no valid answer."""
    return Location(Presence.UNKNOWN, reason, remedy=REMEDY)


def _communicate(child: "subprocess.Popen[bytes]", must_stop: Callable[[], bool]) -> Tuple[str, str]:
    """Wait until the child exits or `must_stop`, have its process group killed, and return its stdout and stderr.

    The end of the output is not awaited, because a background process of the script may keep the pipes open.
    """
    stdin, stdout, stderr = filter(None, (child.stdin, child.stdout, child.stderr))
    received = {stdout: b"", stderr: b""}
    with stdin, stdout, stderr:
        for stream in received:
            os.set_blocking(stream.fileno(), False)
        while child.returncode is None and not must_stop():
            with contextlib.suppress(subprocess.TimeoutExpired):
                child.wait(TICK)
            for stream, before in received.items():
                received[stream] = (before + (stream.read(_KEPT) or b""))[-_KEPT:]
    return received[stdout].decode("utf-8", "replace"), received[stderr].decode("utf-8", "replace")


def _excerpt(output: str) -> str:
    """Return the end of the script's output as one line of printable ASCII, with the secrets masked."""
    # Keep only the names in a trace of `set -x`: its values may be secrets that the script has derived or fetched.
    line = " ".join(re.sub(r"(?m)^(\++ [^\s=]+[ =]).+", r"\1...", crash.mask(output)).split())[-_SHOWN:]
    return "".join(character if " " <= character <= "~" else "?" for character in line)
