#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the tests that depend on Ansible with every ansible-core that is supported.

These tests have the marker `ansible`. Each release gets a virtual environment of its own below .cache/matrix, from
which the tests in the lab can be run too, except those of Oracle's CLI. The large packages are installed once for each
Python. The Pythons are those on PATH.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import re
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
CACHE = ROOT / ".cache" / "matrix"
PAGE = ROOT / "docs" / "support.md"
# Where the marked tests are.
TESTS = (
    "tests/collection", "tests/unit/test_documentation.py", "tests/unit/playbooks", "tests/unit/plugins",
    "tests/unit/roles",
)  # fmt: skip
# These play a role only to send packets through its rules, which are the same with every release.
LEFT_OUT = ("tests/unit/roles/firewall/test_packets.py", "tests/unit/roles/vip_agent/test_forwarding.py")
# Of the development tools, those that these tests need. Others want an ansible-core of their own choice.
TOOLS = ("hypothesis", "pytest", "pytest-timeout", "pytest-xdist")
# The tests look for its program beside ansible-playbook.
RUNNER = "ansible-runner"


class Release(NamedTuple):
    """A release of ansible-core, a Python that it runs on, and the oldest Python of the nodes that it manages."""

    core: str
    python: str
    node: str


RELEASES = (
    Release("2.16.19", "3.11", "3.6"),
    Release("2.17.14", "3.11", "3.7"),
    Release("2.18.19", "3.11", "3.8"),
    Release("2.19.14", "3.11", "3.8"),
    Release("2.20.10", "3.12", "3.9"),
    Release("2.21.5", "3.13", "3.9"),
    Release("2.22.0", "3.13", "3.9"),
)


def interpreter(version: str) -> str | None:
    """The path of that Python; none if it is not installed."""
    program = shutil.which(f"python{version}")
    if program is None:
        return None
    # One of pyenv's stands for a Python that may not be there.
    asked = subprocess.run([program, "-c", "import sys; print(sys.executable)"], capture_output=True, text=True)
    return asked.stdout.strip() or None


def pins() -> dict[str, str]:
    """The version of each package that development has, by its name."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    extras = project["optional-dependencies"].values()
    tools = [pin for extra in extras for pin in extra if pin.partition("==")[0] in (*TOOLS, RUNNER)]
    return {pin.partition("==")[0]: pin for pin in (*project["dependencies"], *tools)}


@contextlib.contextmanager
def stamped(directory: Path, *wanted: str) -> Iterator[bool]:
    """Tell whether a directory has to be made anew for what is wanted, and note afterwards that it is complete."""
    stamp, text = directory / "installed", "\n".join(wanted)
    yield not stamp.exists() or stamp.read_text() != text
    stamp.write_text(text)


def install(directory: Path, *arguments: str) -> None:
    # Python compiles what it imports, which is a small part of Oracle's SDK.
    pip = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-compile"]
    subprocess.run([directory / "bin" / "python", *pip, *arguments], check=True)


def environment(release: Release, python: str) -> Path:
    """The Python of a virtual environment with that ansible-core. It finds all other packages in a shared one."""
    shared, own = CACHE / f"python{release.python}", CACHE / release.core
    packages = Path("lib", f"python{release.python}", "site-packages")
    common = [pin for name, pin in pins().items() if name not in ("ansible-core", RUNNER)]
    with stamped(shared, python, *common) as is_stale:
        if is_stale:
            subprocess.run([python, "-m", "venv", "--clear", shared], check=True)
            install(shared, *common)
    with stamped(own, python, *common, pins()[RUNNER]) as is_stale:
        if is_stale:
            subprocess.run([python, "-m", "venv", "--clear", "--without-pip", own], check=True)
            (own / packages / "shared.pth").write_text(f"{shared / packages}\n")
            install(own, f"ansible-core=={release.core}", pins()[RUNNER])
            install(own, "--no-deps", "--editable", str(ROOT))
    return own / "bin" / "python"


def run(release: Release) -> str:
    """Run the tests; what came of it, in a word or two."""
    found = {version: interpreter(version) for version in (release.python, release.node)}
    python, node = found[release.python], found[release.node]
    if python is None or node is None:
        return "not run, no Python " + " or ".join(version for version, path in found.items() if path is None)
    pytest = [str(environment(release, python)), "-m", "pytest", "--quiet", "-m", "ansible"]
    pytest += ["--numprocesses", "2", "--dist", "worksteal", *(f"--ignore={path}" for path in LEFT_OUT)]
    # Many container images set it, and every process would compile Ansible again.
    variables = {name: value for name, value in os.environ.items() if name != "PYTHONDONTWRITEBYTECODE"}
    done = subprocess.run([*pytest, "--node-python", node, *TESTS], cwd=ROOT, env=variables)
    return "failed" if done.returncode else "passed"


def row(release: Release, result: str) -> str:
    """A line of the table."""
    return f"| {' | '.join(release)} | {result} |"


def write(results: dict[Release, str]) -> None:
    """Put results into the lines that docs/support.md has for these releases, or for older ones of the same minor."""
    text = PAGE.read_text(encoding="utf-8")
    for release, result in results.items():
        minor = re.escape(release.core.rpartition(".")[0])
        text = re.sub(rf"^\| {minor}\.\d+ \|.*$", row(release, result), text, flags=re.MULTILINE)
    PAGE.write_text(text, encoding="utf-8")


def choose(arguments: list[str] | None = None) -> tuple[list[Release], bool]:
    """What is to be run, and whether the page is to have the results. Ends the program if a release is not there."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--write", action="store_true", help="put the results into docs/support.md")
    parser.add_argument("core", nargs="*", help="releases such as 2.16, or the full number; all if none is named")
    options = parser.parse_args(arguments)
    names = {name: r for r in RELEASES for name in (r.core, r.core.rpartition(".")[0])}
    for name in options.core:
        if name not in names:
            parser.error(f"release {name}: expected one of {', '.join(r.core for r in RELEASES)}")
    named = {names[name] for name in options.core}
    return [r for r in RELEASES if not named or r in named], options.write


def main() -> None:
    chosen, write_them = choose()
    results = {release: run(release) for release in chosen}
    sys.stdout.writelines(f"{row(*result)}\n" for result in results.items())
    if write_them:
        write(results)
    sys.exit("failed" in results.values() or "passed" not in results.values())


if __name__ == "__main__":
    main()
