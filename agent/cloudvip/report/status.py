# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the data of `cloudvip status`: where every VIP is, and whether this node would take over."""

from typing import Any, Dict, Optional, Set, Tuple

from cloudvip import VERSION
from cloudvip.base.config import Config
from cloudvip.base.findings import OWN_RULE, Level
from cloudvip.base.generation import generation_of
from cloudvip.base.model import Cause, Claim, Observation, Pending, Presence
from cloudvip.base.netdev import NetdevError, observations
from cloudvip.clouds.driver import Location
from cloudvip.core.mover import Mover
from cloudvip.core.services import service_states
from cloudvip.engines.registry import quorum
from cloudvip.report.connections import connections, describe_counts
from cloudvip.report.doctor import cached_node, examine, staying
from cloudvip.report.doctor.services import failed_services
from cloudvip.report.sockets import sockets
from cloudvip.report.traffic import networks
from cloudvip.report.verdict import CHECK, ENGINE, UNKNOWN, NodeVerdict

# Timeout, in seconds, for asking the cloud who has the VIPs. After it, their location is reported as "unknown".
_SECONDS = 5.0
# Subject prefixes of the findings that are left out of `warnings`, because other keys of the status report them.
_REPORTED_ELSEWHERE = (ENGINE, "quorum", "holder of ", "service ", "failback of ")


def status_and_verdict(mover: Mover) -> Tuple[Dict[str, Any], NodeVerdict]:
    """Return the data that `cloudvip status --json` prints, and the verdict behind it. Raises ConfigError."""
    config = mover.config()
    where, locations = vip_locations(mover, config)
    node = cached_node(mover, config, locations)
    verdict = examine(node)
    engine = node.engine_status
    votes = quorum(config)
    warnings = [
        f for f in verdict.findings if f.level is Level.WARNING and not f.subject.startswith(_REPORTED_ELSEWHERE)
    ]
    own_rules = [f"{finding.subject}: {finding.text}" for finding in warnings if finding.kind == OWN_RULE]
    defects = verdict.defects
    sync = connections(mover, config)
    period = mover.maintenance.read()
    generation = generation_of(config)
    routed = networks(config)
    data = {
        "program_version": VERSION,
        "generation": {"number": generation.number, "digest": generation.digest},
        **mover.cloud(config).facts(),
        **({"fencing": config.fence_agents} if config.fence_agents else {}),
        "failing_checks": node.failing_checks,
        "engine": engine.name,
        "maintenance": period._asdict() if period else None,
        "would_take_over": verdict.would_take_over,
        # Failing checks and an unresponsive engine are left out: see `failing_checks` and `engine_problem`.
        "obstacles": [reason["text"] for reason in verdict.reasons() if reason["kind"] not in (CHECK, UNKNOWN)],
        "reasons": verdict.reasons(),
        "warnings": [f"{finding.subject}: {finding.text}" for finding in warnings if finding not in defects],
        **({"own_rules": own_rules} if own_rules else {}),
        "defects": [{"text": f"{f.subject}: {f.text}", "remedy": f.remedy} for f in defects],
        "has_failed_before": verdict.has_failed_before,
        "failed_services": [name for group in config.groups for name in failed_services(mover, config, group)],
        "untested": [{"subject": f.subject, "text": f.text, "remedy": f.remedy} for f in verdict.untested],
        "missing": [{"text": f"{f.subject}: {f.text}", "remedy": f.remedy} for f in verdict.missing],
        "engine_problem": engine.unknown,
        "master_of": list(engine.master_of),
        "unheard": list(engine.unreachable),
        "hearing_remedy": engine.firewall_remedy,
        "quorum": votes.text,
        "quorum_problem": votes.text if votes.remedy else "",
        "quorum_survives_loss": votes.survives_loss,
        "agents": {a.name: {"agent": a.agent, "node": a.node or None, "state": a.state} for a in engine.agents},
        **({"connections": dict(sync, text=describe_counts(sync, config.node))} if sync else {}),
        **({"networks": routed} if routed else {}),
        **({"units": node.units, **sockets(node)} if node.units or config.elector is not None else {}),
        **({"elector_unit": node.elector_unit} if node.elector_unit else {}),
        **({"tested_by_start": node.starts} if node.starts else {}),
        **where,
    }
    return data, verdict


