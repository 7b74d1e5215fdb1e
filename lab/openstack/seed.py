# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the initial state of every OpenStack control plane: an empty Neutron, and Keystone's projects and users."""

from __future__ import annotations

import base64
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from importlib import resources
from pathlib import Path

from openstack.identity.v3._proxy import Proxy

from lab.openstack import clouds, installation
from lab.openstack.installation import run
from lab.openstack.process import Process, configure, listen, url

_FILES = resources.files("lab.openstack")
_SOURCES = ("clouds.py", "process.py", "requirements.txt", "seed.py")
_DRIVER = "cloudvip_lab"


def seed() -> Path:
    """Return the directory with the initial databases, keys and programs, creating it once. Raises OpenStackError."""
    programs = sorted(p.name for p in _FILES.joinpath("programs").iterdir() if p.is_file())
    parts = [_FILES.joinpath("programs", name).read_bytes() for name in programs]
    sources = [_FILES.joinpath(name).read_bytes() for name in _SOURCES]
    users = repr(clouds.USERS).encode()
    # Install Keystone and Neutron first, so that the lock for building the initial databases is not held during the
    # slow installation.
    installation.programs()
    return installation.once(f"seed-{installation.digest(*parts, *sources, users)}", _build)


def _build(directory: Path) -> None:
    programs = directory / "programs"
    shutil.copytree(Path(str(_FILES.joinpath("programs"))), programs, ignore=shutil.ignore_patterns("__pycache__"))
    _announce_driver(programs)
    (directory / "fernet").mkdir(mode=0o700)
    (directory / "fernet/0").write_bytes(base64.urlsafe_b64encode(os.urandom(32)))
    binaries = installation.programs() / "bin"
    listener = listen()
    identity = url(listener)
    configure(directory, directory, identity)
    manage = (str(binaries / "keystone-manage"), "--config-file", str(directory / "keystone.conf"))
    with ThreadPoolExecutor() as together:
        schema = (str(binaries / "python"), str(programs / "schema.py"), str(directory / "neutron.sqlite"))
        tables = together.submit(run, *schema)
        run(*manage, "db_sync")
        run(*manage, "bootstrap", "--bootstrap-password", clouds.ADMIN_PASSWORD, "--bootstrap-region-id", clouds.REGION,
            "--bootstrap-public-url", f"{identity}/v3", "--bootstrap-internal-url", f"{identity}/v3")  # fmt: skip
        keystone = Process("keystone", directory, directory, listener)
        try:
            _populate(identity)
        finally:
            keystone.stop()
        tables.result()


def _announce_driver(programs: Path) -> None:
    """Register the lab's ML2 driver with a minimal dist-info, because Neutron finds drivers through entry points."""
    package = programs / f"{_DRIVER}-1.dist-info"
    package.mkdir()
    (package / "METADATA").write_text(f"Metadata-Version: 2.1\nName: {_DRIVER}\nVersion: 1\n", encoding="ascii")
    (package / "entry_points.txt").write_text(
        f"[neutron.ml2.mechanism_drivers]\n{_DRIVER} = {_DRIVER}:Driver\n", encoding="ascii"
    )


def _keystone(identity: str, user: str, secret: str, project: str) -> Proxy:
    """Return a Keystone client that authenticates with this user's password."""
    api = clouds.connect(clouds.password(identity, user, secret, project)).identity
    assert isinstance(api, Proxy)
    return api


def _populate(identity: str) -> None:
    """Create the projects, Neutron's service user, the endpoints, and the users with their application credentials."""
    keystone = _keystone(identity, "admin", clouds.ADMIN_PASSWORD, "admin")
    roles = {role.name: role for role in keystone.roles()}
    names = {"service", *(user.project for user in clouds.USERS)}
    projects = {name: keystone.create_project(name=name, domain_id="default") for name in names}
    neutron = keystone.create_user(name="neutron", password="neutron", domain_id="default")
    for role in ("admin", "service"):
        keystone.assign_project_role_to_user(projects["service"], neutron, roles[role])
    for name, kind in (("neutron", "network"), ("nova", "compute")):
        service = keystone.create_service(name=name, type=kind)
        keystone.create_endpoint(
            service_id=service.id, interface="public", region_id=clouds.REGION, url=f"http://{name}"
        )
    for user in clouds.USERS:
        known = keystone.create_user(name=user.name, password=user.name, domain_id="default")
        keystone.assign_project_role_to_user(projects[user.project], known, roles[user.role])
        own = _keystone(identity, user.name, user.name, user.project)
        rules = [{"service": service, "method": method, "path": path} for service, method, path in user.rules]
        own.create_application_credential(
            known, name=user.name, secret=user.name, **({"access_rules": rules} if rules else {})
        )
