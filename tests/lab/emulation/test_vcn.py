# SPDX-License-Identifier: GPL-3.0-or-later
"""The emulated VCN delivers packets according to the API's state, unlike a bridge, which learns from the packets."""

from __future__ import annotations

import functools
import socket
import threading
import time
from collections.abc import Iterator

import oci
import pytest

from lab import paths
from lab.fabric import ns
from lab.probe import NS_PER_MS
from tests.lab.oci.story import configure_vnics_by_hand
from tests.lab.support.lab import Lab, wait_until
from tests.lab.support.traffic import ask

VIP = "10.0.0.4"


@pytest.fixture(scope="module", autouse=True)
def _bare_routers(lab):
    lab.up("--topology", "vrouters")
    configure_vnics_by_hand(lab)


def vnic(lab: Lab, node: str) -> str:
    """The VNIC of a node in POD 1."""
    return next(v.vnic_id for v in lab.control.status().node(node).vnics if v.interface == "ens5")


@pytest.fixture
def network(lab: Lab) -> oci.core.VirtualNetworkClient:
    return lab.network()


@pytest.fixture
def vip(lab: Lab, network: oci.core.VirtualNetworkClient) -> Iterator[str]:
    """The OCID of a reserved address that is assigned to vr1, but configured on the interfaces of all nodes."""
    details = oci.core.models.CreatePrivateIpDetails(vnic_id=vnic(lab, "vr1"), ip_address=VIP, lifetime="RESERVED")
    created = network.create_private_ip(details).data
    for node in ("vr1", "vr2", "vr3"):
        lab.sh(node, f"ip address add {VIP}/32 dev ens5")
    yield created.id
    for node in ("vr1", "vr2", "vr3"):
        lab.sh(node, f"ip address del {VIP}/32 dev ens5")
    network.delete_private_ip(created.id)


def move(network: oci.core.VirtualNetworkClient, private_ip: str, vnic_id: str) -> None:
    network.update_private_ip(private_ip, oci.core.models.UpdatePrivateIpDetails(vnic_id=vnic_id))


def test_an_address_that_no_api_call_assigned_is_unreachable(lab: Lab) -> None:
    lab.sh("vr1", "ip address add 10.0.0.9/32 dev ens5")
    try:
        assert ask("pod1-client", "10.0.0.5") == "vr1"
        assert ask("pod1-client", "10.0.0.9") is None
    finally:
        lab.sh("vr1", "ip address del 10.0.0.9/32 dev ens5")


@pytest.mark.usefixtures("vip")
def test_gratuitous_arp_moves_nothing(lab: Lab) -> None:
    assert ask("pod1-client", VIP) == "vr1"
    # Send a gratuitous ARP request and reply for the VIP with Python, because a cloud's image has no arping.
    lab.sh(
        "vr2",
        f"""python3 -c '
import socket
mac = bytes.fromhex(open("/sys/class/net/ens5/address").read().strip().replace(":", ""))
vip = socket.inet_aton("{VIP}")
s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
s.bind(("ens5", 0))
for op in (1, 2):
    arp = bytes.fromhex("0001080006040000")[:7] + bytes([op]) + mac + vip + (bytes(6) if op == 1 else mac) + vip
    for _ in range(5):
        s.send(b"\\xff" * 6 + mac + b"\\x08\\x06" + arp)
'""",
    )
    assert [ask("pod1-client", VIP) for _ in range(5)] == ["vr1"] * 5


def test_a_foreign_source_is_dropped_unless_the_vnic_may_forward(
    lab: Lab, network: oci.core.VirtualNetworkClient
) -> None:
    receiver = ns.socket_in(paths.client_netns("pod1-client"), socket.AF_INET, socket.SOCK_DGRAM)
    receiver.bind(("0.0.0.0", 9999))
    receiver.settimeout(0.5)
    send = 'import socket; s=socket.socket(2,2); s.bind(("{0}",0)); s.sendto(b"{1}",("10.0.0.10",9999))'

    def spoof(word: str, source: str) -> bytes | None:
        lab.sh("vr1", f"python3 -c '{send.format(source, word)}'")
        try:
            return receiver.recv(100)
        except TimeoutError:
            return None

    # An unused address of the ISV's network, which the POD's security list admits.
    lab.sh("vr1", "ip address add 172.20.136.27/32 dev ens5")
    update = oci.core.models.UpdateVnicDetails
    try:
        assert spoof("own", "10.0.0.5") == b"own"
        assert spoof("foreign", "172.20.136.27") is None
        network.update_vnic(vnic(lab, "vr1"), update(skip_source_dest_check=True))
        assert spoof("allowed", "172.20.136.27") == b"allowed"
    finally:
        network.update_vnic(vnic(lab, "vr1"), update(skip_source_dest_check=False))
        lab.sh("vr1", "ip address del 172.20.136.27/32 dev ens5")
        receiver.close()


@pytest.mark.timed
def test_a_moved_address_is_delivered_to_the_new_vnic_at_once_and_never_to_both(
    lab: Lab, network: oci.core.VirtualNetworkClient, vip: str
) -> None:
    client = ns.socket_in(paths.client_netns("pod1-client"), socket.AF_INET, socket.SOCK_DGRAM)
    client.settimeout(0.2)
    answers: dict[int, list[str]] = {}
    sent: list[tuple[int, int]] = []
    done = threading.Event()

    def send(turn: int) -> int:
        sent.append((turn, time.monotonic_ns()))
        client.sendto(str(len(sent)).encode(), (VIP, 7))
        return len(sent)

    def receive() -> None:
        while not done.is_set():
            try:
                number, host = client.recv(100).decode().split()
            except TimeoutError:
                continue
            answers.setdefault(int(number), []).append(host)

    receiver = threading.Thread(target=receive)
    receiver.start()
    after_move: list[tuple[int, str]] = []
    began = time.monotonic_ns()
    for turn, target in enumerate(["vr2", "vr3", "vr1"] * 4):
        mover = threading.Thread(target=move, args=(network, vip, vnic(lab, target)))
        mover.start()
        while mover.is_alive():
            send(turn)
            mover.join(0.001)
        number = send(turn)
        after_move.append((number, target))
        wait_until("an answer to the first packet after the move", functools.partial(answers.get, number), 2)
    done.set()
    receiver.join()
    client.close()
    assert all(answers[n] == [target] for n, target in after_move)
    assert [n for n, hosts in answers.items() if len(hosts) > 1] == []
    moved = [event["t"] for event in lab.control.events(began) if event["kind"] == "moved"]
    assert len(moved) == len(after_move)
    # The source check drops an answer that the old holder sends at the moment of the move.
    lost = [moved[turn] - at for number, (turn, at) in enumerate(sent, 1) if number not in answers]
    assert [before for before in lost if not 0 < before < 100 * NS_PER_MS] == []
