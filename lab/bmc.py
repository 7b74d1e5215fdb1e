# SPDX-License-Identifier: GPL-3.0-or-later
"""A baseboard management controller (BMC) for each node of a lab without a cloud: IPMI 2.0, emulated by pyghmi.

One process in the router's namespace serves all BMCs, so they respond while their nodes are off.
"""

from __future__ import annotations

import sys
import threading
from ipaddress import IPv4Address

from pyghmi.ipmi.bmc import Bmc

from lab.control import Act, Control

USER = "fence"
PASSWORD = "lab-secret"
_FIRST = IPv4Address("198.18.1.1")


def addresses(nodes: list[str]) -> dict[str, str]:
    """Return the address of each node's BMC."""
    return {node: str(_FIRST + number) for number, node in enumerate(nodes)}


class Controller(Bmc):
    """The BMC of one node."""

    def __init__(self, node: str, address: str) -> None:
        super().__init__({USER: PASSWORD}, address=address)
        self._node = node
        self._control = Control()

    def get_power_state(self) -> str:
        return "off" if self._control.power(self._node) == "STOPPED" else "on"

    def power_off(self) -> None:
        self._begin("kill")

    def power_on(self) -> None:
        self._begin("start")

    def _begin(self, act: Act) -> None:
        # Switch the power in a thread: a real BMC also responds before the power has switched, and the other nodes'
        # BMCs in this process must not be blocked.
        threading.Thread(target=self._control.nemesis, args=(act, self._node), daemon=True).start()


def main() -> None:
    """Serve a BMC for each node named on the command line."""
    for node, address in addresses(sys.argv[1:]).items():
        Controller(node, address)
    Controller.listen()


if __name__ == "__main__":
    main()
