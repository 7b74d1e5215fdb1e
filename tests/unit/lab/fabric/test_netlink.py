# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import struct

from lab.fabric.netlink import IFF_LOWER_UP, RTM_NEWLINK, carriers


def message(kind: int, index: int, flags: int, attributes: bytes = b"") -> bytes:
    body = struct.pack("=BxHiII", 0, 1, index, flags, 0) + attributes
    length = 16 + len(body)
    return struct.pack("=IHHII", length, kind, 0, 0, 0) + body + b"\0" * (-length % 4)


def test_the_carrier_state_of_each_link_is_parsed_from_a_datagram() -> None:
    datagram = message(RTM_NEWLINK, 4, 0x1 | IFF_LOWER_UP, b"abc") + message(RTM_NEWLINK, 7, 0x1)
    assert carriers(datagram) == {4: True, 7: False}


def test_the_last_message_about_a_link_determines_its_carrier_state() -> None:
    assert carriers(message(RTM_NEWLINK, 4, IFF_LOWER_UP) + message(RTM_NEWLINK, 4, 0)) == {4: False}


def test_messages_other_than_rtm_newlink_are_ignored() -> None:
    assert carriers(message(RTM_NEWLINK + 1, 4, IFF_LOWER_UP)) == {}
