# SPDX-License-Identifier: GPL-3.0-or-later
"""The generated parts of the roles' READMEs."""

import re

import pytest

from tools import reference

pytestmark = pytest.mark.ansible
ROLES = sorted(reference.ROOT.glob("roles/*"))


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role.name)
def test_a_readme_shows_no_jinja(role):
    assert "{{" not in reference.variables(role)


def test_a_role_s_readme_omits_entry_points_and_variables_that_only_the_playbooks_use():
    shown = set(re.findall(r"(?m)^\| `(\w+)`", reference.variables(reference.ROOT / "roles/pacemaker")))

    assert {"main", "remove", "pacemaker_token", "pacemaker_shell"} <= shown
    assert not {"forget", "pacemaker_leaving_node", "pacemaker_model", "pacemaker_absent_nodes"} & shown


def test_a_readme_shows_a_jinja_default_as_the_plain_words_from_the_variable_s_description():
    option = {"type": "float", "description": ["Seconds. By default 1.5 times C(x).", "At most 9."]}

    row = reference.input_row("pause", option, "{{ x * 1.5 }}")

    assert row == "| `pause` | float | 1.5 times `x` | Seconds. At most 9. |"


def test_a_templated_default_without_an_explanation_is_refused():
    with pytest.raises(SystemExit, match="pause: its default is a template"):
        reference.input_row("pause", {"type": "float", "description": "Seconds."}, "{{ x * 1.5 }}")
