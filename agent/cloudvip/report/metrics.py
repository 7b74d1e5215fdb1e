# SPDX-License-Identifier: GPL-3.0-or-later
"""This node's metrics, in the Prometheus text format.

Metrics are collected every minute, so the verdict's cloud checks mostly come from the cache of doctor/cloud.py.
"""

import os
import tempfile
from typing import Dict, Iterable, Iterator, List, Mapping, NamedTuple, Optional

from cloudvip import VERSION
from cloudvip.base.config import Config
from cloudvip.base.model import Claim, Presence
from cloudvip.base.netdev import observations
from cloudvip.base.state import AUDITED, CLAIMS
from cloudvip.core import checks
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import NO_MEMBER, NO_QUORUM, STANDBY
from cloudvip.engines.peers import peers
from cloudvip.engines.registry import ENGINES, quorum
from cloudvip.report.connections import connections, table_usage
from cloudvip.report.doctor import cached_node, examine, staying
from cloudvip.report.doctor.generation import missed_change
from cloudvip.report.traffic import networks
from cloudvip.report.verdict import BROKEN, NOT_FORWARDING, UNSERVED

FILE = "cloudvip.prom"
# The help of each metric, in the order of the output. All are gauges, except for _SUMMARY and the counters `*_total`.
_SUMMARY = "cloudvip_claim_duration_seconds"
_HELP = {
    "cloudvip_build_info": "The version, the cloud and the engine.",
    "cloudvip_takeover_ready": "Whether this node is known to be able to take VIPs over.",
    "cloudvip_defects": (
        "How many defects this node has, including VIPs that it cannot serve and services that could not start."
    ),
    "cloudvip_untested": "How many things that a takeover needs are untested on this node, such as its firewall.",
    "cloudvip_out_of_date": "Whether this node has missed a change of the configuration.",
    "cloudvip_maintenance": "Whether this node is in maintenance.",
    "cloudvip_maintenance_since_timestamp_seconds": "When this node entered maintenance.",
    "cloudvip_cluster_nodes": "How many nodes the cluster has.",
    "cloudvip_standby": "Whether a person has put this node into standby.",
    "cloudvip_quorum": "Whether the cluster has quorum.",
    "cloudvip_quorum_device": "Whether the quorum device answers this node.",
    "cloudvip_check_success": "Whether a health check passes on this node.",
    "cloudvip_group_held": "Whether this node holds the VIP group.",
    "cloudvip_group_lingering": "Whether this node has handed the VIP group over, and still answers packets for it.",
    "cloudvip_group_stuck": (
        "Whether the VIP group stays on this node, although this node cannot serve it and another one could."
    ),
    "cloudvip_group_flapping": "Whether the VIP group keeps failing on this node right after its claim.",
    "cloudvip_group_claimed_timestamp_seconds": "When this node claimed the newest VIP of a group that it holds.",
    "cloudvip_vip_held": "Whether this node has claimed the VIP and has it on its interface.",
    "cloudvip_group_pending_vips": (
        "How many VIPs of a group that this node holds are pending: it cannot serve them, or not in full."
    ),
    "cloudvip_vip_pending": (
        "A VIP that is pending on this node, with the cause: link, address, refused, no answer, missing or new."
    ),
    "cloudvip_audit_timestamp_seconds": "When the last audit compared this node's claim of the group with the cloud.",
    "cloudvip_audit_success": "Whether the last audit of the group found no problem.",
    _SUMMARY: "How long the claims of a group took on this node since it booted, by their outcome.",
    "cloudvip_connection_table_usage_ratio": "How full the kernel's conntrack table is, from 0 to 1.",
    "cloudvip_connections_synchronized": "Whether this node has the same connections as the holder.",
    "cloudvip_connections_known": "How many of the connections through the holder this node knows.",
    "cloudvip_network_bytes_total": "The bytes that this node has forwarded to (inbound) or from a routed network.",
    "cloudvip_network_packets_total": "The packets that this node has forwarded to (inbound) or from a routed network.",
    "cloudvip_network_dropped_bytes_total": "The bytes that a network's `inbound` or `outbound` has stopped.",
    "cloudvip_network_dropped_packets_total": "The packets that a network's `inbound` or `outbound` has stopped.",
    "cloudvip_token_issued_timestamp_seconds": "When this node got the token with which it moves VIPs; 0 without one.",
    "cloudvip_token_expiry_timestamp_seconds": "When this node's cloud token expires; 0 without one.",
}


class Sample(NamedTuple):
    """One value of a metric; None if it is unknown. suffix: `_sum` or `_count` for the series of a summary."""

    name: str
    value: Optional[float]
    labels: Mapping[str, str] = {}
    suffix: str = ""


def metrics(mover: Mover) -> str:
    """Return all metrics of this node in the Prometheus text format. Raises ConfigError."""
    config = mover.config()
    samples = [*_node(mover, config), *_groups(mover, config), *_connections(mover, config), *_token(mover, config)]
    return render([*samples, *_networks(config)], {"vip_cluster": config.cluster})


def render(samples: Iterable[Sample], labels: Mapping[str, str]) -> str:
    """Format the samples that have a value, adding `labels` to each. A metric without any is left out."""
    series: Dict[str, List[str]] = {name: [] for name in _HELP}
    for name, value, own_labels, suffix in samples:
        if value is not None:
            pairs = ",".join(f'{key}="{_escape(text)}"' for key, text in {**labels, **own_labels}.items())
            series[name].append(f"{name}{suffix}{{{pairs}}} {int(value) if isinstance(value, bool) else value}")
    lines = []
    for name in filter(series.get, series):
        lines += [f"# HELP {name} {_HELP[name]}", f"# TYPE {name} {_metric_type(name)}", *series[name]]
    return "\n".join(lines) + "\n"


