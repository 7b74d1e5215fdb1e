# SPDX-License-Identifier: GPL-3.0-or-later
"""A ctypes binding of libnftables. firewalld installs the library, but not the `nft` command."""

import ctypes
import re
import socket
import sys
from typing import Optional

from cloudvip.base import process
from cloudvip.base.netcopy import messages, tables
from cloudvip.base.netlink import NETLINK_NETFILTER
from cloudvip.base.process import ProcessError

# Output flags. TERSE omits the elements of named sets, and STATELESS the values of counters.
STATELESS = 1 << 2
HANDLES = 1 << 3
JSON = 1 << 4
TERSE = 1 << 11
# From the kernel's nf_tables.h: the request for rules, and the attributes of a rule, an expression and a counter.
_GET_RULES = 0xA07
_INET = bytes((1, 0, 0, 0))
_TABLE = 1
_CHAIN = 2
_EXPRESSIONS = 4
_NAME = 1
_DATA = 2
_PACKETS = 2
_LISTER = """
import ctypes, sys
library = ctypes.CDLL("libnftables.so.1")
library.nft_ctx_new.restype = ctypes.c_void_p
context = ctypes.c_void_p(library.nft_ctx_new(0))
library.nft_ctx_output_set_flags(context, int(sys.argv[1]))
sys.exit(library.nft_run_cmd_from_buffer(context, sys.stdin.buffer.read()))
"""


class Nftables:
    """A libnftables context with its own netlink connection. Raises OSError if the node has no nftables.

    SELinux denies that connection to a confined administrator, such as sysadm_t. The commands then go to `nft`, which
    runs in a domain of its own.
    """

    def __init__(self) -> None:
        library = self._library = ctypes.CDLL("libnftables.so.1")
        self._context: Optional[ctypes.c_void_p] = None
        try:
            # The library ends the whole process if it cannot create this socket.
            socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER).close()
        except PermissionError:
            return
        library.nft_ctx_new.restype = ctypes.c_void_p
        library.nft_ctx_get_output_buffer.restype = library.nft_ctx_get_error_buffer.restype = ctypes.c_char_p
        self._context = ctypes.c_void_p(library.nft_ctx_new(0))
        library.nft_ctx_buffer_output(self._context)
        library.nft_ctx_buffer_error(self._context)

    def run(self, commands: str, flags: int) -> str:
        """Run nft commands as one atomic transaction, and return their output. Raises ProcessError."""
        if not self._context:
            return _run_command(commands, flags)
        self._library.nft_ctx_output_set_flags(self._context, flags)
        failed = self._library.nft_run_cmd_from_buffer(self._context, commands.encode("utf-8"))
        output: bytes = self._library.nft_ctx_get_output_buffer(self._context) or b""
        errors: bytes = self._library.nft_ctx_get_error_buffer(self._context) or b""
        if failed:
            raise ProcessError("nftables: " + errors.decode("utf-8", "replace").partition("\n")[0])
        return output.decode("utf-8", "replace")

    def close(self) -> None:
        """Close the connection. The kernel then deletes the tables that this connection owns."""
        if self._context:
            self._library.nft_ctx_free(self._context)


def list_foreign_table(table: str) -> str:
    """Return a table's rules with their handles. Raises ProcessError.

    A child process lists them. The library may crash on what a newer release of it has made, as in a container.
    """
    argv = [sys.executable, "-IS", "-c", _LISTER, str(HANDLES | STATELESS | TERSE)]
    return process.run(argv, f"list table {table}".encode("utf-8", "surrogateescape")).decode("utf-8", "replace")


def listed_rule(listing: str, handle: int) -> str:
    """Return a rule of the result of list_foreign_table(), or an empty text."""
    found = re.search(rf"(?m)^\t\t(.*) # handle {handle}$", listing)
    return found[1] if found else ""


def generation() -> Optional[int]:
    """Return the number that the kernel raises with every change of any table; None if it does not tell."""
    try:
        number = tables.generation()
    except OSError:
        return None
    return messages.as_number(number) if number else None


def counted_packets(inet_table: str, chain: str) -> int:
    """Return the sum of the counters in a chain's rules. Raises OSError.

    To list one chain, nft would first read all sets of its table.
    """
    request = _INET + messages.name(_TABLE, inet_table) + messages.name(_CHAIN, chain)
    total = 0
    for rule in messages.dump(NETLINK_NETFILTER, _GET_RULES, request):
        for _kind, data in messages.entries(messages.values(rule[4:])[_EXPRESSIONS]):
            expression = messages.values(data)
            if messages.as_name(expression[_NAME]) == "counter":
                total += messages.as_number(messages.values(expression[_DATA])[_PACKETS])
    return total


def _run_command(commands: str, flags: int) -> str:
    argv = ["nft", *(["--terse"] if flags & TERSE else [])]
    if flags & JSON:
        # With --json, nft would expect JSON on its standard input.
        return process.run([*argv, "--json", commands]).decode("utf-8", "replace")
    return process.run([*argv, "--file", "-"], commands.encode("utf-8") + b"\n").decode("utf-8", "replace")
