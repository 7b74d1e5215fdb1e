# SPDX-License-Identifier: GPL-3.0-or-later
"""A service sees each change of config.json, without reading the file at each use."""

import json
from unittest.mock import Mock

import pytest
from cloudvip.base import config
from cloudvip.base.state import State
from cloudvip.core import node
from cloudvip.core.mover import Mover


@pytest.mark.parametrize(("age", "reads"), [(0, 4), (60, 2)])
def test_an_edit_in_place_is_seen_and_only_a_new_file_is_read_again(tmp_path, monkeypatch, age, reads):
    file = tmp_path / "config.json"
    mover = Mover(str(file), State(str(tmp_path / "run")))
    monkeypatch.setattr(node, "read_bytes", Mock(wraps=config.read_bytes))
    monkeypatch.setattr(config, "time", Mock(time=lambda: file.stat().st_ctime + age))
    seen = []

    for name in ("n1", "node2" if age else "n2"):
        file.write_text(json.dumps({"version": 1, "cloud": "none", "node": name, "groups": {}}))
        seen += [mover.config().node == name for _use in range(2)]

    assert (seen, node.read_bytes.call_count) == ([True] * 4, reads)
