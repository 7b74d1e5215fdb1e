# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the YAML files of the repository once each and with libyaml, which is ten times as fast as PyYAML."""

from functools import cache

import yaml


@cache
def parse_yaml(text):
    """The result is shared between tests, and must not be changed."""
    return yaml.load(text, yaml.CSafeLoader)
