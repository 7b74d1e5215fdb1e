# SPDX-License-Identifier: GPL-3.0-or-later
"""Which options a fence agent must not get, because it would take them for true.

Since fence-agents 4.12.0, an agent keeps a flag whose value is 0, and many only test whether it is there (ClusterLabs/
fence-agents, commit 90c4f78e). The module fence_device_info has the same rule for the proof of a new device.
"""

import re
from typing import List, Mapping

_FALSE = ("0", "no", "off", "false")
# For an agent that does not describe itself: the flags that do harm when they act as true.
_HARMFUL = ("ssl_insecure", "missing_as_off")


def switched_off(options: Mapping[str, str]) -> List[str]:
    """The names of the options that say no. Only the metadata tells a flag from `plug: 0`."""
    return [name for name, value in options.items() if value.strip('" ').lower() in _FALSE]


def is_off_by_default(name: str, metadata: str) -> bool:
    """Whether an option is a flag that is off if the agent does not get it."""
    name = name.replace("-", "_")
    content = re.search(
        f'<parameter name="{re.escape(name)}".*?<content ([^>]*)', metadata.replace("-", "_"), re.DOTALL
    )
    if not content:
        return name in _HARMFUL
    return 'type="boolean"' in content[1] and not re.search('default="(1|yes|on|true)"', content[1], re.IGNORECASE)
