# SPDX-License-Identifier: GPL-3.0-or-later
"""Send the spooled events to the notification hooks: in order, with retries, and once for each hook.

Runs as an unprivileged user, separately from the takeover, and exits when the spool is empty.
"""

import contextlib
import hashlib
import json
import os
import re
import shlex
import shutil
from typing import Any, Callable, Dict, List, Mapping, NamedTuple, Optional, TextIO, Tuple

from cloudvip.base import arguments, crash, process
from cloudvip.base.clock import Clock
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.log import Log
from cloudvip.base.state import State
from cloudvip.clouds import CLOUDS
from cloudvip.clouds.driver import Publish
from cloudvip.core.events import TEST
from cloudvip.report.history import SPOOL, sentence

RUN_DIRECTORY = "/run/cloudvip-notify"
# Prefix of the file in RUN_DIRECTORY with the result of a hook's last message.
LAST = "last-"
# Prefix of the file with the result of a hook's last test message.
TESTED = "tested-"
_URL = re.compile(r"(https?://([^/?]*))(.*)", re.IGNORECASE | re.DOTALL)
# Shorter parts of a URL or command are not masked: they are unlikely to be secrets, and may be ordinary words.
_SHORTEST_SECRET = 6
_TIMEOUT = 10.0
_COMMAND_TIMEOUT = 30.0
# The range of the back-off for a failing hook, in seconds.
_MIN_BACKOFF = 2.0
_MAX_BACKOFF = 60.0
# Seconds until an event is dropped.
_GIVE_UP = 900.0
# Seconds between two polls of the spool while a retry is pending.
_PAUSE = 1.0


class Hook(NamedTuple):
    """A receiver of notifications. kind: `command`, `url` or `topic`. on: the events that it gets."""

    kind: str
    target: str
    on: Tuple[str, ...]

    @property
    def label(self) -> str:
        """Return the hook's name for messages: only the host or program, because paths and arguments may be secret."""
        return self._parts()[0]

    @property
    def key(self) -> str:
        """Return a hash that identifies the hook in state files without revealing its secrets."""
        return hashlib.sha256(f"{self.kind} {self.target}".encode()).hexdigest()[:16]

    def masked(self, text: str) -> str:
        """Replace the hook's secrets in an error text with "...". Servers and programs often echo them."""
        for secret in self.secrets():
            text = text.replace(secret, "...")
        return text

    def secrets(self) -> List[str]:
        """Return the strings to mask: the URL's path or the command's arguments, and their words, the longest first."""
        label, *secrets = self._parts()
        pieces = {piece for secret in secrets for piece in (secret, *re.split(r"[/?&=:@\s]", secret))}
        return sorted((p for p in pieces if len(p) >= _SHORTEST_SECRET and p not in label), key=len, reverse=True)

    def _parts(self) -> List[str]:
        """Split the target into a list: first the part that is safe to show, then the secret parts."""
        if self.kind == "url":
            return list(_split(self.target)[1:])
        return shlex.split(self.target) if self.kind == "command" else [self.target]


def hooks_of(settings: Mapping[str, Any]) -> List[Hook]:
    """Return the hooks in the parsed content of notify.json. Raises KeyError and TypeError."""
    return [Hook(hook["kind"], hook["target"], tuple(hook["on"])) for hook in settings["hooks"]]


def _split(url: str) -> Tuple[str, str, str]:
    """Split a URL into (scheme://host:port, host:port, path with query)."""
    found = _URL.match(url)
    server, host, rest = found.groups() if found else ("", "", url)
    return server.lower(), host, rest if rest.startswith("/") else "/" + rest


class HookSender:
    """Delivers an event to a hook, by running a command, posting to a URL or publishing to a cloud topic."""

    def __init__(self, settings: Mapping[str, Any], state: State, clock: Clock) -> None:
        self._settings = settings
        self._state = state
        self._clock = clock
        self._publisher: Optional[Publish] = None

    def send(self, hook: Hook, event: Mapping[str, Any]) -> None:
        """Send one event to one hook. Raises CloudError or ProcessError."""
        {"command": self._run, "url": self._post, "topic": self._publish}[hook.kind](hook.target, event)

    def _run(self, command: str, event: Mapping[str, Any]) -> None:
        # Imported late because it loads TLS, which `cloudvip doctor` does not need when it imports this module.
        from cloudvip.base.proxy import variables

        environment = {f"CLOUDVIP_{key.upper()}": str(value) for key, value in event.items()}
        for name, value in variables().items():
            environment[name] = environment[name.upper()] = value
        data = json.dumps(event).encode("ascii") + b"\n"
        try:
            process.run(shlex.split(command), data, _COMMAND_TIMEOUT, session=True, environment=environment)
        except process.ProcessError as error:
            # Mask credentials: the command's error output may contain the proxy URL with its password.
            text = re.sub(r"[^\s/'\"=]+:[^\s/]*@", "...@", str(error))
            raise process.ProcessError(arguments.masked(text, shlex.split(command))) from None

    def _post(self, url: str, event: Mapping[str, Any]) -> None:
        from cloudvip.base.proxy import post

        server, _host, target = _split(url)
        # Slack and Mattermost display the `text` field and ignore the other fields.
        body = json.dumps(dict(event, text=sentence(dict(event)))).encode("ascii")
        headers = {"content-type": "application/json", "content-length": str(len(body))}
        post(server, target, headers, body, _TIMEOUT)

    def _publish(self, topic: str, event: Mapping[str, Any]) -> None:
        self._publisher = self._publisher or self._connect_publisher()
        text = sentence(dict(event))
        self._publisher(topic, text.partition(":")[0], text + "\n\n" + json.dumps(event, indent=2))

    def _connect_publisher(self) -> Publish:
        """Return the topic publisher of the cloud that has settings in notify.json. Raises CloudError."""
        for name, cloud in CLOUDS.items():
            if cloud.publisher and name in self._settings:
                return cloud.publisher(self._settings[name], self._state, self._clock)
        raise CloudError(ErrorKind.FATAL, "no cloud with topics is configured; run the playbook")


