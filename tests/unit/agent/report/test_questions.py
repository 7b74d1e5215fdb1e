# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of `cloudvip explain`, as people type them."""

import pytest
from cloudvip.core.router.settings import Routing
from cloudvip.report.explain.question import questions


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (("192.0.2.1", "192.0.2.2:443", ""), "TCP from 192.0.2.1 to 192.0.2.2:443"),
        (("192.0.2.1", "192.0.2.2:53", "udp"), "UDP from 192.0.2.1 to 192.0.2.2:53"),
        (("192.0.2.1", "192.0.2.2", ""), "ICMP from 192.0.2.1 to 192.0.2.2"),
        (("2001:DB8::1", "[2001:db8::0:2]:443", ""), "TCP from 2001:db8::1 to [2001:db8::2]:443"),
        (("2001:db8::1", "2001:db8::2:443", ""), "ICMP from 2001:db8::1 to 2001:db8::2:443"),
    ],
)
def test_the_arguments_name_one_connection(arguments, expected):
    assert [str(each) for each in questions(*arguments, "", Routing(), [])] == [expected]


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (("192.0.2.1", "192.0.2.2:https"), "expected a port from 1 to 65535"),
        (("192.0.2.1", "192.0.2.2:65536"), "expected a port from 1 to 65535"),
        (("192.0.2.1", "192.0.2.2", "--protocol", "udp"), "expected a port with udp"),
        (("192.0.2.1", "192.0.2.2:80", "--protocol", "ICMP"), "expected no port with icmp"),
        (("192.0.2.0/24", "192.0.2.2:80"), "expected an address, or the name of"),
        (("192.0.2.1", "[2001:db8::2]:80"), "expected two addresses of IPv4"),
        (("192.0.2.1", "192.0.2.2:80", "--interface", "eth9"), "expected one of"),
    ],
)
@pytest.mark.usefixtures("root")
def test_a_wrong_argument_is_refused_with_its_cause(bench, arguments, expected):
    code, output, errors = bench.cloudvip("explain", *arguments)

    assert (code, output, expected in errors) == (2, "", True)
