# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab`: the emulated cloud's command line."""

from __future__ import annotations

import functools
import itertools
import json
import os
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Annotated, Any, Literal

import typer
from rich.console import Console
from rich.markup import escape
from rich.table import Table
from typer.core import TyperGroup

from lab import cli_campaign, cli_cloud, cli_drill, cli_sweep, host, network, paths, running, saved, topology
from lab.clock import poll
from lab.cloud import pki
from lab.control import Act, Control, FloatingIp, LabError, Status, parse_status
from lab.nodes import image, podman
from lab.openstack.installation import OpenStackError
from lab.saved_formats import FORMAT
from lab.terminal import stderr, step

_BOOT_SECONDS = 60.0
# Startup timeout with OpenStack, where Keystone and Neutron must start and create the topology's objects first.
_OPENSTACK_SECONDS = 180.0
Power = Literal["on", "off", "cut"]
Cloud = Literal["oci", "openstack", "aws", "hetzner", "none"]
# The default topology of each cloud.
_SHAPES: Mapping[Cloud, str] = {
    "oci": "vrouters",
    "openstack": "tenancy",
    "aws": "pair",
    "hetzner": "hetzner",
    "none": "lan",
}


class _Lab(TyperGroup):
    """The command group of `lab`. Prints expected errors as one line instead of a traceback."""

    def invoke(self, ctx: Any) -> Any:
        try:
            return super().invoke(ctx)
        except (host.HostError, topology.TopologyError, LabError, OpenStackError) as error:
            stderr.print(f"[red]lab:[/red] {escape(str(error))}", highlight=False)
            raise typer.Exit(1) from error


app = typer.Typer(
    cls=_Lab,
    help="An emulated cloud with real cluster nodes, in containers and network namespaces of this machine.",
    no_args_is_help=True,
    pretty_exceptions_enable=False,
)
cli_drill.register(app)
cli_campaign.register(app)
cli_sweep.register(app)
cli_cloud.register(app)


@app.callback()
def choose(
    context: typer.Context,
    name: Annotated[str, typer.Option("--name", envvar="LAB", help="Which of several labs, such as b.")] = "",
) -> None:
    """Run the command in the network namespace of the lab that `--name` selects."""
    # Arguments after `--` belong to another program.
    if not name or "--help" in itertools.takewhile(lambda word: word != "--", sys.argv):
        return
    network.check_name(name)
    # Saved labs are shared by all labs on this machine, so these commands need not enter a lab's network namespace.
    if context.invoked_subcommand in ("saved", "forget"):
        return
    # The process already runs in this lab's network namespace.
    if name == paths.LAB and network.is_in_named_namespace():
        return
    if context.invoked_subcommand == "down":
        raise typer.Exit(network.down(name))
    network.go(name, make=context.invoked_subcommand in ("up", "restore"))


def _start_daemon(shape: str, nodes: int, node_image: str, cloud: Cloud) -> None:
    _run_daemon(("--topology", shape, "--nodes", str(nodes)), node_image, cloud)


def _run_daemon(origin: Sequence[str], node_image: str, cloud: str) -> None:
    with paths.LOG_FILE.open("ab") as log:
        daemon = subprocess.Popen(
            [sys.executable, "-m", "lab.server", *origin, "--image", node_image, "--cloud", cloud],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True, cwd="/",
            env={**os.environ, "PYTHONPATH": str(Path(__file__).resolve().parent.parent)},
        )  # fmt: skip
    _until(lambda: _ready(daemon), "the daemon", _OPENSTACK_SECONDS if cloud == "openstack" else _BOOT_SECONDS)


def _ready(daemon: subprocess.Popen[bytes]) -> bool:
    if daemon.poll() is not None:
        raise host.HostError(f"the lab's daemon ended: {host.logged_errors()}")
    try:
        return bool(Control().raw_status()["ready"])
    except LabError:
        return False


def _until(condition: Callable[[], bool], what: str, seconds: float = _BOOT_SECONDS) -> None:
    if not poll(condition, seconds, 0.05):
        text = f"{what} was not ready within {seconds:.0f} s: {host.logged_errors()}"
        raise host.HostError(f"{text}\nMore is in {paths.LOG_FILE}")


