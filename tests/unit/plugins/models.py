# SPDX-License-Identifier: GPL-3.0-or-later
"""Build a cluster's model from keyword arguments: the fields of `Settings`, with the nodes' facts as `vnics`."""

import json

from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.site import site
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.settings import Settings
from ansible_collections.cloudvip.ha.plugins.plugin_utils._inventory.review import review
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model import build
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.applied import applied_form


def _settings(inputs):
    return Settings(**{"elector": "", **{"facts" if name == "vnics" else name: each for name, each in inputs.items()}})


def vip_model(vips, **inputs):
    return build(vips, _settings(inputs))


def vip_review(vips, **inputs):
    return review(vips, _settings(inputs))


def vip_problems(vips, **inputs):
    return vip_review(vips, **inputs)["problems"]


def installed(model, node):
    """Return the keys that a node's fact has after a run with this model."""
    return {
        "site": json.loads(json.dumps(site(model, node))),
        "vips": [vip["address"] for group in model["groups"] for vip in group["vips"]],
        "applied_model": json.dumps(applied_form(model)),
    }
