# SPDX-License-Identifier: GPL-3.0-or-later
"""Build a cluster's model from keyword arguments: the fields of `Settings`, with the nodes' facts as `vnics`."""

from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import build


def _settings(inputs):
    return Settings(**{"elector": "", **{"facts" if name == "vnics" else name: each for name, each in inputs.items()}})


def vip_model(vips, **inputs):
    return build(vips, _settings(inputs))


def vip_review(vips, **inputs):
    return review(vips, _settings(inputs))


def vip_problems(vips, **inputs):
    return vip_review(vips, **inputs)["problems"]
