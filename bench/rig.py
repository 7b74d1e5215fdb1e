# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark's test bed: the lab, the clusters that the playbook builds in it, and the tools to compare with."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from importlib.metadata import version
from pathlib import Path

import oci

from lab import paths
from lab.cloud import admin
from lab.control import Control
from lab.nodes import inside

ROOT = Path(__file__).resolve().parent.parent
CACHE = ROOT / ".cache" / "bench"
NODE = "n3"
"""The node on which VIP moves are timed. It leaves the cluster first, so that Pacemaker does not interfere."""
AWAY = "n1"
"""The node to which the VIPs are assigned in the cloud before each timed move to NODE."""
AGENT = "/usr/lib/ocf/resource.d/cloudvip/vips"
COMMAND = "/usr/sbin/cloudvip"
CLI = "/usr/local/bin/oci"
OCIVIP = "/usr/lib/ocf/resource.d/heartbeat/ocivip"
CONFIG = "/etc/cloudvip/config.json"
_SITE = "/opt/oci-cli/site-packages"
_BIN = Path(sys.executable).parent
_CLI_SCRIPT = f"""#!/usr/bin/python3
import sys
sys.path.insert(0, "{_SITE}")
from oci_cli.cli import cli
sys.exit(cli())
"""
ENVIRONMENT = {
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
    "LC_ALL": "C.UTF-8",
}
CLI_ENVIRONMENT = {
    **ENVIRONMENT,
    "OCI_CLI_AUTH": "instance_principal",
    # Oracle's CLI needs this setting in a private OCI realm, such as the lab's. It then reads the region from the
    # metadata service.
    "OCI_CLI_USE_INSTANCE_METADATA_SERVICE": "1",
    "REQUESTS_CA_BUNDLE": "/etc/ssl/certs/ca-certificates.crt",
}
OCF_ENVIRONMENT = {**ENVIRONMENT, "OCF_ROOT": "/usr/lib/ocf", "OCF_RA_VERSION_MAJOR": "1", "OCF_RA_VERSION_MINOR": "1"}
_PERIOD_US = 100_000


class BenchError(RuntimeError):
    """A step of the benchmark has failed. The message names the command and has its output."""


@dataclass(frozen=True)
class Run:
    """One timed run of a program on a node. Times are monotonic ns, `cpu` is in seconds, `peak` is memory in bytes."""

    began: int
    ended: int
    status: int
    cpu: float
    peak: int
    output: str

    @property
    def ms(self) -> float:
        return (self.ended - self.began) / 1e6


@dataclass(frozen=True)
class Address:
    """A VIP whose move is timed. It moves from the VNIC `away` to the VNIC `vnic_id`."""

    id: str
    address: str
    vnic_id: str
    away: str


def host(*argv: str, cwd: Path = ROOT, log: Path | None = None) -> str:
    """Run a program of this checkout on the host and return its output. Raises BenchError."""
    environment = {**os.environ, "PATH": f"{_BIN}:{os.environ['PATH']}", "ANSIBLE_CONFIG": str(cwd / "ansible.cfg")}
    done = subprocess.run(argv, cwd=cwd, env=environment, capture_output=True, text=True, check=False)
    if log:
        log.write_text(done.stdout + done.stderr, encoding="utf-8")
    if done.returncode != 0:
        raise BenchError(f"{' '.join(argv)}: status {done.returncode}\n{(done.stdout + done.stderr)[-3000:]}")
    return done.stdout


def new_lab(*options: str) -> None:
    """Replace the lab by a new one, with these options of `lab up`. Raises BenchError."""
    host("lab", "down")
    host("lab", "up", *options)


