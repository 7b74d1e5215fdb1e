# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether this node would take over. `cloudvip status`, `cloudvip doctor` and the metrics share this verdict."""

from typing import Any, Dict, List, NamedTuple, Optional, Tuple

from cloudvip.base.findings import DEFECT, FAILED_BEFORE, MISSING, UNTESTED, Finding, Level

# The subject of findings about the engine. A run ignores them until it has installed and started the engine.
ENGINE = "cluster"
WOULD_NOT = "this node would not take over: "
# Values of Finding.kind, in addition to the kinds of the engine's obstacles.
NO_ENGINE = "no engine"
UNKNOWN = "unknown"
CHECK = "check"
NOT_FORWARDING = "not forwarding"
# The node could claim some VIPs, but not serve their clients. NOT_FORWARDING is a special case of this.
UNSERVED = "unserved"
# A lost VIP, or a service that could not start. That needs an alert however many other nodes are ready.
BROKEN = "broken"


class VerdictReason(NamedTuple):
    """A reason why a node would not take over. groups, vips: see Finding."""

    text: str
    remedy: str = ""
    temporary: bool = False
    kind: str = ""
    groups: Tuple[str, ...] = ()
    vips: Tuple[str, ...] = ()

    def concerns(self, group: str) -> bool:
        return not self.groups or group in self.groups

    def __str__(self) -> str:
        return f"{self.text} ({'; '.join(self.remedy.splitlines())})" if self.remedy else self.text


class NodeVerdict(NamedTuple):
    """This node's readiness for a takeover, derived from the findings of doctor.examine()."""

    findings: List[Finding]

    @property
    def failures(self) -> List[Finding]:
        """Return the findings that would prevent a takeover."""
        return [finding for finding in self.findings if finding.level is Level.FAILURE]

    @property
    def missing(self) -> List[Finding]:
        """Return the findings about missing cloud objects. They affect all nodes alike, and prevent no takeover."""
        return [finding for finding in self.findings if finding.kind == MISSING]

    @property
    def defects(self) -> List[Finding]:
        """Return the findings that need repair but do not prevent a takeover."""
        return [finding for finding in self.findings if finding.kind in (DEFECT, FAILED_BEFORE)]

    @property
    def has_failed_before(self) -> bool:
        """Return whether a claim or an essential service has failed here, and has not succeeded since."""
        return any(finding.kind == FAILED_BEFORE for finding in self.findings)

    @property
    def untested(self) -> List[Finding]:
        """Return the findings about the needs of a takeover that have neither passed nor failed."""
        return [finding for finding in self.findings if finding.kind == UNTESTED]

    @property
    def would_take_over(self) -> Optional[bool]:
        """Return whether this node would take over, or None if the only doubt is an unanswered probe or no engine."""
        if any(finding.kind != UNKNOWN for finding in self.failures):
            return False
        return None if any(finding.kind in (NO_ENGINE, UNKNOWN) for finding in self.findings) else True

    @property
    def exit_status(self) -> int:
        return 1 if self.failures or self.missing or self.defects else 0

    def summary(self) -> str:
        """Return the summary line with which `cloudvip status` and `cloudvip doctor` end."""
        if self.would_take_over and self.has_failed_before:
            return "this node would try to take over, but its last attempt has failed"
        if self.would_take_over and self.missing:
            return "this node would take over, but the cloud lacks something that the configuration names"
        if self.would_take_over and self.defects:
            return "this node would take over, but not all is well"
        if self.would_take_over:
            return "this node would take over" + (", but not everything is tested" if self.untested else "")
        if self.would_take_over is False:
            return "this node would not take over"
        if self.failures:
            return "whether this node would take over is unknown"
        return "a claim would work on this node, but no engine is set up yet to start a takeover"

    def objections(self) -> List[VerdictReason]:
        """Return the failures as VerdictReasons, whose texts need no separate subject."""
        return [VerdictReason(_text(f), f.remedy, f.temporary, f.kind, f.groups, f.vips) for f in self.failures]

    def reasons(self) -> List[Dict[str, Any]]:
        """Return objections() as JSON-ready data."""
        return [dict(each._asdict(), groups=list(each.groups), vips=list(each.vips)) for each in self.objections()]


def _text(finding: Finding) -> str:
    return finding.text.replace(WOULD_NOT, "", 1) if finding.subject == ENGINE else f"{finding.subject}: {finding.text}"
