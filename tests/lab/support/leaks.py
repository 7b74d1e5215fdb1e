# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the packets that reach a customer from another one, or from the vendor without SNAT."""

import contextlib
import itertools
import socket
import threading
from dataclasses import dataclass

from lab import paths
from lab.fabric import ns

CUSTOMER, VIP = ("172.16.2.10", 9000), "10.0.0.4"


@dataclass
class Leaks:
    between_customers: int = 0
    untranslated: int = 0
    translated: int = 0


@contextlib.contextmanager
def counting_leaks():
    """A customer and the vendor each send about 500 packets a second during the block."""
    leaks, done = Leaks(), threading.Event()
    with contextlib.ExitStack() as stack:

        def opened(client):
            return stack.enter_context(ns.socket_in(paths.client_netns(client), socket.AF_INET, socket.SOCK_DGRAM))

        listener, senders = opened("customer2"), {client: opened(client) for client in ("customer1", "vendor")}
        listener.bind(CUSTOMER)

        def work():
            for client in itertools.cycle(senders):
                senders[client].sendto(client.encode(), CUSTOMER)
                with contextlib.suppress(BlockingIOError):
                    while True:
                        sender, (source, _) = listener.recvfrom(64, socket.MSG_DONTWAIT)
                        leaks.between_customers += sender != b"vendor"
                        leaks.untranslated += sender == b"vendor" and source != VIP
                        leaks.translated += sender == b"vendor" and source == VIP
                if done.wait(0.001):
                    return

        thread = threading.Thread(target=work)
        thread.start()
        stack.callback(thread.join)
        stack.callback(done.set)
        yield leaks