def _answers_ssh(address: str) -> bool:
    try:
        with socket.create_connection((address, 22), timeout=1) as connection:
            return connection.recv(4) == b"SSH-"
    except OSError:
        return False


def _wait_for_ssh(status: Status, nodes: Sequence[str] = ()) -> None:
    """Wait until SSH responds on these nodes, or on all nodes if none is given."""
    for node in status.nodes:
        if not nodes or node.name in nodes:
            address = node.vnics[0].address
            _until(functools.partial(_answers_ssh, status.public.get(address, address)), f"SSH on {node.name}")


def _install_openstack() -> None:
    # Imported late: the import alone takes as long as most commands.
    from lab.openstack.seed import seed

    seed()


def _ensure_image(name: str, title: str, build: Callable[[], None]) -> None:
    # Lock the image build. A concurrent build would move the tag to a second image, and snapshots of labs that use the
    # first image could no longer be restored.
    with host.locked(f"image-{name.partition(':')[2].rpartition('-')[0]}"):
        if not image.exists(name):
            if reason := podman.obstacle():
                raise LabError(reason)
            step(f"{title} (once)", build)


def _is_up(wanted: topology.Topology, node_image: str, cloud: str) -> bool:
    """Return whether a lab with this topology, image and cloud is up, even if some of its nodes are off."""
    if host.daemon_pid() is None:
        return False
    try:
        raw = Control().raw_status()
    except LabError:
        return False
    made_of = (raw.get("digest"), raw["image"], raw.get("cloud"))
    return bool(raw["ready"] and made_of == (wanted.digest, node_image, cloud))


def _need_root() -> None:
    if os.geteuid() != 0:
        raise LabError("the lab needs root")


def _power_on(nodes: Sequence[str]) -> None:
    for node in nodes:
        step(f"power on {node}", functools.partial(Control().nemesis, "start", node))
    step("SSH", lambda: _wait_for_ssh(Control().status(), nodes))


@app.command()
def up(
    cloud: Annotated[
        Cloud,
        typer.Option(help="oci, aws, hetzner: emulated. openstack: real Keystone and Neutron. none: a plain network."),
    ] = "oci",
    shape: Annotated[
        str | None,
        typer.Option(
            "--topology",
            help="A shipped topology's name or a .yml file.",
            show_default="by the cloud: vrouters, tenancy, pair, hetzner, lan",
        ),
    ] = None,
    nodes: Annotated[int | None, typer.Option(min=1, help="How many nodes (default: the topology's).")] = None,
    release: Annotated[
        str | None,
        typer.Option(
            "--release", help=f"The nodes' release: {', '.join(image.RELEASES)}.", show_default=image.RELEASES[0]
        ),
    ] = None,
    reference: Annotated[
        str | None, typer.Option("--image", help="Make the nodes of this container image instead: REGISTRY/NAME:TAG.")
    ] = None,
    preinstalled: Annotated[
        bool, typer.Option("--preinstalled", help="Debian nodes that have the cluster's packages already.")
    ] = False,
) -> None:
    """Build any missing images, and start the lab.

    If a lab with the same cloud, topology and nodes is already up, it is kept, and its nodes that are off are powered
    on. Another lab with nodes is never replaced: `lab down` deletes it.
    """
    if reason := host.missing():
        raise LabError(reason)
    if release is not None and reference is not None:
        raise LabError(f"--release {release} and --image {reference}: nodes are made of one or of the other")
    if release is not None and release not in image.RELEASES:
        raise LabError(f"--release {release}: expected one of {', '.join(image.RELEASES)}")
    if preinstalled and (reference is not None or release in image.SHAPES):
        raise LabError(f"--preinstalled: expected one of the releases {', '.join(image.DEBIAN)}")
    shape = shape or _SHAPES[cloud]
    wanted = topology.load(shape)
    wanted = wanted.with_nodes(nodes or len(wanted.nodes))
    if not wanted.subnets and cloud != "oci":
        raise LabError(f"--cloud {cloud}: only Oracle Cloud can begin without a network")
    paths.STATE.mkdir(mode=0o755, exist_ok=True)
    with host.locked("keys"):
        keys = pki.ensure(paths.STATE, wanted)
        image.ensure_ssh_keys()
    source = image.pull(reference) if reference is not None else release or image.RELEASES[0]
    plain = image.tag(source, keys.ca_file)
    name = image.preinstalled_tag(plain) if preinstalled else plain
    if _is_up(wanted, name, cloud):
        if off := [node["name"] for node in Control().raw_status()["nodes"] if node["state"] != "RUNNING"]:
            _power_on(off)
        stderr.print(f"lab {wanted.name} is up")
        return
    running.refuse_to_replace(", and `lab --name b up …` starts a second one beside it")
    step("clean the host", host.tear_down)
    _ensure_image(plain, f"build the node image of {source}", lambda: image.build(source, plain, keys.ca_file))
    if preinstalled:
        _ensure_image(name, "install the cluster's packages in the image", lambda: image.build_preinstalled(plain))
    if cloud == "openstack":
        step("Keystone and Neutron", _install_openstack)
    step("network", lambda: host.set_up(wanted, cloud))
    # The daemon has another working directory, so it needs an absolute path.
    file = shape if shape in topology.names() else str(Path(shape).resolve())
    count = len(wanted.nodes)
    step(
        f"{count} nodes" if cloud == "none" else f"cloud and {count} nodes",
        lambda: _start_daemon(file, count, name, cloud),
    )
    step("SSH", lambda: _wait_for_ssh(Control().status()))
    stderr.print(f"lab {wanted.name} is up: {', '.join(n.name for n in wanted.nodes) or 'no nodes'}")


