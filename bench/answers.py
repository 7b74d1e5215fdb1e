#!/usr/bin/python3 -IS
# SPDX-License-Identifier: GPL-3.0-or-later
"""A replacement for ssh that records the responses of cluster 1's nodes, or replays them for any cluster.

An idle run sends every node the same commands in the same order, so responses are replayed by their sequence number.
The values that differ between clusters are substituted: names, networks, MAC addresses, the revisions of groups, the
digests of configurations, and the checksums of the files that contain any of these.

This program's time is measured as the controller's, so it imports very little, and is nearly as fast as ssh.
"""

from __future__ import annotations

import os
import sys

FOLDER, MODE = "CLOUDVIP_BENCH_ANSWERS", "CLOUDVIP_BENCH_SSH"
"""Environment variables: the directory of the recorded responses, and the mode, `record` or `replay`."""
LARGEST = 200
"""The highest number of a healthy cluster."""
BROKEN = LARGEST + 1
"""The number of a cluster whose first node dies in mid-run."""
_ANSWERS_BEFORE_DEATH = 4
_FIRST_NETWORK = 20
_LOCK = "/run/cloudvip-run.lock"
# The marker that Ansible waits for before it sends a module. It is followed by 32 random letters for each command.
_READY = b"BECOME-SUCCESS-"
_LETTERS = 32
# The text between the path of a file and its checksum in an answer.
_CHECKSUM = b'": {"sha256": "'


def network(cluster: int) -> str:
    """Return the first two octets of a cluster's addresses. Cluster 1 has those of the lab's default topology."""
    return f"172.{_FIRST_NETWORK + cluster - 1}."


def name(cluster: int) -> str:
    """Return a cluster's name, the prefix of its nodes' names. It is not hexadecimal, so no checksum contains it."""
    return f"web{cluster:03}"


def revisions_file(folder: str, cluster: int) -> str:
    """Return the path of the file that maps cluster 1's revisions and digests to this cluster's, a pair per line."""
    return f"{folder}/revisions-{cluster}"


def as_of(cluster: int, answer: bytes, folder: str) -> bytes:
    """Rewrite a recorded response of cluster 1 as the response of the same node in another cluster."""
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
    """Return the response with each file's checksum recomputed for this cluster."""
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
    folder, replay = os.environ[FOLDER], os.environ[MODE] == "replay"
    cluster = int(host.split(".")[1]) - _FIRST_NETWORK + 1
    if _LOCK in command:
        # A run renews its lock at timed intervals, so these commands have no sequence number. All get the same
        # response.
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
