# SPDX-License-Identifier: GPL-3.0-or-later
"""The runtime state in /run/cloudvip: small JSON files that only root can read, each replaced atomically."""

import contextlib
import errno
import fcntl
import json
import os
import stat
from _thread import get_ident
from typing import Any, Dict, List, Optional

from cloudvip.base.model import Cause, Claim, Pending, Vip

RUN_DIRECTORY = "/run/cloudvip"
DURABLE_DIRECTORY = "/var/lib/cloudvip"
# Takes the files that /run does not, because a failover must need no space there. A reboot clears it too.
_SPARE_DIRECTORY = "/dev/shm/cloudvip"
# Prefix of a group's state file that counts the consecutive failures of each health check.
FAILURES = "checks-"
# Prefix of a group's state file that lists the VIPs that the history has recorded as taken or pending.
LOSSES = "losses-"
# State file with the time at which this node last fenced another node.
HAS_FENCED = "has-fenced"
# Prefix of the state file with the findings of a group's last audit.
AUDITED = "audit-"
# Prefix of the state file with a group's claim statistics.
CLAIMS = "claims-"
# Prefix of the state file that marks a group's unfinished apply().
APPLY_LATER = "due-"
# Key in the audit's file: LocalNode.membership() at the last audit that the cloud has answered.
MEMBERSHIP = "membership"
# Prefix of the state file with the last codes of a group's monitors. It exists while Pacemaker runs the group here.
MONITORED = "monitor-"
# State file with the monotonic time at which this node last changed an MTU.
MTU_SET = "mtu-set"
# State file with what the health service tells a claim and a monitor: see State.hints().
HINTS = "hints"
# Prefix of the lock that is held during a planned move of a group.
MOVING = "move."
# Prefix of the state files with the reason for such a move.
HANDING_OVER = "giving-way-"
# Prefix of the claim files. The controller and corosync.conf look for them too.
_CLAIMED = "claimed-"


class BusyError(Exception):
    """Another process on this node holds the group's lock."""


