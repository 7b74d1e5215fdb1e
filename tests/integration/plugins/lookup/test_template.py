# SPDX-License-Identifier: GPL-3.0-or-later
"""The lookup `template`, in a real run of Ansible."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.ansible
ROOT = Path(__file__).resolve().parents[4]
PLAYBOOK = """
- hosts: localhost
  gather_facts: false
  vars:
    broken: "{{ 1 / 0 }}"
    inner: "{{ lookup('cloudvip.ha.template', 'inner.j2') }}"
    typed: !unsafe "{{ 6 * 7 }}"
  tasks:
    - ansible.builtin.copy:
        content: "{{ lookup(item, 'outer.j2') }}"
        dest: "{{ playbook_dir }}/{{ item }}"
      loop: [ansible.builtin.template, cloudvip.ha.template]
"""


def test_the_lookup_renders_like_ansibles_own_and_evaluates_no_unused_variable(tmp_path: Path) -> None:
    (tmp_path / "play.yml").write_text(PLAYBOOK)
    (tmp_path / "inner.j2").write_text("typed {{ typed }}")
    (tmp_path / "outer.j2").write_text("{{ ansible_managed }}, {{ inner }}, {{ template_path }}\n")

    subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", str(tmp_path / "play.yml")],
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        check=True,
    )

    for lookup in ("ansible.builtin.template", "cloudvip.ha.template"):
        assert (tmp_path / lookup).read_text() == "Ansible managed, typed {{ 6 * 7 }}, outer.j2\n"
