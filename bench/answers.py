#!/usr/bin/python3 -IS
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replacement for ssh that records the responses of one real cluster (cluster 1), or replays them for any cluster.

A playbook run that changes nothing sends every node the same commands in the same order, so responses are replayed by
their sequence number. The values that differ between clusters are substituted: names, networks, MAC addresses, the
revisions of VIP groups, the digests of configurations, and the checksums of the files that contain any of these.

This program's time counts toward the Ansible controller's, so it imports very little, and is nearly as fast as ssh.
"""

from __future__ import annotations

import os
import sys

FOLDER = "CLOUDVIP_BENCH_ANSWERS"
MODE = "CLOUDVIP_BENCH_SSH"
"""Environment variables: the directory of the recorded responses, and the mode, `record` or `replay`."""
LARGEST = 200
"""Simulated clusters are numbered from 1. This is the highest number that a healthy one may have."""
BROKEN = LARGEST + 1
"""The number that identifies the simulated cluster whose first node becomes unreachable during the playbook run."""
_ANSWERS_BEFORE_DEATH = 4
_FIRST_NETWORK = 20
_LOCK = "/run/cloudvip-run.lock"
# The marker that Ansible waits for before it sends a module. It is followed by 32 random letters for each command.
_READY = b"BECOME-SUCCESS-"
_LETTERS = 32
# The bytes between a file's path and its SHA-256 checksum in a node's JSON response.
_CHECKSUM = b'": {"sha256": "'


def network(cluster: int) -> str:
    """Return the first two octets of a simulated cluster's IP addresses. Cluster 1 uses the lab's default network."""
    return f"172.{_FIRST_NETWORK + cluster - 1}."


def name(cluster: int) -> str:
    """Return a simulated cluster's name, with which its nodes' names begin.

    The name has non-hexadecimal letters, so a search and replace of it in a response cannot alter a checksum.
    """
    return f"web{cluster:03}"


def revisions_file(folder: str, cluster: int) -> str:
    """Return the path of the file with the hashes to substitute when SSH responses are replayed for this cluster.

    Each line has a configuration hash of the recorded cluster, and the corresponding hash of this one.
    """
    return f"{folder}/revisions-{cluster}"


def as_of(cluster: int, answer: bytes, folder: str) -> bytes:
    """Adapt an SSH response recorded on cluster 1 to another cluster, by substituting names, addresses and hashes."""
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
    """Return the sequence number of a host's current command, and increment the counter in `file`."""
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
    """Return the path and the checksum of each file in a response."""
    parts = answer.split(_CHECKSUM)
    return [(parts[n].rpartition(b'"')[2].decode(), after[:64].decode()) for n, after in enumerate(parts[1:])]


def _with_own_checksums(cluster: int, answer: bytes, folder: str) -> bytes:
    """Return a recorded SSH response, with its file checksums recomputed for the files of the simulated `cluster`."""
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
    """Return the BECOME-SUCCESS marker in the text, or empty bytes if there is none."""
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
    """Record or replay the response to the ssh command in the arguments."""
    if len(sys.argv) == 3:
        # Ansible is only testing whether ssh supports an option, so run the real ssh.
        os.execvp("ssh", ["ssh", *sys.argv[1:]])
    host, command = sys.argv[-2:]
    folder = os.environ[FOLDER]
    replay = os.environ[MODE] == "replay"
    cluster = int(host.split(".")[1]) - _FIRST_NETWORK + 1
    if _LOCK in command:
        # The playbook renews its lock on the node by a timer, so these SSH commands come in no fixed order. Use one
        # recorded response for all of them.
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
