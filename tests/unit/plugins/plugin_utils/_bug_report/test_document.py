# SPDX-License-Identifier: GPL-3.0-or-later
"""The sections of a bug report, and the limits on its size."""

from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report import contents, document
from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report.document import Section, render
from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report.pseudonyms import Pseudonyms
from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report.sources import CALLS, DOCTOR, VERDICT


def section(title, outputs, cloud=None):
    node = contents.NodeReport(
        "n1", outputs={source.name: {"rc": 0, "stdout": text, "stderr": ""} for source, text in outputs}
    )
    return dict(contents.sections({}, "", [contents.ClusterReport("web", [node], cloud=cloud or {})]))[title]


def test_a_report_has_a_bounded_size_and_keeps_both_ends_of_each_section(monkeypatch):
    monkeypatch.setattr(document, "LARGEST_REPORT", 20_000)
    journal = "\n".join(f"line {number} of 10.0.0.4" for number in range(1000))

    text = render("report", [Section(f"node {number}", journal) for number in range(10)], (), Pseudonyms())

    assert len(text) <= 20_000
    assert [text.count(part) for part in ("line 0 of net1.4", " lines left out]", "line 999 of net1.4")] == [10] * 3


def test_a_long_line_is_cut_without_leaving_half_of_a_secret_or_of_an_address():
    lines = [f"{'.' * length} hush-hush 10.20.30.40" for length in range(1975, 2000)]

    text = render("report", [Section("journal", "\n".join(lines))], ["hush-hush"], Pseudonyms())

    assert ("[cut]" in text, "hush" in text, "10.2" in text) == (True, False, False)


def test_a_bug_report_lists_the_failed_cloud_api_calls_of_the_controller_and_the_nodes():
    failed = [
        'operation=claim outcome=success retried="UpdatePrivateIp: 429 TooManyRequests (request-id 4C1F)"',
        'operation=claim problem="UpdatePrivateIp: 404 NotAuthorizedOrNotFound (opc-request-id 77A0)"',
        'operation=audit problem="DescribeRouteTables: ec2.example.com: The read operation timed out"',
    ]
    others = ["operation=claim outcome=success requests=9B", "notify example.com: [Errno 111] Connection refused"]
    call = {"operation": "GetVnic", "status": 401, "code": "NotAuthenticated", "request_id": "AB12"}
    outputs = [(CALLS, "\n".join([*others, *failed])), (DOCTOR, "failure ReplaceRoute: 403 UnauthorizedOperation")]

    assert section("Cluster web: failed calls", outputs, {"failed_calls": [call]}).splitlines() == [
        "controller: GetVnic: 401 NotAuthenticated (request-id AB12)",
        *(f"n1: {line}" for line in failed),
        "n1: failure ReplaceRoute: 403 UnauthorizedOperation",
    ]


def test_an_incomplete_node_status_breaks_only_the_health_summary_of_a_bug_report():
    outputs = [(VERDICT, '{"engine": "pacemaker"}'), (DOCTOR, "all is well")]

    assert section("Cluster web: verdict", outputs).startswith("Unexpected KeyError: 'groups'")
    assert section("Node n1: doctor", outputs) == "all is well"
