# SPDX-License-Identifier: GPL-3.0-or-later
"""Send notifications to the hooks: in order, with retries, and each event once.

Runs as a user without privileges, long after the takeover, and ends when the spool is empty.
"""

import contextlib
import hashlib
import json
import os
import re
import shlex
import shutil
from typing import Any, Callable, Dict, List, Mapping, NamedTuple, Optional, TextIO, Tuple

from cloudvip.base import crash, process
from cloudvip.base.clock import Clock
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.log import Log
from cloudvip.base.state import State
from cloudvip.clouds import CLOUDS
from cloudvip.clouds.driver import Publish
from cloudvip.core.events import TEST
from cloudvip.report.history import SPOOL, sentence

RUN_DIRECTORY = "/run/cloudvip-notify"
# There, with the key of a hook: how its last message went, and its last test message.
LAST, TESTED = "last-", "tested-"
_URL = re.compile(r"(https?://([^/?]*))(.*)", re.IGNORECASE | re.DOTALL)
# A part of a URL or an argument that is shorter is no secret, and may well be a word of an error.
_SHORTEST_SECRET = 6
_TIMEOUT = 10.0
_COMMAND_TIMEOUT = 30.0
# Seconds until a hook that has failed is tried again, and for how long an event is tried.
_FIRST, _LONGEST = 2.0, 60.0
_GIVE_UP = 900.0
# How often the spool is looked at while a hook is waited for.
_PAUSE = 1.0


class Hook(NamedTuple):
    """A receiver of notifications. kind: `command`, `url` or `topic`. on: the events that it gets."""

    kind: str
    target: str
    on: Tuple[str, ...]

    @property
    def label(self) -> str:
        """What messages call it. The path of a web hook and the arguments of a command are often secret."""
        return self._parts()[0]

    @property
    def key(self) -> str:
        """What stands for it in files, which need not have its secret."""
        return hashlib.sha256(f"{self.kind} {self.target}".encode()).hexdigest()[:16]

    def masked(self, text: str) -> str:
        """An error without the hook's secrets, which servers and programs tend to repeat."""
        for secret in self.secrets():
            text = text.replace(secret, "...")
        return text

    def secrets(self) -> List[str]:
        """The secret parts of the target, and the words in them, the longest first."""
        label, *secrets = self._parts()
        pieces = {piece for secret in secrets for piece in (secret, *re.split(r"[/?&=:@\s]", secret))}
        return sorted((p for p in pieces if len(p) >= _SHORTEST_SECRET and p not in label), key=len, reverse=True)

    def _parts(self) -> List[str]:
        """The part that may be shown, and then the others."""
        if self.kind == "url":
            return list(_split(self.target)[1:])
        return shlex.split(self.target) if self.kind == "command" else [self.target]


def hooks_of(settings: Mapping[str, Any]) -> List[Hook]:
    """The hooks in the content of notify.json. Raises KeyError and TypeError."""
    return [Hook(hook["kind"], hook["target"], tuple(hook["on"])) for hook in settings["hooks"]]


def _split(url: str) -> Tuple[str, str, str]:
    """A URL without its path, its host with the port, and its path with the query."""
    found = _URL.match(url)
    server, host, rest = found.groups() if found else ("", "", url)
    return server.lower(), host, rest if rest.startswith("/") else "/" + rest


class Sender:
    """Knows the kinds of hooks."""

    def __init__(self, settings: Mapping[str, Any], state: State, clock: Clock) -> None:
        self._settings = settings
        self._state = state
        self._clock = clock
        self._publisher: Optional[Publish] = None

    def send(self, hook: Hook, event: Mapping[str, Any]) -> None:
        """Send one event to one hook. Raises CloudError or ProcessError."""
        {"command": self._run, "url": self._post, "topic": self._publish}[hook.kind](hook.target, event)

    def _run(self, command: str, event: Mapping[str, Any]) -> None:
        # Imported here: it loads TLS, and `cloudvip doctor` needs this module only to name the hooks.
        from cloudvip.base.proxy import variables

        environment = {f"CLOUDVIP_{key.upper()}": str(value) for key, value in event.items()}
        for name, value in variables().items():
            environment[name] = environment[name.upper()] = value
        data = json.dumps(event).encode("ascii") + b"\n"
        try:
            process.run(shlex.split(command), data, _COMMAND_TIMEOUT, session=True, environment=environment)
        except process.ProcessError as error:
            # The program may repeat the URL of the proxy, with its password.
            raise process.ProcessError(re.sub(r"[^\s/'\"=]+:[^\s/]*@", "...@", str(error))) from None

    def _post(self, url: str, event: Mapping[str, Any]) -> None:
        from cloudvip.base.proxy import post

        server, _host, target = _split(url)
        # Slack and Mattermost show the text and pass over the rest.
        body = json.dumps(dict(event, text=sentence(dict(event)))).encode("ascii")
        headers = {"content-type": "application/json", "content-length": str(len(body))}
        post(server, target, headers, body, _TIMEOUT)

    def _publish(self, topic: str, event: Mapping[str, Any]) -> None:
        self._publisher = self._publisher or self._connect_publisher()
        text = sentence(dict(event))
        self._publisher(topic, text.partition(":")[0], text + "\n\n" + json.dumps(event, indent=2))

    def _connect_publisher(self) -> Publish:
        """That of the cloud for which notify.json has settings. Raises CloudError."""
        for name, cloud in CLOUDS.items():
            if cloud.publisher and name in self._settings:
                return cloud.publisher(self._settings[name], self._state, self._clock)
        raise CloudError(ErrorKind.FATAL, "no cloud with topics is configured; run the playbook")


