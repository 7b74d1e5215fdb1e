# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the nodes' container image, a minimal system like a cloud's image. It is cached under a hash of its inputs.

The base is a Debian release or a container image from a registry. The "shaped" images imitate Oracle Linux: they have
its Ansible facts, dnf with its repositories, and its names for packages, services and files. Their software is still
Debian's.
"""

from __future__ import annotations

import hashlib
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterable
from importlib import resources
from pathlib import Path
from typing import NamedTuple

import lab.echo
from lab import paths
from lab.host import HostError, run

DEBIAN = ("bookworm", "bullseye", "trixie")
"""The Debian releases that a node can be made of; the first is the default."""


class Base(NamedTuple):
    """A registry's container image on which nodes are based: its name as the user gave it, and its image ID."""

    reference: str
    id: str

    def __str__(self) -> str:
        return self.reference


class Shape(NamedTuple):
    """An imitation of Oracle Linux: its major version, and the Debian release that it is built from."""

    major: int
    debian: str


SHAPES = {"el8-shaped": Shape(8, "bookworm"), "el9-shaped": Shape(9, "bookworm"), "el10-shaped": Shape(10, "trixie")}
RELEASES = (*DEBIAN, *SHAPES)
_HOOKS = {
    "bullseye": [
        # Remove Debian's security repository: for an end-of-life release, it lists packages that it no longer serves.
        '--setup-hook=sed -i /-security/d "$1/etc/apt/sources.list"',
        # Merge /usr, as the installer and cloud images do. The upgrade to the next release requires it.
        '--setup-hook=for d in bin sbin lib lib64; do mkdir -p "$1/usr/$d" && ln -s "usr/$d" "$1/$d"; done',
    ]
}
REPOSITORY = "localhost/cloudvip-lab"
_PACKAGES = (
    "systemd,systemd-sysv,dbus,udev,kmod,openssh-server,sudo,python3,python3-apt,iproute2,iputils-ping,curl,procps,"
    "netbase,ca-certificates,openssl,less"
)
_CACHED_PACKAGES = (
    "chrony", "conntrackd", "corosync", "firewalld", "keepalived", "nftables", "pacemaker", "pacemaker-cli-utils",
    "pcs", "resource-agents",
)  # fmt: skip
# The Debian packages that cloudvip's roles install with the lab's inventories.
_PREINSTALLED = tuple(name for name in _CACHED_PACKAGES if name != "chrony")
# The extra Debian packages of an image that imitates Oracle Linux: dnf and its tools, programs that Enterprise Linux
# ships inside other packages, and the packages whose files are repackaged as imitation RPMs.
_SHAPED_PACKAGES = (
    "createrepo-c", "dnf", "dnf-plugins-core", "iptables", "libxml2-utils", "network-manager", "python3-systemd",
    "python3-venv", "rpm", *_CACHED_PACKAGES,
)  # fmt: skip
# The Containerfile for a node image that is based on a registry's image. USER and ENTRYPOINT override the base image's
# own user and command. The build context has the directory `lab/`.
_CONTAINERFILE = """\
FROM {id}
USER root
COPY lab /lab
RUN sh /lab/install.sh && sh /lab/customize.sh
ENTRYPOINT []
STOPSIGNAL SIGRTMIN+3
"""
# A chroot sees all processes of the machine. The postinst script of the package polkitd stops the daemon by its path,
# so without a PID namespace, a build would stop polkitd on the host and in every running node.
_PID_NAMESPACE = ("unshare", "--pid", "--mount-proc", "--kill-child")
# --isolation chroot only needs root and the host's network. --no-hosts lets customize.sh write the image's /etc/hosts.
# --layers=false makes deleted files really disappear.
_PODMAN_BUILD = (
    *_PID_NAMESPACE, "podman", "--runtime", "runc", "--cgroup-manager", "cgroupfs", "build", "--isolation", "chroot",
    "--network", "host", "--no-hosts", "--pull=missing", "--layers=false",
)  # fmt: skip
_EXCLUDED = ("/usr/share/doc/*", "/usr/share/man/*", "/usr/share/locale/*", "/usr/share/info/*")
_DPKG = "/etc/dpkg/dpkg.cfg.d/lab-excluded"


def ensure_ssh_keys() -> None:
    """Create the SSH key that logs in to all nodes, their shared host key, and the known_hosts file."""
    paths.SSH_KEY.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    for key in (paths.SSH_KEY, paths.SSH_HOST_KEY):
        if not key.exists():
            run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "cloudvip-lab", "-f", str(key))
    # Every node has the same host key, and this file is for the lab's nodes alone.
    public = paths.SSH_HOST_KEY.with_suffix(".pub").read_text(encoding="ascii").split()
    paths.KNOWN_HOSTS.write_text(f"* {public[0]} {public[1]}\n", encoding="ascii")


