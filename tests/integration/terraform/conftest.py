# SPDX-License-Identifier: GPL-3.0-or-later
"""OpenTofu and Oracle's provider, on an emulated tenancy whose instances have no machines."""

import configparser
import json
import os
import shutil
import subprocess
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import yaml

from lab import topology
from lab.cli_cloud import CLIENTS
from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.state import NullEffects
from lab.cloud.testing import running
from tests.integration.collection.package import BIN

ROOT = Path(__file__).resolve().parents[3]


class Machines(NullEffects):
    """Fake machines that boot at once. `actions` lists their restarts."""

    async def reshape(self, _topology):
        for instance in list(self.cloud.instances.values()):
            if instance.lifecycle_state == "PROVISIONING":
                self.cloud.set_instance_state(instance.name, "RUNNING")

    async def power(self, instance, action):
        await super().power(instance, action)
        self.cloud.set_instance_state(instance, "RUNNING")


class Clone:
    """A directory with terraform/oci, used with the permissions that the manual lists."""

    def __init__(self, root, lab):
        self.root, self.lab, self.cloud = root, lab, lab.cloud
        self.directory, self.hosts = root / "terraform/oci", root / "inventory/first/hosts.yml"
        (root / "key.pub").write_text("ssh-ed25519 AAAA")
        config = configparser.ConfigParser()
        config.read(lab.sdk_config_file)
        names = {"tenancy_ocid": "tenancy", "user_ocid": "user", "private_key_path": "key_file"}
        names |= {"fingerprint": "fingerprint", "region": "region"}
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(root),
            "CLIENT_HOST_OVERRIDES": ";".join(f"{client}={lab.url}" for client in CLIENTS),
            # A client that ignores its override must not leave this machine.
            "HTTPS_PROXY": lab.url,
            "custom_cert_location": str(lab.pki.ca_file),
            **{f"TF_VAR_{name}": config["DEFAULT"][key] for name, key in names.items()},
            "TF_VAR_compartment_id": COMPARTMENT_ID,
            "TF_VAR_ssh_public_key_file": str(root / "key.pub"),
            "TF_VAR_ssh_sources": '["198.51.100.7/32"]',
            "TF_CLI_ARGS": "-no-color",
            **dict.fromkeys(("TF_CLI_ARGS_apply", "TF_CLI_ARGS_destroy"), "-auto-approve"),
        }
        self.check_out()

    def use_ansible(self):
        """Create .known_hosts, as a playbook's first login does, and let provisioners run Ansible against the lab."""
        (self.hosts.parent / ".known_hosts").touch()
        self.environment |= {
            "PATH": f"{BIN}:{os.environ['PATH']}",
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "OCI_CLI_CONFIG_FILE": str(self.lab.sdk_config_file),
            "OCI_CLI_ENDPOINT": self.lab.url,
            "OCI_CLI_CERT_BUNDLE": str(self.lab.pki.ca_file),
            "NO_PROXY": urlsplit(self.lab.url).hostname,
        }

    def check_out(self, commit=None):
        """Check out the configuration of a commit, or of the working tree, and keep Terraform's state."""
        for file in self.directory.glob("*.tf"):
            file.unlink()
        if commit:
            archive = subprocess.check_output(["git", "archive", commit, "terraform"], cwd=ROOT)
            subprocess.run(["tar", "--extract", "--directory", self.root], input=archive, check=True)
        else:
            local = shutil.ignore_patterns(".terraform*", "*.tfstate*", "*.tfvars")
            shutil.copytree(ROOT / "terraform/oci", self.directory, ignore=local, dirs_exist_ok=True)
        if not (self.directory / ".terraform").exists():
            self.tofu("init")

    def tofu(self, *arguments, status=0, **variables):
        """Run a command with these variables and no others, and return its output as one line."""
        (self.directory / "terraform.tfvars.json").write_text(json.dumps(variables))
        done = subprocess.run(
            ["sh", "-ec", 'shell=$("$0"); eval "$shell"; tofu "$@"', ROOT / "tools/opentofu", *arguments],
            cwd=self.directory, env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
            timeout=600, check=False,
        )  # fmt: skip
        assert done.returncode == status, done.stdout[-3000:] + done.stderr
        return " ".join((done.stdout + done.stderr).split())

    def refused(self, *arguments, command="apply", **variables):
        """Return the output of a command that has to fail before it changes anything."""
        asked = len(self.lab.events)
        said = self.tofu(command, *arguments, status=1, **variables)
        assert {event.get("method", "GET") for event in self.lab.events[asked:]} <= {"GET"}
        return said

    @property
    def inventory(self):
        return yaml.safe_load(self.hosts.read_text())["cloudvip"]["children"]["first"]["vars"]

    @property
    def restarted(self):
        return [instance for instance, _ in self.lab.effects.actions]


@pytest.fixture
def clone(tmp_path, keys):
    subprocess.run([ROOT / "tools/opentofu"], check=True, capture_output=True)
    machines = Machines()
    with running(topology.load("empty"), keys, tls=True, effects=machines) as lab:
        machines.cloud = lab.cloud
        yield Clone(tmp_path, lab)
