# SPDX-License-Identifier: GPL-3.0-or-later
"""Netlink requests. The copy is made of the kernel's own descriptions, so that no text has to be parsed."""

import contextlib
import os
import socket
import struct
from typing import Callable, Container, Dict, Iterable, Iterator, List, Optional, Sequence, Tuple

from cloudvip.base import crash
from cloudvip.base.process import ProcessError

ROUTE = 0
NETFILTER = 12
# Flags of a request, and of an attribute's type.
CREATE = 0x400
APPEND = 0x800
NESTED = 0x8000
BIG_ENDIAN = 0x4000
_REQUEST = 0x1
_DUMP = 0x300
_ERROR = 2
_DONE = 3
_HEADER = struct.Struct("=IHHII")
_ATTRIBUTE = struct.Struct("=HH")
# The socket options SO_SNDBUFFORCE and SO_RCVBUFFORCE, and their bytes.
_BUFFER_OPTIONS = (32, 33)
_BUFFER = 64 << 20
# The level and the name of the socket option NETLINK_GET_STRICT_CHK.
_STRICT_OPTION = (270, 12)
_SECONDS = 10.0

# A message's type, flags and body.
Request = Tuple[int, int, bytes]


class CopyError(Exception):
    """The copy cannot be made, so nothing is known."""


@contextlib.contextmanager
def step(what: str) -> Iterator[None]:
    """Turn any exception into a CopyError that names its cause. what: words that continue "cannot"."""
    try:
        yield
    except CopyError:
        raise
    except OSError as error:
        raise CopyError(f"cannot {what}: {error.strerror or 'the kernel does not answer'}") from error
    except ProcessError as error:
        raise CopyError(f"cannot {what}: {error}") from error
    except Exception as error:
        raise CopyError(f"cannot {what}: {crash.report(error)}") from error


def attribute(kind: int, value: bytes) -> bytes:
    return _ATTRIBUTE.pack(4 + len(value), kind) + value + bytes(-len(value) % 4)


def number(kind: int, value: int) -> bytes:
    """Return an attribute of netfilter with a number of 32 bits."""
    return attribute(kind, struct.pack("!I", value & 0xFFFFFFFF))


def name(kind: int, value: str) -> bytes:
    return attribute(kind, os.fsencode(value) + b"\0")


def entries(data: bytes) -> Iterator[Tuple[int, bytes]]:
    """Yield the type, with its flags, and the value of each attribute."""
    offset = 0
    while offset < len(data):
        length, kind = _ATTRIBUTE.unpack_from(data, offset)
        yield kind, data[offset + 4 : offset + length]
        offset += max(4, length + 3 & ~3)


def values(data: bytes) -> Dict[int, bytes]:
    return {kind & 0x3FFF: value for kind, value in entries(data)}


def only(data: bytes, kinds: Container[int]) -> bytes:
    """Return the attributes of these types. The kernel describes more than it accepts, such as handles and counts."""
    return b"".join(attribute(kind, value) for kind, value in entries(data) if kind & 0x3FFF in kinds)


def as_number(value: bytes) -> int:
    return int.from_bytes(value, "big")


def as_name(value: bytes) -> str:
    return os.fsdecode(value.partition(b"\0")[0])


def enlarge(channel: socket.socket) -> None:
    for option in _BUFFER_OPTIONS:
        with contextlib.suppress(OSError):
            channel.setsockopt(socket.SOL_SOCKET, option, _BUFFER)


def split(data: bytes) -> Iterator[Tuple[int, int, bytes]]:
    """Yield the type, the sequence number and the body of each message."""
    offset = 0
    while offset < len(data):
        length, kind, _flags, sequence, _port = _HEADER.unpack_from(data, offset)
        yield kind, sequence, data[offset + _HEADER.size : offset + length]
        offset += length + 3 & ~3


def dump(protocol: int, kind: int, body: bytes, is_filtered: bool = False) -> Iterator[bytes]:
    """Yield the bodies of a listing. The kernel makes it only as far as it is read. Raises OSError.

    is_filtered: the request's attributes select routes, if the kernel can do that.
    """
    with _open(protocol) as channel:
        if is_filtered:
            with contextlib.suppress(OSError):
                channel.setsockopt(*_STRICT_OPTION, 1)
        channel.send(_encode([(kind, _DUMP, body)]))
        while True:
            for answer_kind, _sequence, answer in split(channel.recv(1 << 16)):
                if answer_kind not in (_ERROR, _DONE):
                    yield answer
                elif _error_of(answer):
                    raise OSError(_error_of(answer), os.strerror(_error_of(answer)))
                else:
                    return


def send(protocol: int, requests: Sequence[Request]) -> Tuple[Dict[int, int], Dict[int, bytes]]:
    """Send requests at once. Return the error numbers and the answers, by the requests' indexes. Raises OSError."""
    errors: Dict[int, int] = {}
    answers: Dict[int, bytes] = {}
    if not requests:
        return errors, answers
    with _open(protocol) as channel:
        # The kernel has answered when this returns.
        channel.send(_encode(requests))
        for kind, index, body in (message for data in pending(channel) for message in split(data)):
            if kind != _ERROR:
                answers[index] = body
            elif _error_of(body):
                errors[index] = _error_of(body)
    return errors, answers


def create(
    protocol: int, requests: Sequence[Request], what: str, part_of: Optional[Callable[[int], str]] = None
) -> None:
    """Send requests that all have to succeed. Raises CopyError.

    what: the thing that they copy. part_of: returns a closer name for a request, by its index.
    """
    with step(f"copy {what}"):
        errors, _answers = send(protocol, requests)
        if errors:
            first = min(errors)
            raise CopyError(f"cannot copy {part_of(first) if part_of else what}: {os.strerror(errors[first])}")


def pending(channel: socket.socket) -> List[bytes]:
    """Return what a socket has received so far."""
    found = []
    channel.setblocking(False)
    with contextlib.suppress(BlockingIOError):
        while True:
            found.append(channel.recv(1 << 16))
    return found


def _open(protocol: int) -> socket.socket:
    channel = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, protocol)
    channel.settimeout(_SECONDS)
    enlarge(channel)
    return channel


def _encode(requests: Iterable[Request]) -> bytes:
    return b"".join(
        _HEADER.pack(_HEADER.size + len(body), kind, _REQUEST | flags, index, 0) + body
        for index, (kind, flags, body) in enumerate(requests)
    )


def _error_of(body: bytes) -> int:
    return -int(struct.unpack_from("=i", body)[0])
