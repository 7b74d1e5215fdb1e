# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduce what the firewall has counted to the part that decides about a packet: whether a quota is used up.

The counts themselves would make each reading of the rules differ. The numbers are those of the kernel's nf_tables.h and
nfnetlink_acct.h.
"""

import contextlib
import os
from typing import Container, List, Tuple

from cloudvip.base.netcopy import messages
from cloudvip.base.netcopy.messages import (
    CREATE,
    NESTED,
    NETFILTER,
    as_name,
    as_number,
    attribute,
    entries,
    only,
    values,
)

# The expressions and objects that only count.
COUNTING = ("counter", "last")
# The attributes of `dynset` with the expressions that it gives a new element.
_OF_DYNSET = (7, 10)
_LIMIT = 1
_FLAGS = 2
_CONSUMED = 4
_DEPLETED = 0x2
_NEW_ACCOUNT = 0x700
_GET_ACCOUNT = 0x701
_ACCOUNT_NAME = 1
_PACKETS = 2
_BYTES = 3
_ACCOUNT_FLAGS = 5
_QUOTA = 6
_OVER_QUOTA = 0x4


def decode(expression: bytes) -> Tuple[str, bytes]:
    """Return the name of a listed expression, and its attributes without its counts."""
    found = values(expression)
    name = as_name(found[1])
    return name, settled(name, found.get(2, b""))


def with_settled(attributes: bytes, kinds: Container[int], one: int, several: int) -> bytes:
    """Return the attributes of some types. one, several: the types with expressions, which lose their counts."""
    found = []
    for flagged, value in entries(attributes):
        kind = flagged & ~NESTED
        if kind == one:
            found.append(attribute(flagged, _settled_expression(value)))
        elif kind == several:
            listed = (attribute(NESTED | 1, _settled_expression(each)) for _kind, each in entries(value))
            found.append(attribute(flagged, b"".join(listed)))
        elif kind in kinds:
            found.append(attribute(flagged, value))
    return b"".join(found)


def settled(kind: str, data: bytes) -> bytes:
    """Return the attributes of an expression or an object without its counts."""
    if kind in COUNTING:
        return b""
    if kind == "dynset":
        return with_settled(data, values(data), *_OF_DYNSET)
    if kind != "quota":
        return data
    found = values(data)
    flags = as_number(found[_FLAGS])
    consumed = attribute(_CONSUMED, found[_LIMIT]) if flags & _DEPLETED else b""
    # The kernel lists this flag, but refuses it.
    return only(data, (_LIMIT,)) + messages.number(_FLAGS, flags & ~_DEPLETED) + consumed


def read_accounts() -> List[bytes]:
    """Return the objects to which iptables' `-m nfacct` refers, as kube-proxy's rules do. Raises CopyError."""
    with messages.step("read the objects of nfacct"):
        # Asking for them would load their kernel module.
        if not _has_match("nfacct"):
            return []
        return [_settled_account(body[4:]) for body in messages.dump(NETFILTER, _GET_ACCOUNT, bytes(4))]


def make_accounts(accounts: List[bytes]) -> None:
    """Raises CopyError."""
    for account in accounts:
        what = f"the nfacct object {as_name(values(account)[_ACCOUNT_NAME])}"
        messages.create(NETFILTER, [(_NEW_ACCOUNT, CREATE, bytes(4) + account)], what)


def _settled_expression(expression: bytes) -> bytes:
    name, data = decode(expression)
    return messages.name(1, name) + attribute(NESTED | 2, data)


def _has_match(name: str) -> bool:
    """Return whether a match of iptables is loaded, or built into the kernel."""
    with contextlib.suppress(FileNotFoundError), open("/proc/thread-self/net/ip_tables_matches", "rb") as stream:
        return name.encode() in stream.read().split()
    return os.path.exists("/sys/module/xt_" + name)


def _settled_account(listed: bytes) -> bytes:
    found = values(listed)
    account = only(listed, (_ACCOUNT_NAME, _QUOTA))
    flags = as_number(found.get(_ACCOUNT_FLAGS, b""))
    if flags:
        account += messages.number(_ACCOUNT_FLAGS, flags & ~_OVER_QUOTA)
    if flags & _OVER_QUOTA:
        account += attribute(_PACKETS, found[_QUOTA]) + attribute(_BYTES, found[_QUOTA])
    return account
