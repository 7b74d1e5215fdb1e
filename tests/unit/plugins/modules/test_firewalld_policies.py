# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a removal may reload a firewalld that has not yet noticed that our files are gone."""

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.firewalld_policies import Firewalld

THEIRS = "theirs (active)\n  ports: {}\n"


class Module:
    """Its firewalld still names our policy among the saved ones, and has forgotten it when asked for its settings."""

    def __init__(self, saved_port):
        self.answers = {
            "--list-all-policies": "cloudvip-forward (active)\n  ports: 1/tcp\n\n" + THEIRS.format("80/tcp"),
            "--permanent --get-policies": "cloudvip-forward theirs\n",
            "--permanent --info-policy=theirs": THEIRS.format(saved_port),
            "--version": "2.1.0\n",
        }

    def run_command(self, argv, **_):
        question = " ".join(argv[1:])
        if question in ("--permanent --list-all-policies", "--permanent --info-policy=cloudvip-forward"):
            return 139, "", "Error: INVALID_POLICY: cloudvip-forward"
        return 0, self.answers.get(question, ""), ""

    def fail_json(self, msg):
        pytest.fail(msg)


@pytest.mark.parametrize(("saved_port", "may_reload"), [("80/tcp", True), ("443/tcp", False)])
def test_only_the_policies_of_others_decide(saved_port, may_reload):
    assert Firewalld(Module(saved_port)).runtime_is_permanent(["cloudvip-forward"]) is may_reload
