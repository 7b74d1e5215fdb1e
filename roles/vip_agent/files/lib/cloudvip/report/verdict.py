# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether this node would take over: the one answer of `cloudvip status`, `cloudvip doctor` and the metrics."""

from typing import Any, Dict, List, NamedTuple, Optional

from cloudvip.base.findings import DEFECT, MISSING, Finding, Level
from cloudvip.engines.reply import Reason

# The subject of what the engine says. During a run it may not be there yet, or the run may be about to start it.
ENGINE = "cluster"
WOULD_NOT = "this node would not take over: "
# Kinds of findings, beside those of the engine's obstacles.
NO_ENGINE, UNKNOWN, CHECK, NOT_FORWARDING = "no engine", "unknown", "check", "not forwarding"
# The node could claim some VIPs, but not serve their clients. NOT_FORWARDING is a special case of this.
UNSERVED = "unserved"


class Verdict(NamedTuple):
    """What the findings of doctor.examine() amount to."""

    findings: List[Finding]

    @property
    def failures(self) -> List[Finding]:
        """Why a takeover would not work."""
        return [finding for finding in self.findings if finding.level is Level.FAILURE]

    @property
    def missing(self) -> List[Finding]:
        """What the cloud lacks, for this node as for any other."""
        return [finding for finding in self.findings if finding.kind == MISSING]

    @property
    def defects(self) -> List[Finding]:
        """What is not well, although it does not prevent a takeover."""
        return [finding for finding in self.findings if finding.kind == DEFECT]

    @property
    def would_take_over(self) -> Optional[bool]:
        """None if nothing is known against it, but there is no engine yet or it does not answer."""
        if any(finding.kind != UNKNOWN for finding in self.failures):
            return False
        return None if any(finding.kind in (NO_ENGINE, UNKNOWN) for finding in self.findings) else True

    @property
    def exit_status(self) -> int:
        """That of `cloudvip status` and `cloudvip doctor`."""
        return 1 if self.failures or self.missing or self.defects else 0

    def sentence(self) -> str:
        """The last line of both commands."""
        if self.would_take_over and self.missing:
            return "this node would take over, but the cloud lacks something that the configuration names"
        if self.would_take_over and self.defects:
            return "this node would take over, but not all is well"
        if self.would_take_over:
            return "this node would take over"
        if self.would_take_over is False:
            return "this node would not take over"
        if self.failures:
            return "whether this node would take over is unknown"
        return "a claim would work on this node, but it has no engine yet that would have it take over"

    def objections(self) -> List[Reason]:
        """The failures, each with a text that can stand alone."""
        return [Reason(_text(f), f.remedy, f.temporary, f.kind, f.groups) for f in self.failures]

    def reasons(self) -> List[Dict[str, Any]]:
        """objections() as JSON-ready data."""
        return [dict(reason._asdict(), groups=list(reason.groups)) for reason in self.objections()]


def _text(finding: Finding) -> str:
    return finding.text.replace(WOULD_NOT, "", 1) if finding.subject == ENGINE else f"{finding.subject}: {finding.text}"