class _HookRetry:
    """The retry state of one hook: its consecutive failures, and the time of the next attempt."""

    def __init__(self, hook: Hook) -> None:
        self.hook = hook
        self.failures = 0
        self.due = 0.0


class Notifier:
    """Delivers the spooled events to the hooks, with a separate retry back-off for each hook.

    send: sends one event to one hook, or raises CloudError or ProcessError. results: the directory that stores the
    result of each hook's last message.
    """

    def __init__(
        self,
        hooks: List[Hook],
        spool: State,
        clock: Clock,
        log: Log,
        send: Callable[[Hook, Mapping[str, Any]], None],
        results: State,
    ) -> None:
        crash.register_secrets(*(secret for hook in hooks for secret in hook.secrets()))
        self._retries = [_HookRetry(hook) for hook in hooks]
        self._spool = spool
        self._clock = clock
        self._log = log
        self._send = send
        self._results = results
        # When each event was first tried.
        self._since: Dict[str, float] = {}

    def run(self) -> None:
        """Loop until every event has been delivered to every hook, or its retries have timed out. Raises OSError."""
        while self._round():
            self._clock.sleep(_PAUSE)

    def _round(self) -> bool:
        """Attempt the deliveries that are due, and return whether events remain in the spool."""
        events = {name: self._spool.read(name) for name in self._spool.names()}
        for name, event in events.items():
            if event and event.get("event") == TEST:
                self._test(event)
                self._spool.remove(name)
        for retry in self._retries:
            for name, event in events.items():
                if event and not self._deliver(retry, name, event):
                    # Hold back the later events too, so that the hook receives events in order.
                    break
        left = False
        for name, event in events.items():
            if event and any(self._is_pending(retry.hook, event) for retry in self._retries):
                left = True
            else:
                self._spool.remove(name)
        # New events may have arrived in the spool during this round.
        return left or bool(set(self._spool.names()) - set(events))

    def _test(self, event: Mapping[str, Any]) -> None:
        """Send a test message once to each hook, ahead of the queued events, because a user is waiting for it."""
        for retry in self._retries:
            error = self._attempt(retry.hook, event)
            self._store_result(TESTED, retry.hook, event, error)
            if not error:
                retry.due = 0.0

    def _attempt(self, hook: Hook, event: Mapping[str, Any]) -> str:
        """Send one event to one hook and store the result. Return the error text, or "" on success."""
        error = ""
        try:
            self._send(hook, {key: value for key, value in event.items() if key != "told"})
        except (CloudError, process.ProcessError) as failure:
            error = " ".join(hook.masked(str(failure)).split())
        except Exception as failure:
            # An unexpected exception in one hook must not stop the deliveries to the others.
            error = crash.report(failure)
        self._store_result(LAST, hook, event, error)
        return error

    def _store_result(self, kind: str, hook: Hook, event: Mapping[str, Any], error: str) -> None:
        # A failure to store the result must not cause a lost or duplicate message.
        with contextlib.suppress(OSError):
            self._results.write(kind + hook.key, {"id": event["id"], "error": error})

    @staticmethod
    def _is_pending(hook: Hook, event: Mapping[str, Any]) -> bool:
        return event.get("event") in hook.on and hook.key not in event.get("told", [])

    def _deliver(self, retry: _HookRetry, name: str, event: Dict[str, Any]) -> bool:
        """Send the event unless the hook has it or is in back-off. Return whether the hook is done with the event."""
        if not self._is_pending(retry.hook, event):
            return True
        now = self._clock.monotonic()
        if now < retry.due:
            return False
        began = self._since.setdefault(name, now)
        error = self._attempt(retry.hook, event)
        if error:
            retry.failures += 1
            retry.due = self._clock.monotonic() + min(_MAX_BACKOFF, _MIN_BACKOFF * 2.0 ** (retry.failures - 1))
            given_up = retry.due - began > _GIVE_UP
            if retry.failures == 1 or given_up:
                end = "given up" if given_up else "tried again for a quarter of an hour"
                self._log.warning(f"notify {retry.hook.label}: {event['id']}: {error}; {end}")
            if not given_up:
                return False
        else:
            retry.failures = 0
        # Save the progress after each hook, so that no hook gets a duplicate if the notifier is killed.
        event.setdefault("told", []).append(retry.hook.key)
        self._spool.write(name, event)
        return True


def notify(source: TextIO, spool: str = SPOOL, log: Optional[Log] = None) -> int:
    """Deliver all events in the spool, and return the exit status.

    source: /etc/cloudvip/notify.json, already open, because only root can open it.
    """
    log, clock = log or Log(), Clock()
    try:
        settings = json.load(source)
        hooks = hooks_of(settings)
    except (ValueError, KeyError, TypeError) as error:
        # Log only the exception's type: its message may quote secrets from the file.
        log.warning(f"notify: the hooks cannot be read: {type(error).__name__}")
        return 1
    for name in os.listdir(spool):
        # Delete stray files, left by a hook (the spool is its home directory) or by an interrupted write. The systemd
        # path unit would restart the notifier as long as any non-hidden file exists.
        path = os.path.join(spool, name)
        if not name.endswith(".json") and not name.startswith("."):
            (shutil.rmtree if os.path.isdir(path) and not os.path.islink(path) else os.unlink)(path)
    state = State(RUN_DIRECTORY)
    Notifier(hooks, State(spool), clock, log, HookSender(settings, state, clock).send, state).run()
    return 0