def _metric_type(name: str) -> str:
    if name == _SUMMARY:
        return "summary"
    return "counter" if name.endswith("_total") else "gauge"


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


def _node(mover: Mover, config: Config) -> Iterator[Sample]:
    known = checks.load(mover.checks_file)
    node = cached_node(mover, config)
    verdict = examine(node)
    engine = node.engine_status
    period = mover.maintenance.read()
    yield Sample("cloudvip_build_info", 1, {"version": VERSION, "cloud": config.cloud, "engine": engine.name})
    yield Sample("cloudvip_takeover_ready", bool(verdict.would_take_over) and not verdict.has_failed_before)
    defects = verdict.defects + [each for each in verdict.failures if each.kind in (BROKEN, UNSERVED, NOT_FORWARDING)]
    yield Sample("cloudvip_defects", len(defects))
    yield Sample("cloudvip_untested", len(verdict.untested))
    yield Sample("cloudvip_out_of_date", bool(missed_change(mover, config)))
    yield Sample("cloudvip_maintenance", bool(period))
    if period:
        yield Sample("cloudvip_maintenance_since_timestamp_seconds", period.since, {"reason": period.reason})
    yield Sample("cloudvip_cluster_nodes", 1 + len(peers(config)))
    kinds = {obstacle.kind for obstacle in engine.obstacles}
    # Only a current member of the cluster knows its standby and quorum state.
    if engine.name and ENGINES[engine.name].has_membership and not engine.unknown and NO_MEMBER not in kinds:
        yield Sample("cloudvip_standby", STANDBY in kinds)
        yield Sample("cloudvip_quorum", NO_QUORUM not in kinds)
        yield Sample("cloudvip_quorum_device", quorum(config).device)
    for check in known:
        labels = {"check": check.name, **({"group": check.group} if check.group else {})}
        yield Sample("cloudvip_check_success", check.name not in node.failing_checks, labels)


def _groups(mover: Mover, config: Config) -> Iterator[Sample]:
    interfaces = mover.interfaces()
    left_out = {address for group in config.groups.values() for address in mover.left_out(group, interfaces)}
    for name in sorted({*config.groups, *mover.state.claimed_groups()}):
        claim = mover.state.claim(name)
        labels = {"group": name}
        yield Sample("cloudvip_group_held", bool(claim and claim.complete), labels)
        yield Sample("cloudvip_group_lingering", bool(mover.lingering.get(name)), labels)
        yield Sample("cloudvip_group_stuck", staying.is_stuck(mover, name), labels)
        yield Sample("cloudvip_group_flapping", bool(mover.failures(name).flapping()), labels)
        for seen in observations(config.groups.get(name), claim, interfaces):
            # Emit no sample if the interfaces could not be read.
            if seen.local is not Presence.UNKNOWN:
                is_held = seen.claimed and seen.local is Presence.HERE and seen.vip.address not in left_out
                yield Sample("cloudvip_vip_held", is_held, dict(labels, vip=seen.vip.name, address=seen.vip.address))
        if claim and claim.complete:
            yield from _held(mover, claim, labels)
        counted = mover.state.read(CLAIMS + name) or {}
        # Export `success` and `failed` from 0: Prometheus sees no increase in a series that first appears with 1.
        for outcome in sorted({"success", "failed", *counted}):
            number, seconds = counted.get(outcome, (0, 0))
            yield Sample(_SUMMARY, seconds, dict(labels, outcome=outcome), "_sum")
            yield Sample(_SUMMARY, number, dict(labels, outcome=outcome), "_count")


def _held(mover: Mover, claim: Claim, labels: Mapping[str, str]) -> Iterator[Sample]:
    if claim.since:
        yield Sample("cloudvip_group_claimed_timestamp_seconds", max(claim.held_since().values()), labels)
    yield Sample("cloudvip_group_pending_vips", len(claim.pending), labels)
    for vip in claim.vips:
        if vip.address in claim.pending:
            cause = claim.pending[vip.address].cause.value
            yield Sample("cloudvip_vip_pending", 1, dict(labels, vip=vip.name, address=vip.address, cause=cause))
    audit = mover.state.read(AUDITED + claim.group) or {}
    if isinstance(audit.get("at"), (int, float)):
        yield Sample("cloudvip_audit_timestamp_seconds", audit["at"], labels)
        yield Sample("cloudvip_audit_success", not audit.get("problem"), labels)


def _connections(mover: Mover, config: Config) -> Iterator[Sample]:
    yield Sample("cloudvip_connection_table_usage_ratio", table_usage())
    found = connections(mover, config)
    if found:
        yield Sample("cloudvip_connections_synchronized", not found["problem"])
        yield Sample("cloudvip_connections_known", found["known"])


def _networks(config: Config) -> Iterator[Sample]:
    for network in networks(config):
        # Only the addresses are unique: a customer may have several networks of one name.
        labels = {"network": network["name"], "addresses": network.get("mapped_to", network["destination"])}
        for direction in ("inbound", "outbound"):
            for unit, value in network[direction].items():
                yield Sample(f"cloudvip_network_{unit}_total", value, dict(labels, direction=direction))


def _token(mover: Mover, config: Config) -> Iterator[Sample]:
    facts = mover.cloud(config).facts()
    now = mover.clock.now()
    if "token_seconds_left" in facts:
        age = facts["token_age_seconds"]
        left = facts["token_seconds_left"]
        # Without a token both timestamps are 0, so that the alerts on an old or expiring token fire.
        yield Sample("cloudvip_token_issued_timestamp_seconds", 0 if age is None else round(now - age))
        yield Sample("cloudvip_token_expiry_timestamp_seconds", 0 if left is None else round(now + left))
