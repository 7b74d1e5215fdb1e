# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTML report of a failover: its contents, and the escaping of untrusted text."""

from __future__ import annotations

from dataclasses import replace
from html.parser import HTMLParser

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.page import (
    Failover,
    HolderPeriod,
    JournalLine,
    Lane,
    is_decision,
    page,
    verdict,
)

from tests.unit.page.failovers import HOSTILE, failover


class Parsed(HTMLParser):
    """The elements of a page with their attributes, and its text."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.elements: list[tuple[str, dict[str, str | None]]] = []
        self.text = ""
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.elements.append((tag, dict(attrs)))

    def handle_data(self, data: str) -> None:
        self.text += data

    def values(self, name: str) -> list[str]:
        return [value for _, attributes in self.elements if (value := attributes.get(name))]


@pytest.mark.parametrize(
    ("seen", "said"),
    [
        (failover(), "The VIPs moved from vr1 to vr2, and clients got no answer for 3400 ms at most."),
        (failover(0), "The VIPs moved from vr1 to vr2, and every packet was answered."),
        (failover(14_000), "The VIPs moved from vr1 to vr2, and clients got no answer for 14.0 s at most."),
        (
            replace(failover(45), resolution=558),
            "The VIPs moved from vr1 to vr2, and how long clients got no answer is unknown: "
            "packets were up to 558 ms apart.",
        ),
        (
            replace(
                failover(),
                lanes=(
                    Lane(
                        "web",
                        "10.0.0.4",
                        (),
                        (HolderPeriod("vr1", -9, 9), HolderPeriod("vr2", 9, 50), HolderPeriod("vr1", 50, 90)),
                    ),
                ),
            ),
            "The VIPs moved and came back, and every packet was answered.",
        ),
        (failover(ends=False), "Not everything came back: no answer from web."),
        (
            replace(failover(), lanes=(Lane("web", "10.0.0.4", (), (HolderPeriod("vr1", -2000, 9000),)),)),
            "No VIP moved, and every packet was answered.",
        ),
    ],
)
def test_the_html_report_summarises_each_kind_of_failover_in_one_sentence(seen: Failover, said: str) -> None:
    assert verdict(seen) == said
    for failovers in ([seen], [seen, seen]):
        text = Parsed(page("Drill", failovers)).text
        assert said in text
        assert "2023-11-14 22:13:20 UTC" in text


def test_the_html_report_names_a_problem_of_the_failover_and_shows_a_warning() -> None:
    text = Parsed(page("Drill", [failover(problems=("vr1 did not come back",))])).text

    assert "Not all is well" in text
    assert "vr1 did not come back" in text


def test_text_from_inventories_and_journals_is_escaped() -> None:
    seen = failover(name=HOSTILE, problems=(HOSTILE,))
    seen = replace(
        seen,
        what=HOSTILE,
        facts=(HOSTILE,),
        journal=(JournalLine(5, HOSTILE, HOSTILE, HOSTILE),),
        lanes=(*seen.lanes, Lane("x", HOSTILE, (), (HolderPeriod(HOSTILE, 0, 9000),))),
    )

    for failovers in ([seen], [seen, seen]):
        parsed = Parsed(page(HOSTILE, failovers))

        assert {tag for tag, _ in parsed.elements}.isdisjoint({"script", "img"})
        assert {name for _, attributes in parsed.elements for name in attributes if name.startswith("on")} == set()
        assert parsed.text.count(HOSTILE) > 5


def test_the_page_loads_no_external_resources_and_every_link_has_a_target() -> None:
    parsed = Parsed(page("Campaign", [failover(), failover()]))

    links = parsed.values("href")
    assert len(links) == 4
    assert {link[1:] for link in links} <= set(parsed.values("id"))
    assert parsed.values("src") == []
    assert "default-src 'none'" in parsed.values("content")[1]


def test_an_html_report_of_several_failovers_expands_only_the_failed_ones() -> None:
    parsed = Parsed(page("Campaign", [failover(), failover(ends=False), failover(500)]))

    assert "1 of 3 ended badly. The longest outage that ended took 3400 ms." in parsed.text
    assert ["open" in attributes for tag, attributes in parsed.elements if tag == "details"] == [False, True, False]


@pytest.mark.parametrize(
    ("program", "text", "is_one"),
    [
        ("corosync", "[TOTEM ] A new membership (2.3) was formed. Members left: 1", True),
        ("corosync", "[KNET  ] link: host: 1 link: 0 is down", False),
        ("corosync", "[QUORUM] Sync members[2]: 2 3", False),
        ("pacemaker-controld", "notice: Node vr1 state is now lost", True),
        ("pacemaker-based", "notice: Node vr1 state is now lost", False),
        ("pacemaker-controld", "notice: Result of monitor operation for cloudvip-main on vr2: ok", False),
        ("pacemaker-controld", "notice: Result of monitor operation for cloudvip-main on vr2: error", True),
        ("pacemaker-schedulerd", "notice: Actions: Start cloudvip-main ( vr2 )", True),
        ("cloudvip", "operation=claim group=main outcome=success", True),
        ("Keepalived_vrrp", "(main) Entering MASTER STATE", True),
        ("pacemaker-controld", "Result of start operation for cloudvip-main on vr2: ok", True),
        ("sshd", "operation=claim", False),
    ],
)
def test_only_journal_lines_about_membership_failures_or_takeovers_are_classed_as_cluster_decisions(
    program: str, text: str, is_one: bool
) -> None:
    assert is_decision(program, text) is is_one