@app.command()
def down(
    images: Annotated[bool, typer.Option("--images", help="Drop the cached node image too.")] = False,
) -> None:
    """Remove the lab's containers, namespaces, links, rules and processes. Images, keys and saved labs stay."""
    _need_root()
    step("clean the host", host.tear_down)
    if images:
        step("drop the images", image.remove_all)


@app.command()
def status(as_json: Annotated[bool, typer.Option("--json")] = False) -> None:
    """Show the state of each machine, and the node to which the network delivers each floating address."""
    raw = Control().raw_status()
    if as_json:
        sys.stdout.write(json.dumps(raw, indent=2) + "\n")
        return
    current = parse_status(raw)
    out = Console()
    machines = Table("machine", "state", "addresses", title=f"topology {current.topology}")
    for machine in (*current.nodes, *current.clients):
        machines.add_row(
            machine.name, machine.state or "client", ", ".join(f"{v.interface} {v.address}" for v in machine.vnics)
        )
    out.print(machines)
    addresses = Table("secondary private IP", "name", "delivered to")
    for address in current.floating:
        addresses.add_row(address.address, address.display_name, current.holder(address) or _answers(address))
    out.print(addresses)


def _answers(address: FloatingIp) -> str:
    """Describe which host answers each client's probes, for a VIP that is not served by exactly one node."""
    found = {client: host for client, host in address.answers.items() if host}
    return ", ".join(f"{host} for {client}" for client, host in found.items()) or "nobody"


@app.command()
def power(
    action: Annotated[Power, typer.Argument(help="off: an orderly shutdown. cut: pull the plug.")],
    nodes: Annotated[list[str], typer.Argument(metavar="NODE...")],
) -> None:
    """Power nodes on and off: `lab power off n1`, `lab power on n1`."""
    control = Control()
    names = [control.status().node(node).name for node in nodes]
    if action == "on":
        _power_on(names)
        return
    act: Act = "stop" if action == "off" else "kill"
    for name in names:
        step(f"power {action} {name}", functools.partial(control.nemesis, act, name))


@app.command(name="exec", context_settings={"allow_extra_args": True, "ignore_unknown_options": True})
def exec_(context: typer.Context, node: str) -> None:
    """Run a command as root on a node, or in a client's network: `lab exec vr1 -- pcs status`. Passes on stdin."""
    if any(client.name == node for client in Control().status().clients):
        os.execvp("ip", ["ip", "netns", "exec", paths.client_netns(node), *(context.args or ["bash"])])
    name = Control().status().node(node).name
    options = ["-it"] if sys.stdin.isatty() and sys.stdout.isatty() else ["-i"]
    argv = podman.exec_argv(name, context.args or ["bash"], options=options)
    os.execvp(argv[0], argv)


