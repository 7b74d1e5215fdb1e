# SPDX-License-Identifier: GPL-3.0-or-later
"""A directory that stands in for a node in the tests of the lock. It has its own /run, uptime and boot ID."""

import shlex
import subprocess
import uuid

from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import lock

# In place of ssh or of the shell: runs the last argument, with the node's paths.
_SHELL = """#!/bin/sh
for command; do :; done
test -e {0}/boot_id || exit 255
exec sh -c "$(printf %s "$command" | sed -E 's,/(run/|proc/uptime),{0}&,g; s,/proc/sys/kernel/random,{0},')"
"""


class Node:
    def __init__(self, root):
        self._root, self.file, self.shell = root, root / lock.FILE.lstrip("/"), root / "shell"
        self.file.parent.mkdir(parents=True)
        (root / "proc").mkdir()
        self.shell.write_text(_SHELL.format(root))
        self.shell.chmod(0o755)
        self.reboot()

    def lease(self, run):
        return lock.Lease(self._command, run, self._root.with_name(" ".join(run)) / self._root.name)

    def wait(self, seconds):
        self._uptime += seconds
        self._write("proc/uptime", f"{self._uptime}.25 0.00\n")

    def power_off(self):
        (self._root / "boot_id").unlink(missing_ok=True)

    def reboot(self):
        self.power_off()
        self._uptime = 0
        self.wait(5)
        self.file.unlink(missing_ok=True)
        self._write("boot_id", f"{uuid.uuid4()}\n")

    def is_locked(self):
        return self.file.exists() and int(self.file.read_text().splitlines()[1]) > self._uptime

    def _write(self, name, text):
        (self._root / "new").write_text(text)
        (self._root / "new").rename(self._root / name)

    def _command(self, argv):
        done = subprocess.run([self.shell, shlex.join(argv)], capture_output=True, text=True, check=False)
        return {"rc": done.returncode, "stdout": done.stdout.strip(), "stderr": done.stderr}
