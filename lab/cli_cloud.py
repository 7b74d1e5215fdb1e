# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab ids` and `lab env`: the IDs and environment variables with which other programs use the lab's cloud."""

from __future__ import annotations

import configparser
import json
import os
import shlex
import sys
from pathlib import Path

import typer

from lab import paths
from lab.cloud.names import COMPARTMENT_ID
from lab.control import Control
from lab.fabric.links import UPLINK_HOST_ADDRESS
from lab.hetzner.api import TOKEN
from lab.openstack import installation
from lab.topology import API_ADDRESS

# Terraform's OCI provider sends requests to Oracle's real endpoint for every client that is not listed here.
CLIENTS = (
    "oci_core.VirtualNetworkClient",
    "oci_core.ComputeClient",
    "oci_core.BlockstorageClient",
    "oci_identity.IdentityClient",
    "oci_work_requests.WorkRequestClient",
)


def _also_trusting(authority: Path) -> Path:
    """Return the path of a CA bundle that combines REQUESTS_CA_BUNDLE with the lab's CA certificate."""
    own = Path(os.environ["REQUESTS_CA_BUNDLE"])
    both = paths.STATE / "pki/with-others.pem"
    if own != both:
        both.write_bytes(authority.read_bytes() + (own.read_bytes() if own.is_file() else b""))
    return both


def _of_oci() -> dict[str, object]:
    file = paths.STATE / "oci/config"
    authority = paths.STATE / "pki/ca.pem"
    url = f"https://{API_ADDRESS}"
    config = configparser.ConfigParser()
    config.read(file)
    profile = config["DEFAULT"]
    return {
        "OCI_CLI_CONFIG_FILE": file,
        "OCI_CLI_PROFILE": "DEFAULT",
        "OCI_CLI_AUTH": "api_key",
        "OCI_CLI_ENDPOINT": url,
        "OCI_CLI_CERT_BUNDLE": authority,
        # If REQUESTS_CA_BUNDLE is set, the SDK's HTTP library prefers it to OCI_CLI_CERT_BUNDLE.
        **({"REQUESTS_CA_BUNDLE": _also_trusting(authority)} if os.environ.get("REQUESTS_CA_BUNDLE") else {}),
        "CLIENT_HOST_OVERRIDES": ";".join(f"{client}={url}" for client in CLIENTS),
        "custom_cert_location": authority,
        "TF_VAR_tenancy_ocid": profile["tenancy"],
        "TF_VAR_user_ocid": profile["user"],
        "TF_VAR_fingerprint": profile["fingerprint"],
        "TF_VAR_private_key_path": profile["key_file"],
        "TF_VAR_region": profile["region"],
        "TF_VAR_compartment_id": COMPARTMENT_ID,
        "TF_VAR_ssh_public_key_file": paths.SSH_KEY.with_suffix(".pub"),
        "TF_VAR_ssh_sources": json.dumps([f"{UPLINK_HOST_ADDRESS}/32"]),
    }


def _variables(cloud: str) -> dict[str, object]:
    match cloud:
        case "oci":
            return _of_oci()
        case "aws":
            authority = paths.STATE / "pki/ca.pem"
            return {"AWS_CONFIG_FILE": paths.STATE / "aws/config", "AWS_PROFILE": "lab", "AWS_CA_BUNDLE": authority}
        case "hetzner":
            return {"HCLOUD_ENDPOINT": f"http://{API_ADDRESS}/v1", "HCLOUD_TOKEN": TOKEN}
        case "openstack":
            return {"OS_CLIENT_CONFIG_FILE": installation.home() / "clouds.yaml", "OS_CLOUD": "controller"}
    return {}


def env() -> None:
    """Point the cloud's CLI, Terraform and the playbooks of this shell at the lab: `eval "$(lab env)"`."""
    for name, value in _variables(Control().status().cloud).items():
        sys.stdout.write(f"export {name}={shlex.quote(str(value))}\n")


def ids() -> None:
    """List the cloud's objects with their IDs; in OpenStack, the servers."""
    sys.stdout.writelines(f"{name:24} {key}\n" for key, name in Control().raw_status()["ids"].items())


def register(app: typer.Typer) -> None:
    app.command()(env)
    app.command()(ids)