def _ingredients(source: str | Base, ca: Path) -> dict[str, bytes]:
    rootfs = resources.files("lab.nodes.rootfs")
    return {
        **{name: rootfs.joinpath(name).read_bytes() for name in ("customize.sh", "lab-echo.service", "public.xml")},
        "authorized_keys": paths.SSH_KEY.with_suffix(".pub").read_bytes(),
        "ca.pem": ca.read_bytes(),
        "cached-packages": _lines(_cached_packages(source)),
        "echo.py": Path(lab.echo.__file__).read_bytes(),
        "host-key": paths.SSH_HOST_KEY.read_bytes(),
        **(_machine_files() if isinstance(source, Base) else {}),
    }


def _packages(release: str) -> str:
    # Only Debian bookworm images get cloud-init, which is enough for the tests. In trixie, cloud-init conflicts with
    # firewalld, which the lab's inventories install.
    debian = SHAPES[release].debian if release in SHAPES else release
    return f"{_PACKAGES},cloud-init" if debian == "bookworm" else _PACKAGES


def _cached_packages(source: str | Base) -> tuple[str, ...]:
    if isinstance(source, Base):
        # Leave out resource-agents: some distributions lack it, and one missing package would fail the image's build.
        return tuple(name for name in _CACHED_PACKAGES if name != "resource-agents")
    # Enterprise Linux has no crmsh.
    return _SHAPED_PACKAGES if source in SHAPES else (*_CACHED_PACKAGES, "crmsh")


def _machine_files() -> dict[str, bytes]:
    """Return the files that turn a container image into a bootable machine."""
    enterprise = resources.files("lab.nodes.enterprise")
    return {
        "install.sh": resources.files("lab.nodes.rootfs").joinpath("install.sh").read_bytes(),
        **{name: enterprise.joinpath(name).read_bytes() for name in ("lab-network.service", "lab-network.sh")},
        "debian-packages": _lines(tuple(_PACKAGES.split(","))),
    }


def _shape_files(source: str | Base) -> dict[str, bytes]:
    """Return the files that make a Debian image imitate Oracle Linux, or none if `source` is another kind of image."""
    if source not in SHAPES:
        return {}
    files = resources.files("lab.nodes.enterprise")
    names = ("build.sh", "lab-network.service", "lab-network.sh", "packages.spec")
    return {**{name: files.joinpath(name).read_bytes() for name in names}, "debian-packages": _lines(_SHAPED_PACKAGES)}


def _lines(words: tuple[str, ...]) -> bytes:
    return "\n".join(words).encode() + b"\n"


def pull(reference: str) -> Base:
    """Return a container image, pulling it if it is not present. Raises HostError with podman's message."""
    try:
        if not exists(reference):
            run("podman", "pull", "--quiet", reference)
        found = run("podman", "image", "inspect", "--format", "{{.Id}}", reference)
    except HostError as error:
        raise HostError(f"no image {reference}: {error}") from error
    return Base(reference, found.stdout.strip())


def _label(source: str | Base) -> str:
    """Return the readable first part of a node image's tag: an OS release's name, or `from-` and a base image's name.

    The prefix `from-` prevents a clash between a base image and a Debian release with the same name.
    """
    if isinstance(source, str):
        return source
    return "from-" + re.sub(r"[^A-Za-z0-9_.-]", "-", source.reference)[-80:]


def tag(source: str | Base, ca: Path) -> str:
    """Return the name of the node image built from an OS release or a base image.

    It contains a hash of all build inputs.
    """
    if isinstance(source, Base):
        recipe = _CONTAINERFILE.format(id=source.id)
    else:
        recipe = f"{SHAPES.get(source, source)} {_HOOKS.get(source)} {_packages(source)} {_EXCLUDED}"
    digest = hashlib.sha256(recipe.encode())
    for name, content in (*sorted(_ingredients(source, ca).items()), *sorted(_shape_files(source).items())):
        digest.update(name.encode() + b"\0" + content + b"\0")
    return f"{REPOSITORY}:{_label(source)}-{digest.hexdigest()[:12]}"


def exists(name: str) -> bool:
    """Return whether podman has the image locally."""
    return subprocess.run(["podman", "image", "exists", name], capture_output=True, check=False).returncode == 0


