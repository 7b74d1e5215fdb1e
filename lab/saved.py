# SPDX-License-Identifier: GPL-3.0-or-later
"""Saved labs. Each is a directory with a manifest, the cloud's state and the nodes' disks. All labs share them."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import os
import pickle
import re
import shutil
import time
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from lab import paths, trees
from lab.control import LabError
from lab.nodes import image
from lab.saved_formats import FORMAT, load, version_of
from lab.topology import Topology

_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,99}")
_MANIFEST = "manifest.json"
_CONTENT = "content.pickle"


@dataclass(frozen=True)
class Manifest:
    """The metadata of a saved lab, which commands can read without loading the lab."""

    format: int
    cloud: str
    topology: str
    nodes: dict[str, str]
    """The power state of each node."""
    image: str
    image_id: str
    keys: str
    """A digest of the certificate authority and the SSH key that the nodes trust."""
    time: float


def _home() -> Path:
    return paths.STATE / "saved"


def _directory(name: str) -> Path:
    if not _NAME.fullmatch(name):
        raise LabError(f"name {name!r}: expected up to 100 letters, digits and . _ -, beginning with a letter or digit")
    return _home() / name


def _keys() -> str:
    files = (paths.STATE / "pki/ca.pem", paths.SSH_KEY.with_suffix(".pub"), paths.SSH_HOST_KEY.with_suffix(".pub"))
    return hashlib.sha256(b"".join(file.read_bytes() for file in files if file.exists())).hexdigest()[:12]


def names() -> list[str]:
    """The names of all saved labs, usable or not."""
    return sorted(path.name for path in _home().glob("*") if _NAME.fullmatch(path.name))


def last_used(name: str) -> float:
    """When the lab was saved or last restored, in seconds since the epoch; 0 if it does not exist."""
    try:
        return _directory(name).stat().st_mtime
    except FileNotFoundError:
        return 0


def disk(name: str, node: str) -> Path:
    """The copy of a node's writable layer."""
    return _directory(name) / "disks" / node


def manifest(name: str) -> Manifest:
    """Return a saved lab's manifest. Raises LabError with the reason if the lab cannot be restored."""
    if not _directory(name).exists():
        raise _unknown(name)
    remedy = f"Build it again, and delete this one with `lab forget {name}`"
    try:
        data = json.loads((_directory(name) / _MANIFEST).read_text(encoding="utf-8"))
        if (version := version_of(data["format"])) is None:
            raise LabError(f"{name} was saved by another version of the lab. {remedy}")
        found = Manifest(**{**data, "format": version})
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise LabError(f"{name} is damaged ({error}). {remedy}") from error
    if found.keys != _keys():
        raise LabError(f"{name} was saved with other keys than those in {paths.STATE}. {remedy}")
    if found.image_id != image.identifier(found.image):
        raise LabError(f"{name} needs the node image {found.image}, which has been removed or rebuilt. {remedy}")
    return found


def content(name: str) -> tuple[Topology, Any]:
    """Return a saved lab's topology and cloud state. Raises LabError."""
    try:
        return load((_directory(name) / _CONTENT).read_bytes(), manifest(name).format)
    except (OSError, EOFError, pickle.UnpicklingError) as error:
        raise LabError(f"{name} is damaged ({error}). Delete it with `lab forget {name}`") from error


def _unknown(name: str) -> LabError:
    return LabError(f"no lab is saved as {name}: `lab saved` lists the saved ones")


def _taken(name: str) -> LabError:
    return LabError(f"a lab is already saved as {name}: choose another name, or run `lab forget {name}` first")


def check_free(name: str) -> None:
    """Raise LabError if the name is not valid for a saved lab, or if a saved lab already has it."""
    if _directory(name).exists():
        raise _taken(name)


class Draft:
    """A lab that is being saved. It is invisible until `publish`, and leaving the context without that discards it."""

    def __init__(self, name: str) -> None:
        check_free(name)
        self._name = name
        self._directory = _home() / f".draft-{paths.PREFIX}"

    def __enter__(self) -> Draft:
        # Restrict access to root: saved disks contain the nodes' secrets, and loading a pickle can run arbitrary code.
        _home().mkdir(mode=0o700, exist_ok=True)
        # Remove any half-written saved lab that a killed daemon has left behind.
        self.__exit__()
        self._directory.mkdir()
        return self

    def __exit__(self, *_: object) -> None:
        trees.empty(self._directory)
        shutil.rmtree(self._directory, ignore_errors=True)

    def disk(self, node: str) -> Path:
        return self._directory / "disks" / node

    def publish(self, shape: Topology, cloud: str, state: object, nodes: dict[str, str], node_image: str) -> None:
        """Complete the saved lab under its name. Raises OSError, or LabError if the name has been taken meanwhile."""
        (self._directory / _CONTENT).write_bytes(pickle.dumps((shape, state)))
        described = Manifest(
            FORMAT, cloud, shape.name, nodes, node_image, image.identifier(node_image), _keys(), time.time()
        )
        (self._directory / _MANIFEST).write_text(json.dumps(asdict(described)), encoding="utf-8")
        try:
            self._directory.rename(_directory(self._name))
        except OSError:
            check_free(self._name)
            raise


@contextlib.contextmanager
def _locked(name: str, mode: int) -> Iterator[None]:
    try:
        descriptor = os.open(_directory(name), os.O_RDONLY)
    except FileNotFoundError as error:
        raise _unknown(name) from error
    try:
        fcntl.flock(descriptor, mode)
        # The process that held the lock before may have deleted this saved lab's directory.
        if os.fstat(descriptor).st_nlink == 0:
            raise _unknown(name)
        yield
    finally:
        os.close(descriptor)


@contextlib.contextmanager
def in_use(name: str) -> Iterator[Manifest]:
    """Lock a saved lab against deletion while it is used. Several labs may hold the lock at once.

    Raises LabError if the saved lab cannot be restored.
    """
    with _locked(name, fcntl.LOCK_SH):
        found = manifest(name)
        os.utime(_directory(name))
        yield found


def delete(name: str) -> None:
    """Delete a saved lab as soon as no restore reads it. Raises LabError if there is none."""
    with _locked(name, fcntl.LOCK_EX):
        # Delete the manifest first, so that an interrupted deletion leaves a lab that is reported as damaged.
        (_directory(name) / _MANIFEST).unlink(missing_ok=True)
        trees.empty(_directory(name))
        shutil.rmtree(_directory(name))
