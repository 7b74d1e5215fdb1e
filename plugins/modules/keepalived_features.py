#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: keepalived_features
short_description: Find out which keywords the installed keepalived knows
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Runs keepalived's configuration test on a small file with the keywords, and reads which of them are unknown.
  - Touches neither a running keepalived nor its configuration.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  keywords:
    description: Keywords of a C(vrrp_instance).
    type: list
    elements: str
    required: true
  introduced:
    description:
      - The release of keepalived that has added each keyword, such as V(2.2.3).
      - With this option, check mode on a node without keepalived answers for the release that apt or dnf would install.
    type: dict
    version_added: "0.9.0"
"""

EXAMPLES = r"""
- name: Check whether keepalived supports down_timer_adverts
  cloudvip.ha.keepalived_features:
    keywords: [down_timer_adverts]
  register: keepalived
"""

RETURN = r"""
version:
  description: Version of keepalived, null where it is neither installed nor predicted by O(introduced).
  returned: success
  type: str
  sample: 2.2.7
keywords:
  description: The keywords from O(keywords) that keepalived supports, in the same order.
  returned: success
  type: list
  elements: str
"""

import re
import tempfile
from typing import List, Optional, Sequence, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._unexpected import run_module

VERSION = re.compile(r"^Keepalived v(\S+)", re.MULTILINE)
UNKNOWN = re.compile(r"unknown keyword\W+(\w+)", re.IGNORECASE)
# A keyword that does not exist. If keepalived reports it as unknown, it would report the others too.
NO_KEYWORD = "cloudvip_no_keyword"

# The arguments with which each package manager prints the version that it would install.
QUERIES = {
    "apt-cache": ["show", "--no-all-versions", "keepalived"],
    "dnf": ["--quiet", "repoquery", "--latest-limit=1", "--queryformat=Version: %{version}\n", "keepalived"],
}
OFFERED = re.compile(r"^Version: (?:\d+:)?(\d+(?:\.\d+)+)", re.MULTILINE)


class FeaturesError(Exception):
    """keepalived's output is not understood. The message quotes the output."""


def configuration(keywords: Sequence[str]) -> str:
    """Return a keepalived.conf that uses these keywords, for a syntax test only."""
    return "\n".join(["vrrp_instance probe {", *(f"    {word} 1" for word in (*keywords, NO_KEYWORD)), "}", ""])


def version(output: str) -> str:
    """Return the version of keepalived.

    :param output: the output of ``keepalived --version``
    :raises FeaturesError: if it contains no version
    """
    found = VERSION.search(output)
    if not found:
        raise FeaturesError(f"expected keepalived to print its version, but it printed: {output}")
    return found.group(1)


def known(keywords: Sequence[str], output: str) -> List[str]:
    """Return the keywords that keepalived does not report as unknown.

    :param output: the output of ``keepalived --config-test`` for `configuration(keywords)`
    :raises FeaturesError: if keepalived accepts even a keyword that does not exist
    """
    unknown = set(UNKNOWN.findall(output))
    if NO_KEYWORD not in unknown:
        raise FeaturesError(f"expected keepalived to call the keyword {NO_KEYWORD} unknown, but it printed: {output}")
    return [word for word in keywords if word not in unknown]


def offered_version(module: AnsibleModule) -> Optional[str]:
    """Return the version of keepalived that the package manager would install, or None if it offers none."""
    for name, arguments in QUERIES.items():
        program = module.get_bin_path(name)
        found = program and OFFERED.search(module.run_command([program, *arguments])[1])
        if found:
            return found.group(1)
    return None


def _numbers(release: str) -> Tuple[int, ...]:
    return tuple(map(int, release.split(".")))


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "keywords": {"type": "list", "elements": "str", "required": True, "no_log": False},
            "introduced": {"type": "dict"},
        },
        supports_check_mode=True,
    )
    program = module.get_bin_path("keepalived")
    if program is None:
        introduced = module.params["introduced"]
        offered = offered_version(module) if introduced and module.check_mode else None
        predicted = [word for word in introduced if _numbers(introduced[word]) <= _numbers(offered)] if offered else []
        keywords = [word for word in module.params["keywords"] if word in predicted]
        module.exit_json(changed=False, version=offered, keywords=keywords, msg="keepalived is not installed")

    def run(*arguments: str) -> str:
        # Ignore the exit status: keepalived 2.1.5 accepts any configuration, and later releases reject this one.
        _rc, out, err = module.run_command([program, *arguments], environ_update={"LC_ALL": "C"})
        return f"{out}{err}".strip()

    # Avoid module.tmpdir, which Ansible would create in root's home directory, with a warning.
    descriptor, path = tempfile.mkstemp(suffix="-keepalived.conf")
    module.add_cleanup_file(path)
    with open(descriptor, "w", encoding="utf-8") as file:
        file.write(configuration(module.params["keywords"]))
    try:
        found = version(run("--version"))
        keywords = known(module.params["keywords"], run("--config-test", f"--use-file={path}"))
    except FeaturesError as error:
        module.fail_json(msg=str(error))
    else:
        module.exit_json(changed=False, version=found, keywords=keywords)


if __name__ == "__main__":
    run_module(main)
