# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the boolean options that must be omitted when false, because a fence agent would treat them as true.

Since fence-agents 4.12.0, a flag with the value 0 is kept, and many agents only test whether it is present
(ClusterLabs/fence-agents, commit 90c4f78e). The module fence_device_info applies the same rule to test a new device.
"""

import re
from typing import List, Mapping

_FALSE = ("0", "no", "off", "false")
# The flags that are dangerous if treated as true. Used when the fence agent's metadata does not describe an option.
_HARMFUL = ("ssl_insecure", "missing_as_off")


def false_options(options: Mapping[str, str]) -> List[str]:
    """Return the names of the options with a false-like value. These may include non-flags, such as `plug: 0`."""
    return [name for name, value in options.items() if value.strip('" ').lower() in _FALSE]


def is_off_by_default(name: str, metadata: str) -> bool:
    """Return whether the fence agent's XML metadata describes the option as a boolean that defaults to false."""
    name = name.replace("-", "_")
    content = re.search(
        f'<parameter name="{re.escape(name)}".*?<content ([^>]*)', metadata.replace("-", "_"), re.DOTALL
    )
    if not content:
        return name in _HARMFUL
    return 'type="boolean"' in content[1] and not re.search('default="(1|yes|on|true)"', content[1], re.IGNORECASE)