@app.command(context_settings={"allow_extra_args": True, "ignore_unknown_options": True})
def run(context: typer.Context) -> None:
    """Run a local program in the lab's network: `lab --name b run -- ansible-playbook site.yml -i …`."""
    # Fail if the lab is down: its addresses could then reach unrelated hosts in this machine's networks.
    Control().status()
    argv = context.args or ["bash"]
    try:
        os.execvp(argv[0], argv)
    except OSError as error:
        raise LabError(f"{argv[0]}: {error.strerror}") from error


@app.command(context_settings={"allow_extra_args": True, "ignore_unknown_options": True})
def log(context: typer.Context, node: str) -> None:
    """Show a node's journal; further options go to journalctl: `lab log vr1 -u pacemaker -f`."""
    name = Control().status().node(node).name
    argv = podman.exec_argv(name, ["journalctl", "--no-pager", "--output=short-precise", *context.args])
    os.execvp(argv[0], argv)


@app.command()
def reset(
    keep_cloud: Annotated[
        bool, typer.Option("--keep-cloud/--fresh-cloud", help="Keep the cloud's objects, or start with an empty one.")
    ] = False,
) -> None:
    """Reset every node to a freshly installed machine."""
    control = Control()
    step("reset", lambda: control.reset(fresh_cloud=not keep_cloud))
    step("SSH", lambda: _wait_for_ssh(control.status()))


@app.command()
def save(name: str) -> None:
    """Save the nodes' disks and the cloud's objects under a new name. The cluster keeps running."""
    _need_root()
    saved.check_free(name)
    if Control().raw_status().get("saved_format") != FORMAT:
        raise LabError("this lab was started by another version, and cannot be saved: run `lab down` and `lab up`")
    step(f"save {name}", lambda: Control().save(name))


def _restores_in_place(shape: topology.Topology, manifest: saved.Manifest) -> bool:
    if not _is_up(shape, manifest.image, manifest.cloud):
        return False
    raw = Control().raw_status()
    return raw.get("saved_format") == FORMAT and not raw["reshaped"]


@app.command()
def restore(name: str) -> None:
    """Replace this lab, whether it is up or down, with a saved one. The nodes boot as after a power cut."""
    if reason := host.missing():
        raise LabError(reason)
    with saved.in_use(name) as manifest:
        shape, _ = saved.content(name)
        if _restores_in_place(shape, manifest):
            step(f"restore {name}", lambda: Control().restore(name))
        else:
            step("clean the host", host.tear_down)
            if manifest.cloud == "openstack":
                step("Keystone and Neutron", _install_openstack)
            step("network", lambda: host.set_up(shape, manifest.cloud))
            step(f"restore {name}", lambda: _run_daemon(("--saved", name), manifest.image, manifest.cloud))
    if powered := [node for node, state in manifest.nodes.items() if state == "RUNNING"]:
        step("SSH", lambda: _wait_for_ssh(Control().status(), powered))
    stderr.print(f"lab {shape.name} is up: {_nodes(manifest) or 'no nodes'}", highlight=False)


def _nodes(manifest: saved.Manifest) -> str:
    return ", ".join(node if state == "RUNNING" else f"{node} (off)" for node, state in manifest.nodes.items())


@app.command(name="saved")
def list_saved() -> None:
    """List the saved labs."""
    _need_root()
    table = Table("name", "saved", "cloud", "topology", "nodes")
    table.columns[0].overflow = "fold"
    unusable = []
    for name in saved.names():
        try:
            manifest = saved.manifest(name)
        except LabError as error:
            unusable.append(str(error))
            continue
        when = time.strftime("%Y-%m-%d %H:%M", time.localtime(manifest.time))
        table.add_row(name, when, manifest.cloud, escape(manifest.topology), _nodes(manifest))
    Console().print(table if table.rows else "no saved lab can be restored: `lab save NAME` saves one")
    sys.stdout.writelines(f"{line}\n" for line in unusable)


@app.command()
def forget(names: Annotated[list[str], typer.Argument(metavar="NAME...")]) -> None:
    """Delete saved labs. Labs that were restored from them keep running."""
    _need_root()
    for name in names:
        step(f"forget {name}", functools.partial(saved.delete, name))


if __name__ == "__main__":
    app()