def identifier(name: str) -> str:
    """The ID of an image, which a rebuild changes; empty if there is no such image."""
    inspect = ["podman", "image", "inspect", "--format", "{{.Id}}", name]
    return subprocess.run(inspect, capture_output=True, text=True, check=False).stdout.strip()


def _write(directory: Path, files: dict[str, bytes]) -> None:
    directory.mkdir()
    for name, content in files.items():
        (directory / name).write_bytes(content)


def build(source: str | Base, name: str, ca: Path) -> None:
    """Build the node image, and remove older builds from the same OS release or base image.

    Raises HostError with the builder's output.
    """
    with tempfile.TemporaryDirectory(prefix="cloudvip-lab-image-") as scratch:
        _write(Path(scratch, "lab"), _ingredients(source, ca))
        if isinstance(source, Base):
            _build_from_image(source, name, Path(scratch))
        else:
            _build_from_debian(source, name, Path(scratch))
    _drop_predecessors(name)


def _preinstall_files(parent: str) -> dict[str, bytes]:
    recipe = f"FROM {parent}\nCOPY preinstall.sh /\nRUN sh /preinstall.sh {' '.join(_PREINSTALLED)}\n"
    script = resources.files("lab.nodes.rootfs").joinpath("preinstall.sh").read_bytes()
    return {"Containerfile": recipe.encode(), "preinstall.sh": script}


def preinstalled_tag(parent: str) -> str:
    """The name of the image that adds the cluster's packages to a Debian node image."""
    digest = hashlib.sha256(b"\0".join(_preinstall_files(parent).values()))
    return f"{parent.rpartition('-')[0]}-preinstalled-{digest.hexdigest()[:12]}"


def build_preinstalled(parent: str) -> None:
    """Build a node image with the cluster's packages preinstalled, and remove its older builds. Raises HostError."""
    name = preinstalled_tag(parent)
    with tempfile.TemporaryDirectory(prefix="cloudvip-lab-image-") as scratch:
        _write(Path(scratch, "lab"), _preinstall_files(parent))
        run(*_PODMAN_BUILD, "--tag", name, f"{scratch}/lab")
    _drop_predecessors(name)


def _drop_predecessors(name: str) -> None:
    _drop(old for old in _built() if old != name and old.rpartition("-")[0] == name.rpartition("-")[0])


def _build_from_image(base: Base, name: str, scratch: Path) -> None:
    (scratch / "Containerfile").write_text(_CONTAINERFILE.format(id=base.id), encoding="ascii")
    try:
        run(*_PODMAN_BUILD, "--file", str(scratch / "Containerfile"), "--tag", name, str(scratch))
    except HostError as error:
        raise HostError(f"the image {base} does not make a node: {error}") from error


def _build_from_debian(release: str, name: str, scratch: Path) -> None:
    debian = release
    shaping = []
    if shape := SHAPES.get(release):
        enterprise = scratch / "enterprise"
        _write(enterprise, _shape_files(release))
        debian = shape.debian
        shaping = [
            f"--customize-hook=copy-in {enterprise} /",
            f'--customize-hook=chroot "$1" sh /enterprise/build.sh {shape.major}',
        ]
    tar = scratch / "rootfs.tar"
    command = [
        *_PID_NAMESPACE, "mmdebstrap", "--mode=root", "--variant=minbase", f"--include={_packages(release)}",
        # Exclude these paths from the image with a hook. With the option --dpkgopt, mmdebstrap would start a slow
        # Python filter for each essential package.
        *(f'--extract-hook=rm -rf "$1"{pattern}; echo "path-exclude={pattern}" >>"$1"{_DPKG}' for pattern in _EXCLUDED),
        "--dpkgopt=force-unsafe-io", "--skip=cleanup/apt",
        *_HOOKS.get(debian, []),
        f"--customize-hook=copy-in {scratch / 'lab'} /",
        '--customize-hook=chroot "$1" sh /lab/customize.sh',
        *shaping,
        debian, str(tar),
    ]  # fmt: skip
    run(*command)
    run("podman", "import", str(tar), name)


def _built() -> list[str]:
    return run("podman", "images", "--format", "{{.Repository}}:{{.Tag}}", REPOSITORY).stdout.split()


def _drop(names: Iterable[str]) -> None:
    for name in names:
        # podman refuses to remove an image that another lab's nodes use. --force would kill those nodes.
        subprocess.run(["podman", "rmi", name], capture_output=True, check=False)


def remove_all() -> None:
    """Remove the cached node images, except those that another lab uses."""
    if shutil.which("podman"):
        _drop(_built())