class Node:
    """Runs programs on a node with nsenter, so that podman adds no overhead to the timings."""

    def __init__(self, name: str) -> None:
        self.name = name
        self._enter = [shutil.which("nsenter") or "nsenter", "-t", str(inside.init(name)), "-m", "-u", "-i", "-n", "-p"]
        self._timed = (Path(__file__).parent / "timed.py").read_text(encoding="utf-8")
        self._traced = (Path(__file__).parent / "traced.py").read_text(encoding="utf-8")

    def sh(self, command: str, data: bytes = b"") -> str:
        """Run a shell command as root and return its output. Raises BenchError."""
        argv = [*self._enter, "sh", "-c", command]
        done = subprocess.run(argv, input=data, capture_output=True, env=ENVIRONMENT, check=False)
        if done.returncode != 0:
            said = (done.stdout + done.stderr).decode(errors="replace")
            raise BenchError(f"{self.name}: {command}: status {done.returncode}\n{said[-3000:]}")
        return done.stdout.decode(errors="replace")

    def copy(self, tree: Path, target: str) -> None:
        """Copy a directory of the host onto the node. Raises BenchError."""
        self.sh(f"mkdir -p {target}")
        with subprocess.Popen(["tar", "-C", str(tree), "-cf", "-", "."], stdout=subprocess.PIPE) as packed:
            unpacked = subprocess.run([*self._enter, "tar", "-C", target, "-xf", "-"], stdin=packed.stdout, check=False)
        if packed.returncode or unpacked.returncode:
            raise BenchError(f"{self.name}: {tree} cannot be copied to {target}")

    def time(self, argv: Sequence[str], environment: Mapping[str, str], cgroup: int = -1) -> Run:
        """Run and time a program. `cgroup` is an open cgroup.procs file to join, or -1. Raises BenchError."""
        done = subprocess.run(
            [*self._enter, "python3", "-IS", "-c", self._timed, str(cgroup), *argv],
            env=dict(environment), capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL,
            pass_fds=[cgroup] if cgroup >= 0 else [],
        )  # fmt: skip
        if done.returncode != 0:
            raise BenchError(f"{self.name}: {' '.join(argv)}: {done.stderr[-3000:]}")
        run = Run(**json.loads(done.stdout), output=done.stderr)
        if run.status != 0:
            raise BenchError(f"{self.name}: {' '.join(argv)}: status {run.status}\n{run.output[-3000:]}")
        return run

    def monitor(self, group: str) -> Run:
        """Time the monitor of cloudvip's resource agent at check level 0, without cloud calls. Raises BenchError."""
        interval = {"OCF_CHECK_LEVEL": "0", "OCF_RESKEY_CRM_meta_interval": "5000"}
        environment = {**OCF_ENVIRONMENT, "OCF_RESKEY_group": group, "OCF_RESKEY_CRM_meta_timeout": "20000", **interval}
        return self.time([AGENT, "monitor"], environment)

    def trace(self, argv: Sequence[str], environment: Mapping[str, str]) -> list[str]:
        """Run a Python program, and list the modules, libraries and programs that it uses. Raises BenchError."""
        listing = "/run/bench-files.json"
        done = subprocess.run(
            [*self._enter, "python3", "-IS", "-c", self._traced, listing, *argv],
            env=dict(environment), capture_output=True, text=True, check=False,
        )  # fmt: skip
        if done.returncode != 0:
            raise BenchError(f"{self.name}: {' '.join(argv)}: status {done.returncode}\n{done.stderr[-3000:]}")
        files: list[str] = json.loads(self.sh(f"cat {listing} && rm {listing}"))
        return files


