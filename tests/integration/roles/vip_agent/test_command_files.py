# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's script and its secrets reach a node unchanged, stay out of the output, and are deleted when unused."""

import json
import textwrap

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.integration.playing import play
from tests.integration.roles.fake_nodes import Nodes
from tests.integration.roles.vip_agent.test_configure import MODEL, VNIC, modes

pytestmark = [pytest.mark.root, pytest.mark.ansible]
# Go templates and shell scripts both contain text that looks like Jinja.
SCRIPT = "#!/bin/sh\nprovider show --format '{{.Server}}' ${#KEY} {% raw hush-in-script \\n \"é\"\n"
SECRETS = {"UNSAFE": "hush{{ 1 }}{%", "VAULTED": "hush{{ 2 }}", "QUOTES": "hush'\"\\n", "PIN": "0123", "LIST": "[1]"}


def test_a_script_and_secrets_with_template_syntax_arrive_unchanged_for_root_only(tmp_path, monkeypatch):
    nodes, folder = Nodes(tmp_path, ("vr1",)), tmp_path / "vr1/etc/cloudvip"
    (tmp_path / "script").write_text(SCRIPT)
    (tmp_path / "password").write_text("open")
    vaulted = VaultLib().encrypt(SECRETS["VAULTED"], VaultSecret(b"open")).decode()
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text(
        f"cloudvip_command: {tmp_path}/script\n"
        f"vault_key: !vault |\n{textwrap.indent(vaulted, '  ')}\n"
        "cloudvip_command_secrets:\n"
        f"  UNSAFE: !unsafe {json.dumps(SECRETS['UNSAFE'])}\n"
        '  VAULTED: "{{ vault_key }}"\n'
        + "".join(f"  {name}: {json.dumps(SECRETS[name])}\n" for name in ("QUOTES", "PIN", "LIST"))
    )
    options = "--diff", "-vv", f"--vault-password-file={tmp_path}/password"
    monkeypatch.setattr(
        "tests.integration.roles.fake_nodes.play", lambda *given, **more: play(*given, *options, **more)
    )

    def configure(cloud):
        inputs = {"vip_agent_model": {**MODEL, "cloud": cloud}, "vip_agent_vnic": VNIC}
        good, _, output = nodes.play("vip_agent", "plan", "configure", **inputs)
        assert good, output
        assert "hush" not in output

    configure("command")

    assert (folder / "command").read_text() == SCRIPT
    assert json.loads((folder / "command-secrets.json").read_text()) == SECRETS
    assert (modes(folder)["command"], modes(folder)["command-secrets.json"]) == ("0o700", "0o600")

    configure("none")

    assert set(modes(folder)) == {"cloudvip", "config.json", "model.json"}
