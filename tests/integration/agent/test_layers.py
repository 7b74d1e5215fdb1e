# SPDX-License-Identifier: GPL-3.0-or-later
"""A new cloud for the agent needs only its own folder and one registration."""

from __future__ import annotations

import json
import shutil

from tests.unit.agent.fresh_process import PACKAGE, run_alone

TOY = '''"""A cloud that behaves like a plain network."""

from cloudvip.clouds.driver import Cloud


def _driver(config, state, clock):
    from cloudvip.clouds.l2.driver import L2Driver

    return L2Driver(config, state, clock)


CLOUD = Cloud(_driver)
'''

CLAIM = """
sys.path.insert(0, sys.argv[1])
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
mover = Mover(sys.argv[1] + "/config.json", State(sys.argv[1] + "/run"))
print(mover.claim("main", 5).outcome.value, mover.exclusive(), mover.release("main").outcome.value)
"""


def test_a_new_cloud_needs_only_one_folder_and_one_registration(tmp_path):
    clouds = shutil.copytree(PACKAGE, tmp_path / "cloudvip") / "clouds"
    (clouds / "toy").mkdir()
    (clouds / "toy/__init__.py").write_text(TOY)
    table = clouds / "__init__.py"
    registered = 'from cloudvip.clouds import toy\nCLOUDS = {\n    "toy": toy.CLOUD,'
    table.write_text(table.read_text().replace("CLOUDS = {", registered))
    config = {"version": 1, "cloud": "toy", "groups": {"main": {"revision": "r1", "vips": []}}}
    (tmp_path / "config.json").write_text(json.dumps(config))

    assert run_alone(CLAIM, str(tmp_path)) == "success False success\n"
