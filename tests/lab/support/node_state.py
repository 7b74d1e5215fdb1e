# SPDX-License-Identifier: GPL-3.0-or-later
"""Print a node's state as JSON. `foreign_state.snapshot` runs this script on the node."""

import glob
import hashlib
import json
import os
import pwd
import re
import subprocess
import sys

TOPS = ("/etc", "/usr", "/opt", "/root", "/srv", "/var/lib", "/var/spool")
VOLATILE = re.compile(r"secret|fastopen_key|stable|\.neigh\.|netfilter")


def lines(command):
    with subprocess.Popen(command, shell=True, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        return process.stdout.read().decode("utf-8", "replace").splitlines()


def merged(path):
    """Return the path under /usr for one in /lib, /bin or /sbin, which packages list but which are symlinks."""
    return re.sub(r"^/(?=(lib|lib64|bin|sbin)/)", "/usr/", path)


def describe(path):
    status = os.lstat(path)
    if os.path.islink(path):
        return "link to " + merged(os.path.normpath(os.path.join(os.path.dirname(path), os.readlink(path))))
    if path.endswith((".wants", ".requires")):
        return "directory for links"
    rights = f"{status.st_mode:o} {status.st_uid}:{status.st_gid}"
    if not os.path.isfile(path):
        return rights
    if path.startswith(("/usr/", "/opt/", "/var/lib/apt/")):
        return f"{rights} {status.st_size} bytes of {status.st_mtime:.0f}"
    with open(path, "rb") as file:
        data = file.read()
    return f"{rights} {hashlib.sha256(data).hexdigest()[:12]}" + (" names cloudvip" if b"cloudvip" in data else "")


def files():
    paths = [os.path.join(at, name) for top in TOPS for at, inner, names in os.walk(top) for name in inner + names]
    # The last stages of cloud-init may still be writing.
    paths = [path for path in paths if not path.startswith("/var/lib/cloud/")]
    return {path: describe(path) for path in paths + glob.glob("/run/cloudvip*") + glob.glob("/run/*/cloudvip*")}


def owners():
    found = dict(line.rsplit(" ", 1) for line in lines("rpm -qa --qf '[%{FILENAMES} %{=NAME}\\n]'"))
    for listing in glob.glob("/var/lib/dpkg/info/*.list"):
        with open(listing, errors="replace") as file:
            found.update(dict.fromkeys(file.read().splitlines(), os.path.basename(listing)[:-5].partition(":")[0]))
    return {merged(path): package for path, package in found.items()}


def units():
    kinds = "--no-legend --plain --type=service,timer,path"
    enabled = {line.split()[0]: line.split()[1] for line in lines(f"systemctl list-unit-files {kinds}")}
    active = {line.split()[0]: line.split()[2] for line in lines(f"systemctl list-units {kinds}")}
    # Skip static units, which start on demand, and cloud-init's units, which run only at the first boot.
    names = {name for name, state in enabled.items() if state in ("enabled", "disabled", "masked")}
    names -= {name for name in names if name.startswith("cloud-")}
    names |= {name for name, state in active.items() if state == "failed" or "cloudvip" in name}
    return {name: f"{enabled.get(name, 'without a file')} {active.get(name, 'inactive')}" for name in names}


def network():
    addresses = [" ".join(line.split()[1:4]) for line in lines("ip -oneline -4 address")]
    return dict.fromkeys(addresses + lines("ip -4 rule") + lines("ip -4 route show table all"), "present")


def firewall():
    tables = {table: "\n".join(lines(f"nft --stateless list {table}")) for table in lines("nft list tables")}
    tables["policies of firewalld"] = " ".join(lines("firewall-cmd --get-policies"))
    return {
        name: hashlib.sha256(text.encode()).hexdigest()[:12] + (" names cloudvip" if "cloudvip" in text else "")
        for name, text in tables.items()
        if text
    }


def main():
    packages = lines("dpkg-query --show") or lines("rpm -qa --qf '%{NAME} %{EVR}\\n'")
    settings = [line.partition(" = ") for line in lines("sysctl net.ipv4 net.ipv6.conf") if not VOLATILE.search(line)]
    state = {
        "packages": {line.split()[0].partition(":")[0]: line.split()[-1] for line in packages},
        "owners": owners(),
        "files": files(),
        "units": units(),
        "users": {user.pw_name: f"{user.pw_uid} {user.pw_dir} {user.pw_shell}" for user in pwd.getpwall()},
        "network": network(),
        "firewall": firewall(),
        "settings": {key: value for key, _, value in settings},
    }
    json.dump(state, sys.stdout)


main()
