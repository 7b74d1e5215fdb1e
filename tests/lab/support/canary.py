# SPDX-License-Identifier: GPL-3.0-or-later
"""Search the nodes for leaks of a canary secret."""

import contextlib
import subprocess

from lab.nodes import inside

# This script runs on a node until its input ends, and prints each world-readable file that has contained the secret. It
# polls, because a file may be readable only while it is being written.
WATCH = """
import os, select, sys
secret, found = sys.stdin.buffer.readline().strip(), set()
def look(directory):
    for entry in os.scandir(directory):
        try:
            mode = entry.stat(follow_symlinks=False).st_mode
            if entry.is_dir(follow_symlinks=False):
                if mode & 0o001:
                    look(entry.path)
            elif entry.is_file(follow_symlinks=False) and mode & 0o004 and secret in open(entry.path, "rb").read():
                found.add(entry.path)
        except OSError:
            pass
while not select.select([sys.stdin], [], [], 0.02)[0]:
    for directory in filter(os.path.isdir, sys.argv[1:]):
        look(directory)
print("\\n".join(sorted(found)))
"""
WRITTEN_TO = ("/etc/cloudvip", "/var/lib/cloudvip", "/var/lib/cloudvip-notify", "/run/cloudvip", "/tmp", "/var/tmp")
EVERYWHERE = "/etc /var/lib /var/log /run /tmp /var/tmp /home /root /usr/lib/cloudvip"


def traces(cluster, node, secret):
    """Return the leaks of the secret on a node: in the journal, the CIB, a command line or a world-readable file."""
    readable = f"setpriv --reuid=nobody --regid=nogroup --clear-groups grep -rlsF -D skip -f - {EVERYWHERE}"
    argv = inside.argv(node, ["sh", "-c", readable])
    found = subprocess.run(argv, input=secret, capture_output=True, text=True, check=False).stdout.split()
    for command in ("journalctl --all --output=export", "cibadmin --query", "ps -eww -o args"):
        output = cluster.sh(node, f"{command} | tr -cd '[:print:]\\n'", check=False)
        found += [f"{command}: {line[:200]}" for line in output.splitlines() if secret in line]
    return found


@contextlib.contextmanager
def watching(nodes, secret):
    """Assert that no world-readable file in WRITTEN_TO contains the secret at any moment during the block."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    watchers = {
        node: subprocess.Popen(inside.argv(node, ["python3", "-c", WATCH, *WRITTEN_TO]), **pipes) for node in nodes
    }
    try:
        for watcher in watchers.values():
            watcher.stdin.write(f"{secret}\n")
            watcher.stdin.flush()
        yield
    finally:
        seen = {
            node: (watcher.communicate(timeout=30)[0].split(), watcher.returncode) for node, watcher in watchers.items()
        }
    assert seen == dict.fromkeys(nodes, ([], 0))
