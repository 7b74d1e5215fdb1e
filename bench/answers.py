#!/usr/bin/python3 -IS
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands in for ssh. Keeps what the nodes of cluster 1 answer to a run of the playbook, or answers for any cluster.

A run with nothing to do asks every node the same things in the same order, so the answers are played back by their
number. What makes one cluster differ from another is replaced: names, networks, MAC addresses, the revisions of
groups, the digests of configurations, and the checksums of the files that contain any of these.

Its own time counts as the controller's, so it imports next to nothing, and takes little longer than ssh would.
"""

from __future__ import annotations

import os
import sys

FOLDER, MODE = "CLOUDVIP_BENCH_ANSWERS", "CLOUDVIP_BENCH_SSH"
"""Variables of the environment: where the answers are, and whether to `record` or to `replay` them."""
LARGEST = 200
"""The number of the last cluster that answers to the end."""
BROKEN = LARGEST + 1
"""The number of a cluster whose first node dies in mid-run."""
_ANSWERS_BEFORE_DEATH = 4
_FIRST_NETWORK = 20
_LOCK = "/run/cloudvip-run.lock"
# What Ansible waits for before it sends a module; 32 letters follow, other ones for each command.
_READY = b"BECOME-SUCCESS-"
_LETTERS = 32
# The text between the path of a file and its checksum in an answer.
_CHECKSUM = b'": {"sha256": "'


def network(cluster: int) -> str:
    """How the addresses of a cluster begin. Those of the lab's default topology are those of cluster 1."""
    return f"172.{_FIRST_NETWORK + cluster - 1}."


def name(cluster: int) -> str:
    """The name of a cluster, with which the names of its nodes begin. No checksum in an answer can contain it."""
    return f"web{cluster:03}"


def revisions_file(folder: str, cluster: int) -> str:
    """The file in which each line has a revision or a digest of cluster 1, and what it is in that cluster."""
    return f"{folder}/revisions-{cluster}"


def as_of(cluster: int, answer: bytes, folder: str) -> bytes:
    """What the same node of another cluster would have answered."""
    file = revisions_file(folder, cluster)
    revisions = _read(file).decode().splitlines() if os.path.exists(file) else []
    for first, its in (
        *(line.split() for line in revisions),
        (network(1), network(cluster)),
        (name(1), name(cluster)),
        ("02:00:17:", f"02:{cluster - 1:02x}:17:"),
    ):
        answer = answer.replace(first.encode(), its.encode())
    return answer


def _count(file: str) -> int:
    """How many commands a host has had before this one."""
    count = int(_read(file)) if os.path.exists(file) else 0
    _write(file, b"%d" % (count + 1))
    return count


def _read(file: str) -> bytes:
    with open(file, "rb") as opened:
        return opened.read()


def _write(file: str, data: bytes) -> None:
    with open(file, "wb") as opened:
        opened.write(data)


def _checksums(answer: bytes) -> list[tuple[str, str]]:
    """The path and the checksum of each file that an answer tells of."""
    parts = answer.split(_CHECKSUM)
    return [(parts[n].rpartition(b'"')[2].decode(), after[:64].decode()) for n, after in enumerate(parts[1:])]


def _with_own_checksums(cluster: int, answer: bytes, folder: str) -> bytes:
    """The answer with the checksums that its files have in that cluster."""
    for _, checksum in _checksums(answer):
        import hashlib

        own = hashlib.sha256(as_of(cluster, _read(f"{folder}/{checksum}"), folder)).hexdigest()
        answer = answer.replace(checksum.encode(), own.encode())
    return answer


def _record(answer: str) -> int:
    import shlex
    import subprocess

    with subprocess.Popen(["ssh", *sys.argv[1:]], stdout=subprocess.PIPE) as node:
        assert node.stdout is not None
        said = b""
        while part := os.read(node.stdout.fileno(), 65536):
            os.write(1, part)
            said += part
    _write(answer, b"%d\n" % node.returncode + said)
    for path, checksum in _checksums(said):
        read = ["ssh", *sys.argv[1:-1], f"sudo cat {shlex.quote(path)}"]
        _write(f"{os.path.dirname(answer)}/{checksum}", subprocess.check_output(read, stdin=subprocess.DEVNULL))
    return node.returncode


def _ready(text: bytes) -> bytes:
    """The sign that a command has begun, if there is one in the text."""
    begins = text.find(_READY)
    return text[begins : begins + len(_READY) + _LETTERS] if begins >= 0 else b""


def _replay(answer: str, cluster: int, command: str) -> int:
    status, _, said = _read(answer).partition(b"\n")
    folder = os.path.dirname(answer)
    said = _with_own_checksums(cluster, as_of(cluster, said, folder), folder)
    ready = _ready(command.encode())
    if ready:
        os.write(1, ready)
        said = said.replace(_ready(said), b"", 1)
    while os.read(0, 65536):
        pass
    sys.stdout.buffer.write(said)
    return int(status)


def main() -> int:
    """Answer for the host that ssh was told to ask."""
    if len(sys.argv) == 3:
        # Ansible only asks whether ssh knows an option.
        os.execvp("ssh", ["ssh", *sys.argv[1:]])
    host, command = sys.argv[-2:]
    folder, replay = os.environ[FOLDER], os.environ[MODE] == "replay"
    cluster = int(host.split(".")[1]) - _FIRST_NETWORK + 1
    if _LOCK in command:
        # A run renews its lock by the clock, so these commands have no number. All get the same answer.
        answer = f"{folder}/lock"
        return _replay(answer, cluster, command) if replay else _record(answer)
    count = _count(f"{folder}/{host}.count")
    if cluster == BROKEN and host.endswith(".131") and count >= _ANSWERS_BEFORE_DEATH:
        sys.stderr.write(f"ssh: connect to host {host} port 22: No route to host\n")
        return 255
    answer = f"{folder}/{host.replace(network(cluster), network(1))}-{count}"
    return _replay(answer, cluster, command) if replay else _record(answer)


if __name__ == "__main__":
    sys.exit(main())