def vip_locations(mover: Mover, config: Config) -> Tuple[Dict[str, Any], Dict[str, Location]]:
    """Return the groups and VIPs section of the status, and the cloud's Location of each VIP by address."""
    problem = ""
    try:
        interfaces = mover.netdev.read()
    except NetdevError as error:
        interfaces = None
        problem = str(error)
    names = sorted({*config.groups, *mover.state.claimed_groups(), *mover.lingering.groups()})
    claims = {name: mover.state.claim(name) for name in names}
    held = {name: claim for name, claim in claims.items() if claim and claim.complete}
    seen = {name: observations(config.groups.get(name), claims[name], interfaces) for name in names}
    locations = mover.cloud(config).holders([s.vip for group in seen.values() for s in group], _SECONDS)
    now = mover.clock.now()
    left_out = {address for group in config.groups.values() for address in mover.left_out(group, interfaces)}
    since = {name: claim.held_since() for name, claim in held.items()}
    groups = {
        name: {
            "claimed": name in held,
            "revision": config.groups[name].revision if name in config.groups else None,
            "claimed_revision": held[name].revision if name in held else None,
            "lingering": _lingering(mover, name),
            "stays_because": staying.why_it_stays(mover, name),
            "failback": staying.failback(mover, config, name),
            "audit": _audit(mover, name, now),
            "services": service_states(config.file, name),
            "failed_services": failed_services(mover, config, name),
            "vips": [
                _vip(s, claims[name], since.get(name, {}), locations[s.vip.address], now, config, left_out)
                for s in group
            ],
        }
        for name, group in seen.items()
    }
    return {"interfaces_problem": problem, "groups": groups}, locations


def _lingering(mover: Mover, name: str) -> Optional[Dict[str, Any]]:
    found = mover.lingering.get(name)
    return {"addresses": [vip.address for vip in found.vips], "seconds_left": round(found.seconds)} if found else None


def _audit(mover: Mover, name: str, now: float) -> Optional[Dict[str, Any]]:
    """Return the age and the problem of a group's last audit, or None if there was none since the claim."""
    found = mover.state.read("audit-" + name)
    if not found or not isinstance(found.get("at"), (int, float)):
        return None
    return {"age_seconds": round(now - found["at"]), "problem": str(found.get("problem", ""))}


def _pending(seen: Observation, claim: Optional[Claim], holder: Location) -> Optional[Pending]:
    """Return why this node does not fully serve a VIP, or None. The cloud's fresh answer says which objects exist."""
    stored = claim.pending.get(seen.vip.address) if claim else None
    if (
        seen.claimed
        and (holder.missing or holder.presence is Presence.HERE)
        and (not stored or stored.cause is Cause.MISSING)
    ):
        return Pending(Cause.MISSING, holder.missing) if holder.missing else None
    return stored


def _vip(
    seen: Observation,
    claim: Optional[Claim],
    held_since: Dict[str, float],
    holder: Location,
    now: float,
    config: Config,
    left_out: Set[str],
) -> Dict[str, Any]:
    vip = seen.vip
    pending = _pending(seen, claim, holder)
    is_claimed = seen.claimed and not (pending and vip.address in left_out)
    since = held_since.get(vip.address) if is_claimed else None
    return {
        "name": vip.name,
        "address": vip.address,
        "interface": vip.interface,
        "wanted": seen.wanted,
        "claimed": is_claimed,
        "claimed_at": since,
        "claimed_seconds_ago": None if since is None else round(now - since),
        "pending": pending and pending.reason,
        "pending_cause": pending and pending.cause.value,
        "missing": holder.missing or None,
        "gone": holder.gone,
        "local": seen.local.value,
        "link": seen.link.value,
        "cloud": holder.presence.value,
        "cloud_vnic_id": holder.owner,
        "cloud_node": config.node_name(holder.owner) if holder.owner else None,
        "detail": holder.detail,
        "rival": holder.rival or None,
    }
