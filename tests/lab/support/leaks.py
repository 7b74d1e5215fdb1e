# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the packets that reach a customer from another one, or from the vendor without SNAT."""

import contextlib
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


def udp_socket(client):
    return ns.socket_in(paths.client_netns(client), socket.AF_INET, socket.SOCK_DGRAM)


def waiting(listener):
    """Yield the data and the source of each datagram that has arrived."""
    with contextlib.suppress(BlockingIOError):
        while True:
            data, (source, _port) = listener.recvfrom(64, socket.MSG_DONTWAIT)
            yield data, source


@contextlib.contextmanager
def repeating(step):
    """Call `step` about 500 times a second during the block."""
    done = threading.Event()

    def work():
        while not done.wait(0.002):
            step()

    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


@contextlib.contextmanager
def counting_leaks():
    """A customer and the vendor keep sending to another customer during the block."""
    leaks = Leaks()
    with udp_socket("customer2") as listener, udp_socket("customer1") as customer, udp_socket("vendor") as vendor:
        listener.bind(CUSTOMER)

        def exchange():
            customer.sendto(b"customer", CUSTOMER)
            vendor.sendto(b"vendor", CUSTOMER)
            for sender, source in waiting(listener):
                leaks.between_customers += sender != b"vendor"
                leaks.untranslated += sender == b"vendor" and source != VIP
                leaks.translated += sender == b"vendor" and source == VIP

        with repeating(exchange):
            yield leaks
