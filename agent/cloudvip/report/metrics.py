# SPDX-License-Identifier: GPL-3.0-or-later
"""This node's metrics, in the Prometheus text format.

Metrics are collected every minute, so the cloud checks of the verdict mostly come from doctor/cloud_cache.py.
"""

import os
import tempfile
from typing import Any, Dict, Iterator, List, Mapping, NamedTuple, Optional

from cloudvip import VERSION
from cloudvip.base.config import Config
from cloudvip.base.model import Claim, Presence
from cloudvip.base.netdev import observations
from cloudvip.base.state import AUDITED, CLAIMS
from cloudvip.core import checks
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import NO_MEMBER, NO_QUORUM, STANDBY, EngineStatus
from cloudvip.engines.peers import peers
from cloudvip.engines.registry import ENGINES, quorum
from cloudvip.report.connections import connections, table_usage
from cloudvip.report.doctor import cached_node, examine, staying
from cloudvip.report.doctor.generation import missed_change
from cloudvip.report.verdict import BROKEN, NOT_FORWARDING, UNSERVED

FILE = "cloudvip.prom"


class Sample(NamedTuple):
    """One value of a metric. suffix: `_sum` or `_count` for the series of a summary."""

    value: float
    labels: Mapping[str, str] = {}
    suffix: str = ""


class Family(NamedTuple):
    """A metric with all its samples. A metric without samples is left out of the output."""

    name: str
    kind: str
    help: str
    samples: List[Sample]


def metrics(mover: Mover) -> str:
    """Return all metrics of this node in the Prometheus text format. Raises ConfigError."""
    config = mover.config()
    return render(collect(mover, config), {"vip_cluster": config.cluster})


def render(families: "Iterator[Family]", labels: Mapping[str, str]) -> str:
    """Format metric families in the Prometheus text format, adding `labels` to every sample."""
    lines = []
    for family in families:
        if family.samples:
            lines += [f"# HELP {family.name} {family.help}", f"# TYPE {family.name} {family.kind}"]
        for sample in family.samples:
            pairs = ",".join(f'{key}="{_escape(text)}"' for key, text in {**labels, **sample.labels}.items())
            lines.append(f"{family.name}{sample.suffix}{{{pairs}}} {sample.value!r}")
    return "\n".join(lines) + "\n"


def _escape(text: str) -> str:
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def write(directory: str, text: str) -> None:
    """Atomically replace our file in the directory of node_exporter's textfile collector. Raises OSError."""
    # node_exporter reads every *.prom file, so the temporary file has another suffix. It is not root: hence 0644.
    descriptor, temporary = tempfile.mkstemp(prefix="." + FILE, dir=directory)
    try:
        with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
            stream.write(text)
            os.fchmod(stream.fileno(), 0o644)
        os.replace(temporary, os.path.join(directory, FILE))
    except OSError:
        os.unlink(temporary)
        raise


def collect(mover: Mover, config: Config) -> Iterator[Family]:
    """Yield all metric families of this node."""
    known = checks.load(mover.checks_file)
    node = cached_node(mover, config)
    verdict = examine(node)
    ready = bool(verdict.would_take_over) and not verdict.has_failed_before
    engine, failing = node.engine_status, node.failing_checks
    labels = {"version": VERSION, "cloud": config.cloud, "engine": engine.name}
    yield Family("cloudvip_build_info", "gauge", "The version, the cloud and the engine.", [Sample(1, labels)])
    text = "Whether this node is known to be able to take VIPs over."
    yield Family("cloudvip_takeover_ready", "gauge", text, [Sample(int(ready))])
    text = "How many defects this node has, including VIPs that it cannot serve and services that could not start."
    defects = verdict.defects + [each for each in verdict.failures if each.kind in (BROKEN, UNSERVED, NOT_FORWARDING)]
    yield Family("cloudvip_defects", "gauge", text, [Sample(len(defects))])
    text = "Whether this node has missed a change of the configuration."
    yield Family("cloudvip_out_of_date", "gauge", text, [Sample(int(bool(missed_change(mover, config))))])
    yield from _maintenance(mover, config)
    yield from _membership(engine, config)
    results = [Sample(int(check.name not in failing), {"check": check.name}) for check in known]
    yield Family("cloudvip_check_success", "gauge", "Whether a health check passes on this node.", results)
    yield from _groups(mover, config)
    yield from _connections(mover, config)
    yield from _token(mover, config)


def _maintenance(mover: Mover, config: Config) -> Iterator[Family]:
    period = mover.maintenance.read()
    yield Family("cloudvip_maintenance", "gauge", "Whether this node is in maintenance.", [Sample(int(bool(period)))])
    since = [Sample(period.since, {"reason": period.reason})] if period else []
    yield Family("cloudvip_maintenance_since_timestamp_seconds", "gauge", "When this node entered maintenance.", since)
    yield Family("cloudvip_cluster_nodes", "gauge", "How many nodes the cluster has.", [Sample(1 + len(peers(config)))])


def _membership(engine: EngineStatus, config: Config) -> Iterator[Family]:
    kinds = {obstacle.kind for obstacle in engine.obstacles}
    # Only a current member of the cluster knows its standby and quorum state.
    if not engine.name or not ENGINES[engine.name].has_membership or engine.unknown or NO_MEMBER in kinds:
        return
    text = "Whether a person has put this node into standby."
    yield Family("cloudvip_standby", "gauge", text, [Sample(int(STANDBY in kinds))])
    yield Family("cloudvip_quorum", "gauge", "Whether the cluster has quorum.", [Sample(int(NO_QUORUM not in kinds))])
    answers = quorum(config).device
    samples = [] if answers is None else [Sample(int(answers))]
    yield Family("cloudvip_quorum_device", "gauge", "Whether the quorum device answers this node.", samples)


