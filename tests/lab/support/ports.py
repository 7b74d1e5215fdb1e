# SPDX-License-Identifier: GPL-3.0-or-later
"""Web servers on the nodes, for the tests of a VIP's `ports`. Each page is the name of its node."""

import http.client
import socket

from lab import paths
from lab.fabric import ns
from tests.lab.support.lab import wait_until

NAMED, UNNAMED = 80, 81


def fetch(client, address, port=NAMED, page="/hostname"):
    """Return the page that a client gets at this address, or None."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    connection = http.client.HTTPConnection(address, port)
    with ns.socket_in(paths.client_netns(client), family, socket.SOCK_STREAM) as connection.sock:
        connection.sock.settimeout(1)
        try:
            connection.sock.connect((address, port))
            connection.request("GET", page)
            return connection.getresponse().read().decode().strip()
        except OSError:
            return None


def start_servers(cluster):
    """Have all nodes listen at both ports, until their next boot."""
    for port in (NAMED, UNNAMED):
        listens = f"ss -Hltn sport = {port} | grep -q ."
        cluster.everywhere(f"{listens} || systemd-run python3 -m http.server {port} --bind :: --directory /etc")
        wait_until("the web servers", lambda port=port: all(cluster.everywhere(f"ss -Hltn sport = {port}")))


def assert_only_the_named_port_is_served(client, address, node):
    wait_until(f"the page of {node} at {address}", lambda: fetch(client, address) == node)
    assert fetch(client, address, UNNAMED) is None