@contextmanager
def eighth_of_a_core() -> Iterator[int]:
    """Create a cgroup that is limited to an eighth of a core, and yield a descriptor of its cgroup.procs."""
    legacy = Path("/sys/fs/cgroup/cpu/cpu.cfs_quota_us").exists() or Path("/sys/fs/cgroup/cpu/tasks").exists()
    group = Path("/sys/fs/cgroup/cpu" if legacy else "/sys/fs/cgroup", f"{paths.PREFIX}-bench")
    if not legacy:
        (group.parent / "cgroup.subtree_control").write_text("+cpu")
    group.mkdir(exist_ok=True)
    try:
        if legacy:
            (group / "cpu.cfs_period_us").write_text(str(_PERIOD_US))
            (group / "cpu.cfs_quota_us").write_text(str(_PERIOD_US // 8))
        else:
            (group / "cpu.max").write_text(f"{_PERIOD_US // 8} {_PERIOD_US}")
        descriptor = os.open(group / "cgroup.procs", os.O_WRONLY)
        try:
            yield descriptor
        finally:
            os.close(descriptor)
    finally:
        group.rmdir()


def assign_argv(vnic_id: str, address: str) -> list[str]:
    """Return the command that moves a VIP to a VNIC with Oracle's CLI, as public tutorials' scripts do."""
    return [
        CLI, "network", "vnic", "assign-private-ip", "--vnic-id", vnic_id,
        "--ip-address", address, "--unassign-if-already-assigned",
    ]  # fmt: skip


class Bed:
    """The operations on the lab that all parts of the benchmark share, such as resetting it and running playbooks."""

    def __init__(self) -> None:
        self.control = Control()

    def fresh(self) -> None:
        """Start the benchmark's lab anew, so that its nodes are freshly installed machines. Raises BenchError."""
        new_lab("--topology", str(ROOT / "bench" / "topology.yml"))
        self._network = admin.client(oci.core.VirtualNetworkClient)

    def play(self, inventory: str, *options: str) -> float:
        """Run the playbook. Returns the seconds that it took. Raises BenchError."""
        began = time.monotonic()
        host("ansible-playbook", "site.yml", "-i", f"bench/{inventory}", *options, log=CACHE / "playbook.log")
        return time.monotonic() - began

    @staticmethod
    def install_cli(node: Node) -> str:
        """Install Oracle's CLI from PyPI on a node, and return its version."""
        release = version("oci-cli")
        python = node.sh("python3 -c 'import sys; print(\"%d.%d\" % sys.version_info[:2])'").strip()
        tree = CACHE / f"oci-cli-{release}-{python}"
        if not tree.exists():
            partial = Path(f"{tree}.partial")
            if partial.exists():
                shutil.rmtree(partial)
            host(
                sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--target", str(partial),
                "--python-version", python, "--only-binary=:all:", f"oci-cli=={release}",
            )  # fmt: skip
            partial.rename(tree)
        node.copy(tree, _SITE)
        node.sh(f"cat > {CLI} && chmod 755 {CLI}", _CLI_SCRIPT.encode())
        return release

    def put_away(self, addresses: Sequence[Address]) -> None:
        """Assign each VIP back to the VNIC that had it before the timed move. Raises oci.exceptions.ServiceError."""
        for each in addresses:
            self._network.update_private_ip(each.id, oci.core.models.UpdatePrivateIpDetails(vnic_id=each.away))

    def delivered(self) -> dict[str, str | None]:
        """The VNIC that the cloud delivers each VIP to, by the VIP's OCID."""
        return {p["id"]: p["vnic_id"] for p in self.control.raw_status()["private_ips"]}

    @contextmanager
    def latency(self, milliseconds: int, node: str) -> Iterator[None]:
        """Delay every API response to the node during the block. The metadata service is not delayed."""
        if milliseconds:
            self.control.add_fault({"effect": "latency", "service": "api", "node": node, "latency_ms": milliseconds})
        try:
            yield
        finally:
            self.control.clear_faults()


class Rig(Bed):
    """A lab with a cluster that holds 32 VIPs, and one more node outside the cluster, on which VIP moves are timed."""

    def __init__(self) -> None:
        super().__init__()
        self.one: Address
        self.many: list[Address] = []

    def build(self) -> tuple[float, float]:
        """Reset the lab, and run the playbook twice: to build the cluster, and with nothing to change.

        Return the duration of both runs in seconds. Raises BenchError.
        """
        self.fresh()
        took = self.play("inventory"), self.play("inventory")
        self.node = Node(NODE)
        # Take the node on which moves are timed out of the cluster, so that Pacemaker does not move VIPs to it. The
        # other two nodes keep running.
        self.node.sh("pcs cluster stop")
        return took

    def prepare(self) -> None:
        """Create two VIP groups in the cloud and in the node's configuration: `one` with 1 VIP, and `many` with 32."""
        config = json.loads(self.node.sh(f"cat {CONFIG}"))
        (group,) = config["groups"].values()
        status = self.control.raw_status()
        vnics = {n["name"]: {v["interface"]: v for v in n["vnics"]} for n in status["nodes"]}
        vips = []
        # Create a new VIP for each VIP of the cluster, on the same interface. One additional VIP forms the group `one`.
        for number, vip in enumerate([group["vips"][0], *group["vips"]]):
            home, away = (vnics[name][vip["interface"]] for name in (NODE, AWAY))
            address = "{}.{}".format(vip["address"].rsplit(".", 1)[0], 150 + number)
            details = oci.core.models.CreatePrivateIpDetails(vnic_id=away["vnic_id"], ip_address=address)
            made = self._network.create_private_ip(details).data
            self.many.append(Address(made.id, address, home["vnic_id"], away["vnic_id"]))
            vips.append({**vip, "name": f"bench{number}", "address": address, "private_ip_id": made.id})
        self.one = self.many.pop(0)
        config["groups"] = {
            "one": {**group, "revision": "one", "vips": vips[:1]},
            "many": {**group, "revision": "many", "vips": vips[1:]},
        }
        self.node.sh(f"cat > {CONFIG}", json.dumps(config).encode())
        self.node.sh(f"{COMMAND} token refresh")

    def install_baselines(self) -> dict[str, str]:
        """Install Oracle's CLI from PyPI and Debian's resource-agents on the node. Return their versions."""
        release = self.install_cli(self.node)
        install = "apt-get install -qy --no-install-recommends resource-agents jq curl"
        self.node.sh(f"DEBIAN_FRONTEND=noninteractive {install}")
        agents = self.node.sh("dpkg-query -W -f '${Version}' resource-agents")
        # An untimed first call compiles the CLI's bytecode, as a normal pip install would have done.
        self.assign()
        self.put_away([self.one])
        return {"oci-cli": release, "resource-agents": agents}

    # -- timed operations ----------------------------------------------------------------------------------------------

    def claim(self, group: str, cgroup: int = -1) -> Run:
        """Time the start action of cloudvip's resource agent, which moves a VIP group to the node.

        Raises BenchError.
        """
        environment = {**OCF_ENVIRONMENT, "OCF_RESKEY_group": group, "OCF_RESKEY_CRM_meta_timeout": "60000"}
        return self.node.time([AGENT, "start"], environment, cgroup)

    def assign(self, cgroup: int = -1) -> Run:
        """Time moving one VIP to the node with Oracle's CLI, as shell-script resource agents do."""
        return self.node.time(assign_argv(self.one.vnic_id, self.one.address), CLI_ENVIRONMENT, cgroup)

    def ocivip_monitor(self) -> Run:
        """Time the recurring monitor of ocivip for one VIP, which queries the cloud with the CLI. Raises BenchError."""
        environment = {
            **OCF_ENVIRONMENT, **CLI_ENVIRONMENT, "OCF_RESOURCE_INSTANCE": "bench", "OCF_RESOURCE_TYPE": "ocivip",
            "OCF_RESKEY_secondary_private_ip": self.one.address, "OCF_RESKEY_CRM_meta_interval": "20000",
        }  # fmt: skip
        return self.node.time([OCIVIP, "monitor"], environment)

    # -- untimed operations --------------------------------------------------------------------------------------------

    def release(self, group: str) -> None:
        """Remove a group's VIPs from the timed node, and assign them back to the other node (AWAY) in the cloud."""
        self.node.sh(f"OCF_ROOT=/usr/lib/ocf OCF_RESKEY_group={group} {AGENT} stop")
        self.put_away([self.one] if group == "one" else self.many)

    def check_claimed(self, addresses: Sequence[Address]) -> None:
        """Raise BenchError unless the VIPs have really moved to the node: a timing without a move is worthless."""
        here = self.delivered()
        wrong = [a.address for a in addresses if here[a.id] != a.vnic_id]
        if wrong:
            raise BenchError(f"claimed without an error, but not delivered to {NODE}: {', '.join(wrong)}")
