# SPDX-License-Identifier: GPL-3.0-or-later
"""A management controller for each node of a plain network. It speaks IPMI 2.0, by the emulator of pyghmi.

All of them are one process in the router's namespace, so they answer while their nodes are off.
"""

from __future__ import annotations

import sys
import threading
from ipaddress import IPv4Address

from pyghmi.ipmi.bmc import Bmc

from lab.control import Act, Control

USER, PASSWORD = "fence", "lab-secret"
_FIRST = IPv4Address("198.18.1.1")


def addresses(nodes: list[str]) -> dict[str, str]:
    """The address of each node's controller."""
    return {node: str(_FIRST + number) for number, node in enumerate(nodes)}


class Controller(Bmc):
    """That of one node."""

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
        # A real one answers before it has switched, and does not hold up the others meanwhile.
        threading.Thread(target=self._control.nemesis, args=(act, self._node), daemon=True).start()


def main() -> None:
    """Serve the controllers of the nodes that the arguments name."""
    for node, address in addresses(sys.argv[1:]).items():
        Controller(node, address)
    Controller.listen()


if __name__ == "__main__":
    main()
