# SPDX-License-Identifier: GPL-3.0-or-later
"""Run Ansible's own checks on the built package: ansible-test sanity, antsibull-docs and galaxy-importer.

With arguments, run only `ansible-test sanity` with them: python -m tools.sanity --test pylint plugins/modules
The tools get a virtual environment of their own in .cache/sanity.
"""

from __future__ import annotations

import ast
import configparser
import os
import re
import shutil
import subprocess
import sys
import xml.etree.ElementTree as ET
from importlib.metadata import version
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.integration.collection import package

CACHE = package.ROOT / ".cache" / "sanity"
VENV = CACHE / "venv"
HOME = CACHE / "home"
SETTINGS = package.ROOT / "tests" / "sanity"
CORE = f"ansible-core=={version('ansible-core')}"
TOOLS = (CORE, "antsibull-docs==2.28.0", "galaxy-importer==0.4.44")
# Galaxy rejects a package without this URL, which only the publisher knows.
REPOSITORY = "https://example.org/cloudvip"
# ansible-test would download this script from a server that a machine with only a mirror of PyPI cannot reach.
GET_PIP = HOME / ".ansible/test/cache/get_pip_24_2.py"
# The package has no changelog fragments, no plugins/modules/__init__.py, and no .ps1 or .sh file.
NOT_APPLICABLE = ("changelog", "empty-init", "pslint", "shellcheck")


def install_tools() -> None:
    """Create the virtual environment, and a home directory for the environments that ansible-test creates."""
    subprocess.run([sys.executable, "-m", "venv", VENV], check=True)
    subprocess.run([VENV / "bin/pip", "install", "--quiet", "--disable-pip-version-check", *TOOLS], check=True)
    GET_PIP.parent.mkdir(parents=True, exist_ok=True)
    GET_PIP.write_text("import ensurepip\n\nensurepip.bootstrap()\n")
    listing = subprocess.check_output([VENV / "bin/python", "-m", "pip", "config", "list"], text=True)
    write_pip_settings(listing, HOME / ".pip/pip.conf")


def write_pip_settings(listing: str, path: Path) -> None:
    """Write the output of `pip config list` as a file, because ansible-test passes no PIP_ variable on."""
    settings = configparser.RawConfigParser()
    # Sort the settings from the environment last, because they override those from files.
    for line in sorted(listing.splitlines(), key=lambda line: line.startswith(":env:")):
        name, value = line.split("=", 1)
        section, key = name.replace(":env:", "global").split(".", 1)
        settings.read_dict({section: {key: ast.literal_eval(value)}})
    path.parent.mkdir(exist_ok=True)
    # The URL of an index may contain a password.
    path.touch(mode=0o600)
    with path.open("w", encoding="utf-8") as file:
        settings.write(file)


def build(directory: Path) -> Path:
    """Build the package from a copy of the checkout that has a repository URL, and return the package's path."""
    source = directory / "source"
    package.checkout(source)
    galaxy = source / "galaxy.yml"
    galaxy.write_text(galaxy.read_text().replace('repository: ""', f"repository: {REPOSITORY}"))
    return package.build(directory, source)


def run(directory: Path, program: str, *arguments: str | Path) -> tuple[bool, str]:
    """Run one of the tools without the checkout's settings. Show its output, and return its success and output."""
    variables = {name: value for name, value in os.environ.items() if not name.startswith(package.SETTINGS)}
    variables |= {"HOME": str(HOME), "PATH": f"{VENV / 'bin'}:{os.environ['PATH']}"}
    # The importer stops ansible-lint after three minutes, which a busy machine exceeds. `make lint` has the same rules.
    variables["GALAXY_IMPORTER_RUN_ANSIBLE_LINT"] = "false"
    command = [VENV / "bin" / program, *arguments]
    output = ""
    with subprocess.Popen(
        command, cwd=directory, env=variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as process:
        for line in process.stdout or ():
            sys.stdout.write(line)
            sys.stdout.flush()
            output += line
    return process.returncode == 0, output


def prepare(collection: Path) -> None:
    """Add the exemptions and the supported Pythons to an installed collection, for this release of ansible-test."""
    release = CORE.removeprefix("ansible-core==").rpartition(".")[0]
    (collection / "tests/sanity").mkdir(parents=True)
    shutil.copy(SETTINGS / "ignore.txt", collection / f"tests/sanity/ignore-{release}.txt")
    shutil.copy(SETTINGS / "config.yml", collection / "tests/config.yml")
    # Outside of a repository, ansible-test overlooks the links to directories.
    subprocess.run(["git", "init", "--quiet", collection], check=True)


def ansible_test(collection: Path, arguments: list[str]) -> dict[str, str]:
    """Return the result of each sanity test. The exit status alone would count a skipped test as passed."""
    python = f"{sys.version_info.major}.{sys.version_info.minor}"
    options = "--local", "--python", python, "--color", "no", "--junit"
    passed, _output = run(collection, "ansible-test", "sanity", *options, *arguments)
    return {**read_reports(collection / "tests/output/junit"), "ansible-test": "passed" if passed else "FAILED"}


def read_reports(directory: Path) -> dict[str, str]:
    """Return the result of each test in a directory of JUnit reports."""
    results = {}
    for report in sorted(directory.glob("*.xml")):
        for case in ET.parse(report).iter("testcase"):
            name = case.attrib["name"]
            reason = case.findtext("skipped")
            if reason is None:
                results[name] = "passed" if case.find("failure") is None else "FAILED"
            elif reason == "No tests applicable." and name.startswith(NOT_APPLICABLE):
                results[name] = "not applicable"
            else:
                results[name] = f"SKIPPED: {reason}"
    return results


def antsibull_docs(collection: Path) -> str:
    """Lint the documentation of the plugins and roles, and return the result."""
    passed, _output = run(collection, "antsibull-docs", "lint-collection-docs", "--plugin-docs", ".")
    return "passed" if passed else "FAILED"


def galaxy_importer(file: Path) -> str:
    """Import the package as Galaxy does, and return the result. Most findings only appear in the importer's log."""
    passed, log = run(file.parent, "python", "-m", "galaxy_importer.main", file)
    return "passed" if passed and not re.search(r"^(WARNING|ERROR): ", log, re.MULTILINE) else "FAILED"


def main(arguments: list[str]) -> bool:
    """Run the checks, print their results, and return whether all have passed."""
    install_tools()
    with TemporaryDirectory(prefix="cloudvip-sanity-") as name:
        file = build(Path(name))
        collection = package.install(Path(name), file) / "ansible_collections/cloudvip/ha"
        prepare(collection)
        results = ansible_test(collection, arguments)
        if not arguments:
            results |= {"antsibull-docs": antsibull_docs(collection), "galaxy-importer": galaxy_importer(file)}
    sys.stdout.writelines(f"{check:32}{result}\n" for check, result in results.items())
    return set(results.values()) <= {"passed", "not applicable"}


if __name__ == "__main__":
    sys.exit(not main(sys.argv[1:]))
