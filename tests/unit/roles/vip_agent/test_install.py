# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs, units and configuration files that the role `vip_agent` installs on a node."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.files import Program, pack
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import files
from cloudvip import VERSION
from jinja2 import Environment, FileSystemLoader, StrictUndefined

from bench.measures import INSTALLED_KB
from tests.unit.agent.fakes import until

ROOT = Path(__file__).parents[4]
LIBRARY = ROOT / "agent/cloudvip"
TEMPLATES = ROOT / "templates" / "vip_agent"
NETWORK = {"unmanaged": ["02:00:17:00:00:07", "02:00:17:00:00:08"], "unmanaged_names": ["ens8"]}
ARCHIVE = "/usr/lib/cloudvip/cloudvip.zip"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A directory with the role's rendered templates and the agent's packed archive."""
    directory = tmp_path_factory.mktemp("node")
    sources = files.sources(str(LIBRARY))
    archive = directory / "cloudvip.zip"
    # The archive's installation path is compiled into each of its modules.
    archive.write_bytes(pack(Path(ARCHIVE), Program(sources, sys.executable)))
    environment = Environment(loader=FileSystemLoader(TEMPLATES), undefined=StrictUndefined, keep_trailing_newline=True)
    environment.filters["comment"] = lambda text: f"# {text}"
    for template in TEMPLATES.glob("*.j2"):
        # The inventory gives the content of these files.
        if not template.name.endswith((".json.j2", ".pem.j2", "command.j2")):
            text = environment.get_template(template.name).render(
                vip_agent_model={},
                ansible_managed="managed",
                vip_agent_python=sys.executable,
                vip_agent_metrics_directory="/var/lib/prometheus/node-exporter",
                __vip_agent_plan={"network": NETWORK, "shutdown_timeout": 90, "config": {}},
            )
            file = directory / template.stem
            file.write_text(text.replace(ARCHIVE, str(archive)))
            file.chmod(0o755)
    return directory


def run(*argv: object) -> str:
    return subprocess.run([str(a) for a in argv], capture_output=True, text=True, timeout=60, check=True).stdout


def test_the_installed_files_fit_into_the_size_budget(node: Path) -> None:
    files = [p for p in node.iterdir() if p.is_file()]

    assert {"cloudvip.zip", "cloudvip", "vips", "cloudvip-token.service"} <= {p.name for p in files}
    assert sum(p.stat().st_size for p in files) <= INSTALLED_KB * 1000


def test_the_installed_cli_resource_agents_and_fence_agent_all_run(node: Path) -> None:
    assert run(node / "cloudvip", "--version") == f"cloudvip {VERSION}\n"
    assert '<resource-agent name="vips"' in run(node / "vips", "meta-data")
    assert '<resource-agent name="unit"' in run(node / "unit", "meta-data")
    assert '<resource-agent name="fence_cloudvip"' in run(node / "fence_cloudvip", "-o", "metadata")


BROKEN_ARGUMENTS = """
class Arguments(list):
    def __getitem__(self, _):
        raise KeyError("https://hooks.example.com/T0PSECRET")
sys.argv = Arguments(["program", "action"])
import syslog
syslog.syslog = lambda _, text: print("journal:", text)
"""


@pytest.mark.parametrize("name", [t.stem for t in sorted(TEMPLATES.glob("*.j2")) if "import main" in t.read_text()])
def test_every_installed_executable_reports_an_unexpected_exception_and_exits_with_1(node: Path, name: str) -> None:
    program = (node / name).read_text().replace("\nleave(", BROKEN_ARGUMENTS + "leave(")

    done = subprocess.run([sys.executable, "-IS", "-c", program], capture_output=True, text=True, check=False)

    report = (
        r"unexpected KeyError: 'https://hooks.example.com/\.\.\.' \(at <string>:\d+ in \w+, from cloudvip/[\w/]+.py:\d+"
    )
    prefix = "ocf-exit-reason:" if name in ("vips", "unit") else f"{name}: "
    assert re.fullmatch(f"{prefix}{report}.*\n", done.stderr)
    assert re.fullmatch(f"journal: {report}.*\n", done.stdout)
    # Status 1 is a generic error: it means neither "not running" nor "switched off", and blocks no resource.
    assert done.returncode == 1


def test_a_running_process_keeps_its_own_version_when_the_archive_is_replaced(node: Path, tmp_path: Path) -> None:
    archive = shutil.copy(node / "cloudvip.zip", tmp_path)
    imports = (node / "vips").read_text().rpartition("leave(")[0].replace(f"{node}/cloudvip.zip", str(archive))
    # Replace the archive by a rename, as the module does, with a file that has nothing at the old offsets.
    replace = f"open('{archive}.new', 'wb').write(bytes(100_000))\nos.replace('{archive}.new', '{archive}')"

    run(sys.executable, "-IS", "-c", f"{imports}\n{replace}\nimport cloudvip.clouds.oci")


def test_a_detached_process_can_import_more_modules_from_the_archive(node: Path, tmp_path: Path) -> None:
    imports = (node / "vips").read_text().rpartition("leave(")[0]
    work = f"lambda: (__import__('cloudvip.clouds.oci.driver'), open('{tmp_path}/imported', 'w'))"

    run(sys.executable, "-IS", "-c", f"{imports}\nfrom cloudvip.base.process import detach\ndetach({work})")

    until((tmp_path / "imported").exists)


def test_network_managers_are_kept_off_every_interface_that_the_node_configures(node: Path) -> None:
    network, manager = ((node / name).read_text() for name in ("05-cloudvip.network", "90-cloudvip.conf"))

    assert "\nMACAddress=02:00:17:00:00:07 02:00:17:00:00:08\n" in network
    assert network.endswith("[Link]\nUnmanaged=yes\n")
    # `+=` extends the list of unmanaged devices that other files have set, instead of replacing it.
    devices = "mac:02:00:17:00:00:07;mac:02:00:17:00:00:08;interface-name:ens8"
    assert manager.endswith(f"[keyfile]\nunmanaged-devices+={devices}\n")


def test_interfaces_are_configured_before_the_cluster_starts(node: Path) -> None:
    unit = (node / "cloudvip-interfaces.service").read_text()
    order = dict(line.split("=", 1) for line in unit.splitlines() if line.startswith(("Before=", "After=")))

    assert {"network-online.target", "corosync.service", "pacemaker.service"} <= set(order["Before"].split())
    assert {"systemd-networkd.service", "NetworkManager.service"} <= set(order["After"].split())


def test_the_exit_function_flushes_the_output_and_does_not_wait_for_threads(node: Path) -> None:
    program = (
        f"import sys; sys.path.insert(0, '{node}/cloudvip.zip/src')\n"
        "import threading; from cloudvip.base.process import leave\n"
        "threading.Thread(target=threading.Event().wait).start()\n"
        "print('said'); print('why', file=sys.stderr); leave(3)"
    )

    done = subprocess.run(
        [sys.executable, "-IS", "-c", program], capture_output=True, text=True, timeout=60, check=False
    )

    assert (done.returncode, done.stdout, done.stderr) == (3, "said\n", "why\n")


def test_after_a_python_upgrade_the_agent_runs_from_its_sources_instead_of_the_bytecode(
    node: Path, tmp_path: Path
) -> None:
    command = (node / "cloudvip").read_text().replace("sys.implementation.cache_tag", "'cpython-26'")
    (tmp_path / "cloudvip").write_text(command)

    assert run(sys.executable, "-IS", tmp_path / "cloudvip", "--version") == f"cloudvip {VERSION}\n"