def _groups(mover: Mover, config: Config) -> Iterator[Family]:
    names = sorted({*config.groups, *mover.state.claimed_groups()})
    claims = {name: mover.state.claim(name) for name in names}
    held = {name: claim for name, claim in claims.items() if claim and claim.complete}
    interfaces = mover.interfaces()
    text = "Whether this node holds the VIP group."
    yield Family("cloudvip_group_held", "gauge", text, [Sample(int(n in held), {"group": n}) for n in names])
    text = "Whether this node has handed the VIP group over, and still answers packets for it."
    lingering = [Sample(int(bool(mover.lingering.get(n))), {"group": n}) for n in names]
    yield Family("cloudvip_group_lingering", "gauge", text, lingering)
    text = "Whether the VIP group stays on this node, although this node cannot serve it and another one could."
    stuck = [Sample(int(staying.is_stuck(mover, n)), {"group": n}) for n in names]
    yield Family("cloudvip_group_stuck", "gauge", text, stuck)
    text = "Whether the VIP group keeps failing on this node right after its claim."
    flapping = [Sample(int(bool(mover.failures(n).flapping())), {"group": n}) for n in names]
    yield Family("cloudvip_group_flapping", "gauge", text, flapping)
    text = "When this node claimed the newest VIP of a group that it holds."
    since = [Sample(max(c.held_since().values()), {"group": n}) for n, c in held.items() if c.since]
    yield Family("cloudvip_group_claimed_timestamp_seconds", "gauge", text, since)
    left_out = {address for group in config.groups.values() for address in mover.left_out(group, interfaces)}
    yield Family(
        "cloudvip_vip_held",
        "gauge",
        "Whether this node has claimed the VIP and has it on its interface.",
        [
            Sample(
                int(seen.claimed and seen.local is Presence.HERE and seen.vip.address not in left_out),
                {"group": name, "vip": seen.vip.name, "address": seen.vip.address},
            )
            for name in names
            for seen in observations(config.groups.get(name), claims[name], interfaces)
            # Emit no sample if the interfaces could not be read.
            if seen.local is not Presence.UNKNOWN
        ],
    )
    text = "How many VIPs of a group that this node holds are pending: it cannot serve them, or not in full."
    pending = [Sample(len(claim.pending), {"group": n}) for n, claim in held.items()]
    yield Family("cloudvip_group_pending_vips", "gauge", text, pending)
    text = "A VIP that is pending on this node, with the cause: link, address, refused, no answer, missing or new."
    causes = [
        Sample(
            1, {"group": n, "vip": vip.name, "address": vip.address, "cause": claim.pending[vip.address].cause.value}
        )
        for n, claim in held.items()
        for vip in claim.vips
        if vip.address in claim.pending
    ]
    yield Family("cloudvip_vip_pending", "gauge", text, causes)
    yield from _audits(mover, held)
    text = "How long the claims of a group took on this node since it booted, by their outcome."
    durations = [sample for name in names for sample in _durations(mover, name)]
    yield Family("cloudvip_claim_duration_seconds", "summary", text, durations)


def _audits(mover: Mover, held: Mapping[str, Claim]) -> Iterator[Family]:
    audits = {name: mover.state.read(AUDITED + name) or {} for name in held}
    audits = {name: audit for name, audit in audits.items() if isinstance(audit.get("at"), (int, float))}
    text = "When the last audit compared this node's claim of the group with the cloud."
    times = [Sample(audit["at"], {"group": name}) for name, audit in audits.items()]
    yield Family("cloudvip_audit_timestamp_seconds", "gauge", text, times)
    text = "Whether the last audit of the group found no problem."
    results = [Sample(int(not audit.get("problem")), {"group": name}) for name, audit in audits.items()]
    yield Family("cloudvip_audit_success", "gauge", text, results)


def _durations(mover: Mover, group: str) -> Iterator[Sample]:
    counted = mover.state.read(CLAIMS + group) or {}
    # Export `success` and `failed` from 0: Prometheus sees no increase in a series that first appears with 1.
    for outcome in sorted({"success", "failed", *counted}):
        number, seconds = counted.get(outcome, (0, 0))
        labels = {"group": group, "outcome": outcome}
        yield Sample(seconds, labels, "_sum")
        yield Sample(number, labels, "_count")


def _connections(mover: Mover, config: Config) -> Iterator[Family]:
    usage = table_usage()
    text = "How full the kernel's conntrack table is, from 0 to 1."
    yield Family("cloudvip_connection_table_usage_ratio", "gauge", text, [] if usage is None else [Sample(usage)])
    found = connections(mover, config)
    if found is None:
        return
    text = "Whether this node has the same connections as the holder."
    yield Family("cloudvip_connections_synchronized", "gauge", text, [Sample(int(not found["problem"]))])
    text = "How many of the connections through the holder this node knows."
    yield Family(
        "cloudvip_connections_known", "gauge", text, [] if found["known"] is None else [Sample(found["known"])]
    )


def _token(mover: Mover, config: Config) -> Iterator[Family]:
    facts: Dict[str, Any] = mover.cloud(config).facts()
    if "token_seconds_left" not in facts:
        return
    now = mover.clock.now()
    # Without a token both timestamps are 0, so that the alerts on an old or expiring token fire.
    for name, text, distance in (
        ("issued", "When this node got the token with which it moves VIPs; 0 without one.", "token_age_seconds"),
        ("expiry", "When this node's cloud token expires; 0 without one.", "token_seconds_left"),
    ):
        seconds: Optional[float] = facts[distance]
        at = 0 if seconds is None else round(now - seconds if name == "issued" else now + seconds)
        yield Family(f"cloudvip_token_{name}_timestamp_seconds", "gauge", text, [Sample(at)])
