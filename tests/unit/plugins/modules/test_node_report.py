# SPDX-License-Identifier: GPL-3.0-or-later
"""The module node_report survives a hanging command, and knows the secrets that only the node has."""

from ansible_collections.cloudvip.ha.plugins.modules.node_report import known_secrets, run


def test_a_command_that_hangs_is_killed_although_its_child_keeps_the_output_pipe_open():
    output = run(["sh", "-c", "sleep 600 & wait"], 0.1)

    assert (output["rc"], output["stderr"]) == (1, "sh did not finish within 0.1 s")


def test_the_arguments_of_a_services_test_count_as_secrets(tmp_path, monkeypatch):
    monkeypatch.setenv("CLOUDVIP_ROOT", str(tmp_path))
    (tmp_path / "etc/cloudvip").mkdir(parents=True)
    (tmp_path / "etc/cloudvip/config.json").write_text('{"site": {"tests": {"db": "ask -pcanary"}}}')

    assert "canary" in known_secrets()