class _Queue:
    """The retries of one hook: how often it has failed in a row, and when it is due again."""

    def __init__(self, hook: Hook) -> None:
        self.hook = hook
        self.failures = 0
        self.due = 0.0


class Notifier:
    """Works off the spool.

    send: tells one hook of one event, or raises CloudError or ProcessError. results: where it notes how that went.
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
        crash.hide(*(secret for hook in hooks for secret in hook.secrets()))
        self._queues = [_Queue(hook) for hook in hooks]
        self._spool = spool
        self._clock = clock
        self._log = log
        self._send = send
        self._results = results
        # When each event was first tried.
        self._since: Dict[str, float] = {}

    def run(self) -> None:
        """Go on until every event has been sent to every hook, or given up. Raises OSError."""
        while self._round():
            self._clock.sleep(_PAUSE)

    def _round(self) -> bool:
        """Send what is due. Returns whether something is left."""
        events = {name: self._spool.read(name) for name in self._spool.names()}
        for name, event in events.items():
            if event and event.get("event") == TEST:
                self._test(event)
                self._spool.remove(name)
        for queue in self._queues:
            for name, event in events.items():
                if event and not self._deliver(queue, name, event):
                    # The next one waits too, so that a hook hears of them in order.
                    break
        left = False
        for name, event in events.items():
            if event and any(self._waits(queue.hook, event) for queue in self._queues):
                left = True
            else:
                self._spool.remove(name)
        # What has come meanwhile.
        return left or bool(set(self._spool.names()) - set(events))

    def _test(self, event: Mapping[str, Any]) -> None:
        """Send a test message once to each hook, ahead of the events that wait: a person waits for the result."""
        for queue in self._queues:
            error = self._attempt(queue.hook, event)
            self._note(TESTED, queue.hook, event, error)
            if not error:
                queue.due = 0.0

    def _attempt(self, hook: Hook, event: Mapping[str, Any]) -> str:
        """Send one message. Returns why it has not arrived; empty if it has."""
        error = ""
        try:
            self._send(hook, {key: value for key, value in event.items() if key != "told"})
        except (CloudError, process.ProcessError) as failure:
            error = " ".join(hook.masked(str(failure)).split())
        except Exception as failure:
            # The other hooks still get their messages.
            error = crash.report(failure)
        self._note(LAST, hook, event, error)
        return error

    def _note(self, kind: str, hook: Hook, event: Mapping[str, Any], error: str) -> None:
        # A note that cannot be written must not cost a message, or send one twice.
        with contextlib.suppress(OSError):
            self._results.write(kind + hook.key, {"id": event["id"], "error": error})

    @staticmethod
    def _waits(hook: Hook, event: Mapping[str, Any]) -> bool:
        return event.get("event") in hook.on and hook.key not in event.get("told", [])

    def _deliver(self, queue: _Queue, name: str, event: Dict[str, Any]) -> bool:
        """Send an event to a hook that still lacks it. Returns whether it has arrived or was given up."""
        if not self._waits(queue.hook, event):
            return True
        now = self._clock.monotonic()
        if now < queue.due:
            return False
        began = self._since.setdefault(name, now)
        error = self._attempt(queue.hook, event)
        if error:
            queue.failures += 1
            queue.due = self._clock.monotonic() + min(_LONGEST, _FIRST * 2.0 ** (queue.failures - 1))
            given_up = queue.due - began > _GIVE_UP
            if queue.failures == 1 or given_up:
                end = "given up" if given_up else "tried again for a quarter of an hour"
                self._log.warning(f"notify {queue.hook.label}: {event['id']}: {error}; {end}")
            if not given_up:
                return False
        else:
            queue.failures = 0
        # Written for each hook, so that none is told twice when this program ends in between.
        event.setdefault("told", []).append(queue.hook.key)
        self._spool.write(name, event)
        return True


def notify(source: TextIO, spool: str = SPOOL, log: Optional[Log] = None) -> int:
    """Send what is in the spool, and return the exit status.

    source: /etc/cloudvip/notify.json, which only root can open.
    """
    log, clock = log or Log(), Clock()
    try:
        settings = json.load(source)
        hooks = hooks_of(settings)
    except (ValueError, KeyError, TypeError) as error:
        # The error itself may quote the file.
        log.warning(f"notify: the hooks cannot be read: {type(error).__name__}")
        return 1
    for name in os.listdir(spool):
        # Left by a hook, whose home this is, or by a notifier that ended while it wrote. The path unit starts this
        # again as long as anything but hidden files is there.
        path = os.path.join(spool, name)
        if not name.endswith(".json") and not name.startswith("."):
            (shutil.rmtree if os.path.isdir(path) and not os.path.islink(path) else os.unlink)(path)
    state = State(RUN_DIRECTORY)
    Notifier(hooks, State(spool), clock, log, Sender(settings, state, clock).send, state).run()
    return 0