class Lock:
    """Context manager for a group's lock. A release does not wait for the lock, but marks the lock file instead."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor
        self._size = os.fstat(descriptor).st_size

    def __enter__(self) -> "Lock":
        return self

    def __exit__(self, *_: object) -> None:
        descriptor, self._descriptor = self._descriptor, -1
        os.close(descriptor)

    def released(self) -> str:
        """Return a message if the group was released since this lock was taken, or else an empty string.

        A thread whose API call hangs may outlive the lock. It gets a message too, so that it sends nothing more.
        """
        try:
            marked = os.fstat(self._descriptor).st_size != self._size
        except OSError:
            return "the operation has ended"
        return "the group was released meanwhile" if marked else ""


def _temporary(path: str) -> str:
    # Several processes and threads may write the same file, so each uses its own temporary file.
    return f"{path}.{os.getpid()}.{get_ident()}"


def _link(target: str, path: str) -> None:
    os.symlink(target, _temporary(path))
    os.replace(_temporary(path), path)


def _unlink(path: str) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)


class State:
    """A directory of JSON state files. With `durable`, each write is fsynced, so that it survives a power cut.

    spare: the directory for the files that cannot be written to this one. A file there hides the one here.
    """

    def __init__(self, directory: str = RUN_DIRECTORY, durable: bool = False) -> None:
        self._directory = directory
        self._durable = durable
        self.spare = _SPARE_DIRECTORY if directory == RUN_DIRECTORY else ""

    def path(self, name: str, suffix: str = ".json") -> str:
        spare = os.path.join(self.spare, name + suffix)
        return spare if self._has_spare() and os.path.lexists(spare) else os.path.join(self._directory, name + suffix)

    def _has_spare(self) -> bool:
        # Every user can create a directory or a link in /dev/shm.
        found = os.lstat(self.spare) if self.spare and os.path.lexists(self.spare) else None
        return found is not None and (found.st_uid, found.st_mode) == (os.geteuid(), stat.S_IFDIR | 0o700)

    def _spare_path(self, file: str, error: OSError) -> str:
        """Return a file's path in the spare directory. Raises `error` if there is none."""
        if error.errno == errno.EACCES:
            # Another user than root would take the directory's name.
            raise error
        with contextlib.suppress(OSError):
            os.mkdir(self.spare, 0o700)
        if not self._has_spare():
            raise error
        return os.path.join(self.spare, file)

    def read(self, name: str) -> Optional[Dict[str, Any]]:
        """Return the JSON object in a state file, or None if the file is missing, unreadable or corrupt."""
        try:
            with open(self.path(name), encoding="ascii") as stream:
                data = json.load(stream)
        except (OSError, ValueError, RecursionError):
            return None
        return data if isinstance(data, dict) else None

    def write(self, name: str, data: Any) -> None:
        """Replace a state file atomically. Raises OSError."""
        path = os.path.join(self._directory, name + ".json")
        try:
            self._write(path, data)
        except OSError as error:
            spare = self._spare_path(name + ".json", error)
            self._write(spare, data)
            # For the controller and corosync, which know only one directory. A link needs no block.
            with contextlib.suppress(OSError):
                _link(spare, path)
        else:
            if self.path(name) != path:
                _unlink(self.path(name))

    def _write(self, path: str, data: Any) -> None:
        os.makedirs(self._directory, mode=0o700, exist_ok=True)
        temporary = _temporary(path)
        descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, 0o600)
        try:
            with os.fdopen(descriptor, "w", encoding="ascii") as stream:
                # json.dump() has no C implementation, and a router's table may have megabytes.
                stream.write(json.dumps(data))
                if self._durable:
                    stream.flush()
                    os.fsync(descriptor)
            os.replace(temporary, path)
        except OSError:
            os.unlink(temporary)
            raise
        self._sync()

    def overwrite(self, name: str, number: int) -> None:
        """Write a number in place, into a file that keepalived watches. That needs no free space. Raises OSError."""
        os.makedirs(self._directory, mode=0o700, exist_ok=True)
        descriptor = os.open(os.path.join(self._directory, name + ".json"), os.O_RDWR | os.O_CREAT, 0o600)
        with open(descriptor, "wb", buffering=0) as stream:
            # keepalived reads only the first line, so it never sees the rest of a longer number.
            stream.truncate(os.write(descriptor, b"%d\n" % number))

    def update(self, name: str, data: Dict[str, Any]) -> None:
        """Write a state file only if its content changes, and remove it if `data` is empty. Raises OSError."""
        if not data:
            self.remove(name)
        elif self.read(name) != data:
            self.write(name, data)

    def _sync(self) -> None:
        if self._durable:
            directory = os.open(self._directory, os.O_RDONLY)
            try:
                os.fsync(directory)
            finally:
                os.close(directory)

    def spool(self, folder: str, name: str, data: Any) -> None:
        """Write a file atomically into the spool subdirectory `folder`, which a service watches. Raises OSError."""
        source = os.path.join(self._directory, name + ".json")
        target = self.subdirectory(folder).path(name)
        os.makedirs(os.path.dirname(target), mode=0o700, exist_ok=True)
        self._write(source, data)
        os.replace(source, target)

    def subdirectory(self, folder: str) -> "State":
        return State(os.path.join(self._directory, folder))

    def names(self) -> List[str]:
        """Return the sorted names of the state files, without the suffix."""
        files = set()
        has_spare = self._has_spare()
        with contextlib.suppress(OSError):
            files.update(os.listdir(self._directory))
            files.update(os.listdir(self.spare) if has_spare else ())
        names = (file[: -len(".json")] for file in files if file.endswith(".json"))
        return sorted(name for name in names if not has_spare or os.path.exists(self.path(name)))

    def remove(self, name: str) -> None:
        """Remove a state file if it exists. Raises OSError."""
        path = os.path.join(self._directory, name + ".json")
        present = self.path(name)
        if os.path.exists(present) or os.path.islink(path):
            try:
                if os.path.lexists(path):
                    _unlink(path)
                _unlink(present) if present != path else self._sync()
            except OSError as error:
                # A link to nothing hides the file of a read-only directory.
                _link("removed", self._spare_path(name + ".json", error))

    def lock(self, group: str, wait: bool = False) -> Lock:
        """Take an exclusive flock. Raises OSError, and BusyError if the lock is held and `wait` is false.

        group: a VIP group, so that its claim, audit and monitor do not overlap. Any other lock, such as that of the
        router's rules, has a dot in its name, which the inventory does not allow in a group's name.
        """
        descriptor = self._open_lock(group)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
        except BlockingIOError:
            os.close(descriptor)
            raise BusyError(f"another cloudvip process is at work on group {group} on this node") from None
        return Lock(descriptor)

    def is_locked(self, group: str) -> bool:
        """Return whether a process holds the group's lock, without creating the lock file. Raises OSError."""
        if not os.path.lexists(self.path("lock-" + group, "")):
            return False
        try:
            with self.lock(group):
                return False
        except BusyError:
            return True

    def mark_released(self, group: str) -> None:
        """Signal to the process that holds the group's lock that the group was released. Raises OSError."""
        # Lock.released() detects the changed file size. A sparse file needs no free space.
        with open(self._open_lock(group), "wb", buffering=0) as stream:
            stream.truncate(stream.seek(0, os.SEEK_END) + 1)

    def _open_lock(self, group: str) -> int:
        os.makedirs(self._directory, mode=0o700, exist_ok=True)
        flags = os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW
        try:
            return os.open(self.path("lock-" + group, ""), flags, 0o600)
        except OSError as error:
            return os.open(self._spare_path("lock-" + group, error), flags, 0o600)

    def hints(self, group: str) -> Dict[str, Any]:
        """Return the health service's latest hints for a group. Any may be missing.

        flaws, losses: this node's. failback: the reason, while a peer hands the group back.
        flaps_on_peer: present only if no peer would serve a flapping group better.
        """
        return dict((self.read(HINTS) or {}).get(group, {}))

    def has_claim(self, group: str) -> bool:
        """Return whether the group has a claim file, even a corrupt one."""
        return os.path.exists(self.path(_CLAIMED + group))

    def claimed_groups(self) -> List[str]:
        """Return the names of the groups that have a claim file, whether or not they are still configured."""
        return [name[len(_CLAIMED) :] for name in self.names() if name.startswith(_CLAIMED)]

    def claim(self, group: str) -> Optional[Claim]:
        """Return this node's stored claim of a group, or None if the claim file is missing or corrupt."""
        data = self.read(_CLAIMED + group)
        if data is None:
            return None
        try:
            if "format" not in data:
                from cloudvip.base import migrations

                data = migrations.claim(data)
            return Claim(
                group,
                str(data["revision"]),
                bool(data["complete"]),
                tuple(Vip.from_json(vip) for vip in data["vips"]),
                {
                    address: Pending(Cause(data["causes"][address]), str(reason), address in data["gone"])
                    for address, reason in data["pending"].items()
                },
                {str(address): float(at) for address, at in data["since"].items()},
                {str(address): float(at) for address, at in data["arrived"].items()},
            )
        except (KeyError, TypeError, ValueError, AttributeError, OverflowError):
            return None

    def held(self, group: str) -> Optional[Claim]:
        """Return this node's claim of a group if it is complete, or else None."""
        claim = self.claim(group)
        return claim if claim and claim.complete else None

    def needs_retry(self, group: str) -> bool:
        """Return whether a held group must not wait for its audit: the cloud is silent, or has refused all VIPs."""
        claim = self.held(group)
        causes = claim.failed().values() if claim else ()
        return Cause.NO_ANSWER in causes or bool(claim and Cause.REFUSED in causes and not claim.assigned())

    def write_claim(self, claim: Claim) -> None:
        """Store a claim in its group's claim file. Raises OSError."""
        self.write(
            _CLAIMED + claim.group,
            {
                "format": 2,
                "revision": claim.revision,
                "complete": claim.complete,
                "vips": [vip.to_json() for vip in claim.vips],
                "pending": {address: each.reason for address, each in claim.pending.items()},
                "causes": {address: each.cause.value for address, each in claim.pending.items()},
                "gone": [address for address, each in claim.pending.items() if each.is_gone],
                "since": claim.since,
                "arrived": dict(claim.first_claimed),
            },
        )

    def remove_claim(self, group: str) -> None:
        """Delete a group's claim, and the state that its audits, health checks and monitors stored. Raises OSError."""
        for prefix in (_CLAIMED, AUDITED, FAILURES, LOSSES):
            self.remove(prefix + group)
