# SPDX-License-Identifier: GPL-3.0-or-later
"""Look for a marked secret wherever it must not be."""

import contextlib
import subprocess

from lab.nodes import inside

# Runs on a node until its input ends, and prints each file with the secret that others than its owner could read.
# It looks all the time, because a file may be open only while it is written.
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
    """Where a node has the secret: in its journal, its CIB, a command line, or a file that every user can read."""
    readable = f"setpriv --reuid=nobody --regid=nogroup --clear-groups grep -rlsF -D skip -f - {EVERYWHERE}"
    argv = inside.argv(node, ["sh", "-c", readable])
    found = subprocess.run(argv, input=secret, capture_output=True, text=True, check=False).stdout.split()
    for command in ("journalctl --all --output=export", "cibadmin --query", "ps -eww -o args"):
        output = cluster.sh(node, f"{command} | tr -cd '[:print:]\\n'", check=False)
        found += [f"{command}: {line[:200]}" for line in output.splitlines() if secret in line]
    return found


@contextlib.contextmanager
def watching(nodes, secret):
    """Assert that no file of ours on the nodes shows the secret to others meanwhile, not even for a moment."""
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
