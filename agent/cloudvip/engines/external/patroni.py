# SPDX-License-Identifier: GPL-3.0-or-later
"""Report whether Patroni would promote this node, by the rules of its `Ha.is_healthiest_node`. No claim asks this."""

from typing import Any, Iterator, Mapping

from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, defect, failure, untested
from cloudvip.engines.engine import CHOSEN, NOT_CHOSEN
from cloudvip.engines.external.query import query_elector

UNTESTED_PROMOTION = untested("elector", "a promotion by the elector is untested", "check it with its own tools")
_REMEDY = "see patronictl list, and Patroni's log"
# Patroni's default for `ttl`, in seconds.
_TTL = 30
# Patroni's default for `maximum_lag_on_failover`, in bytes.
_MAXIMUM_LAG = 1048576


def examine_patroni(config: Config, now: float) -> Iterator[Finding]:
    """Yield the problems that Patroni's REST API shows. Any other elector is untested."""
    answer = query_elector(config)
    status = answer.body
    is_patroni = "patroni" in status and "state" in status
    if not is_patroni:
        yield UNTESTED_PROMOTION
        return
    leads = answer.result == CHOSEN
    has_no_leader = status.get("cluster_unlocked")
    if status.get("pause"):
        yield defect("elector", "Patroni is paused, and promotes no replica", "patronictl resume")
    if has_no_leader and now - (status.get("dcs_last_seen") or now) > _TTL:
        yield failure("elector", "Patroni has lost its DCS", "check etcd, Consul or ZooKeeper, and the way there")
    elif has_no_leader and not leads:
        yield defect("elector", "Patroni sees no leader", _REMEDY)
    if status["state"] != "running":
        yield failure("elector", f"Patroni reports PostgreSQL as '{status['state']}'", _REMEDY)
    elif not leads and status.get("role") == "replica":
        yield from _replica(config, status)
    elif leads and not has_no_leader:
        yield from _leader(config, status)


def _leader(config: Config, status: Mapping[str, Any]) -> Iterator[Finding]:
    """Yield the problems of the replicas that only the leader can see."""
    members = query_elector(config, "cluster").body.get("members") or ()
    # A replica that is cut off from the DCS may still answer from its cache, but its member key expires.
    if members and len(members) < len(config.site.get("addresses", ())):
        yield defect("elector", "a node is missing among Patroni's members: does it reach the DCS?", _REMEDY)
    # Patroni omits an empty list of replication connections. A replica's lag shows nothing on an idle database.
    streaming = {each.get("application_name") for each in status.get("replication") or ()}
    for member in filter(_follows_leader, members):
        if member["name"] not in streaming:
            yield defect("elector", f"{member['name']} does not stream, so a failover would lose data", _REMEDY)


def _follows_leader(member: Mapping[str, Any]) -> bool:
    tags = member.get("tags") or {}
    is_replica = member.get("role") in ("replica", "sync_standby", "quorum_standby")
    return is_replica and "name" in member and not (tags.get("replicatefrom") or tags.get("nostream"))


def _replica(config: Config, status: Mapping[str, Any]) -> Iterator[Finding]:
    tags = status.get("tags") or {}
    wal = status.get("xlog") or {}
    if tags.get("nofailover", str(tags.get("failover_priority")).startswith(("0", "-"))):
        yield failure("elector", "Patroni's tag nofailover or failover_priority forbids a promotion", "remove the tag")
    if status.get("watchdog_failed"):
        yield failure("elector", "Patroni cannot use its required watchdog", _REMEDY)
    # Without a DCS, a request for the settings hangs.
    settings = {} if status.get("cluster_unlocked") else query_elector(config, "config").body
    needs_sync = str(settings.get("synchronous_mode")).lower() in ("true", "on", "quorum")
    is_sync = status.get("sync_standby") or status.get("quorum_standby") or "standby_cluster" in settings
    # Before version 3.0.2, only /sync tells.
    sync = query_elector(config, "sync").result if needs_sync and not is_sync else CHOSEN
    if sync != CHOSEN:
        # In a larger cluster, it is normal that another replica is the synchronous one.
        is_sure = sync == NOT_CHOSEN and len(config.site.get("addresses", ())) <= 2
        yield failure("elector", "it is not Patroni's synchronous standby", _REMEDY) if is_sure else UNTESTED_PROMOTION
    # /replica compares the replayed WAL with the leader's, but for a promotion the received WAL counts.
    unreplayed = max(0, (wal.get("received_location") or 0) - (wal.get("replayed_location") or 0))
    limit = str(settings.get("maximum_lag_on_failover", _MAXIMUM_LAG))
    can_ask = settings and limit.isdigit() and not tags.get("noloadbalance")
    lag = query_elector(config, f"replica?lag={int(limit) + unreplayed}") if can_ask else None
    if not lag or not lag.body:
        yield UNTESTED_PROMOTION
    elif lag.result == NOT_CHOSEN:
        yield failure("elector", "PostgreSQL lags by more than Patroni's maximum_lag_on_failover", _REMEDY)
