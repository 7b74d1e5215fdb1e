# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCF resource agent ocf:cloudvip:vips. The only place where results become OCF return codes."""

import contextlib
import os
import re
from functools import partial
from typing import Callable, Dict, Iterable, Mapping, Optional, Sequence, TextIO

from cloudvip import VERSION
from cloudvip.base import crash, process
from cloudvip.base.clock import StallGuard
from cloudvip.base.comparison import Situation
from cloudvip.base.config import Config, ConfigError, EngineKnows, is_group_name
from cloudvip.base.fitness import CHECKED, Fitness
from cloudvip.base.model import Operation, Outcome, Result
from cloudvip.base.state import AUDITED, FAILURES, MEMBERSHIP, MONITORED, State
from cloudvip.core.failures import CHECK
from cloudvip.core.mover import Mover
from cloudvip.core.reconcile import PATIENCE
from cloudvip.core.record import Release

OCF_SUCCESS = 0
OCF_ERR_GENERIC = 1
OCF_ERR_ARGS = 2
OCF_ERR_UNIMPLEMENTED = 3
OCF_NOT_RUNNING = 7

_CODES = {
    Outcome.SUCCESS: OCF_SUCCESS,
    Outcome.NOT_RUNNING: OCF_NOT_RUNNING,
    # Never return ERR_CONFIGURED or ERR_INSTALLED, which block the resource until an administrator cleans up. Every
    # failure here may resolve by itself.
    Outcome.FAILED: OCF_ERR_GENERIC,
}

# Seconds of Pacemaker's operation timeout that are reserved for cleaning up and reporting the result.
_MARGIN = 4.0
# An age of the last audit, in seconds, that is never reached while the monitor of depth 10 runs.
_AUDIT_OVERDUE = 80.0
# Timeout of the monitor of depth 10.
_AUDIT_SECONDS = 30.0
# The timeout of the audit after a change of the membership. The health checks and a stop wait for it.
_REJOIN_AUDIT_SECONDS = 3.0
_COROSYNC = "/etc/corosync/corosync.conf"
_COROSYNC_STATE = "/var/lib/corosync"
# Prefix of the state file that stores the group of a probed resource.
_PROBED = "resource-"
# Prefix of the resource IDs that the playbook assigns.
_OWN_PREFIX = "cloudvip-"


def main(
    argv: Sequence[str],
    environment: Mapping[str, str],
    output: TextIO,
    errors: TextIO,
    make_mover: Callable[[], Mover] = Mover,
) -> int:
    """Run one action of the resource agent, and return its OCF code.

    argv: the program's name and the action. environment: OCF_RESKEY_group, OCF_RESKEY_CRM_meta_timeout (milliseconds)
    and OCF_CHECK_LEVEL. errors: the stream for the `ocf-exit-reason` line, which Pacemaker shows in its status.
    """
    try:
        return _run(argv, environment, output, errors, make_mover)
    except Exception as error:
        _explain(errors, crash.report(error))
        return OCF_ERR_GENERIC


def _run(
    argv: Sequence[str], environment: Mapping[str, str], output: TextIO, errors: TextIO, make_mover: Callable[[], Mover]
) -> int:
    action = argv[1] if len(argv) == 2 else ""
    if action == "meta-data":
        from cloudvip.engines.pacemaker.metadata import VIPS

        output.write(VIPS.format(version=VERSION))
        return OCF_SUCCESS
    handlers: Dict[str, Callable[[Mover, str, Mapping[str, str]], Result]] = {
        "start": _start,
        "stop": lambda mover, group, _: mover.release(group, planned=True),
        "monitor": _monitor,
        "reload": lambda mover, group, env: mover.apply(group, _seconds(env, 60)),
        "reload-agent": lambda mover, group, env: mover.apply(group, _seconds(env, 60)),
        "validate-all": _validate,
    }
    if action not in handlers:
        _explain(errors, "unknown action {!r}; expected one of: {}, meta-data".format(action, ", ".join(handlers)))
        return OCF_ERR_UNIMPLEMENTED
    mover = make_mover()
    resource = environment.get("OCF_RESOURCE_INSTANCE", "")
    group = environment.get("OCF_RESKEY_group", "")
    if action == "stop" and not group:
        # Pacemaker passes no parameters when it stops a deleted resource that it found running but never started.
        group = _probed_group(mover.state, resource)
    if not is_group_name(group):
        _explain(errors, f"parameter group: {group!r}: expected the name of a VIP group")
        # Such a resource has never started, and a failed stop would have the node fenced.
        return OCF_SUCCESS if action == "stop" else OCF_ERR_ARGS
    if action == "start" and environment.get("OCF_RESKEY_CRM_meta_clone_max", "1") != "1":
        _explain(errors, f"group {group} is cloned, so the nodes would fight for its VIPs: run pcs resource unclone")
        return OCF_ERR_ARGS
    if action in ("start", "stop"):
        # A slow `ip` would fail these actions, so it gets all of their time. For a monitor, it only means unknown.
        mover.netdev.timeout = _seconds(environment, 20)
    mover.ask_peers = partial(_ask_peers, mover)
    # A start goes on if the quorum is unknown, so it need not wait long.
    mover.is_frozen = partial(_is_frozen, mover, 1.0 if action == "start" else 5.0)
    mover.membership = _membership
    result = handlers[action](mover, group, environment)
    if result.outcome is not Outcome.SUCCESS and result.reason:
        _explain(errors, result.reason)
    interval = environment.get("OCF_RESKEY_CRM_meta_interval") or "0"
    if action == "monitor" and interval == "0" and resource and result.outcome is not Outcome.NOT_RUNNING:
        with contextlib.suppress(OSError):
            mover.state.update(_PROBED + resource, {"group": group})
    return _alternated(mover.state, MONITORED + group, action, interval, _CODES[result.outcome])


def _probed_group(state: State, resource: str) -> str:
    """Return the group that a probe of the resource has stored, or else the one that an ID of our own names."""
    own = resource[len(_OWN_PREFIX) :] if resource.startswith(_OWN_PREFIX) else ""
    return str((state.read(_PROBED + resource) or {}).get("group", own))


def _alternated(state: State, name: str, action: str, interval: str, code: int) -> int:
    """Return another failure code than the last time, if a recurring monitor of a started group keeps failing.

    Pacemaker learns only of changed results, and a failure may expire while it is busy, as with fencing. The state has
    the last code for each interval, and exists only until the stop: a stopped group is always "not running".
    """
    codes = {} if action in ("start", "stop") else state.read(name) or {}
    if action in ("start", "monitor") and (codes or not code):
        if code and interval != "0" and code == codes.get(interval):
            code = OCF_NOT_RUNNING if code == OCF_ERR_GENERIC else OCF_ERR_GENERIC
        codes[interval] = code
    with contextlib.suppress(OSError):
        state.update(name, codes)
    return code


def _start(mover: Mover, group: str, environment: Mapping[str, str]) -> Result:
    seconds = _seconds(environment, 60)
    # Read the configuration first, which imports `clouds`: threads that import a package and its module can deadlock.
    config = mover.readable_config()
    if config:
        crash.start_thread(partial(_load_driver, mover, config))
    # Even without quorum, Pacemaker restarts a running resource, or moves it within its part of the cluster.
    if mover.is_frozen():
        return Result(Outcome.FAILED, "the cluster has no quorum, so other nodes may serve the group")
    # No peer takes over within the token timeout, of which up to a fifth may have passed when a freeze begins.
    with contextlib.suppress(OSError), open(_COROSYNC, "rb") as stream:
        for token in re.findall(rb"(?m)^\s*token: (\d+)", stream.read()):
            mover.stall_limit = max(mover.stall_limit, 0.8 * int(token) / 1000)
    if os.path.exists(mover.checks_file):
        # Lazy import, so that a takeover on a node without health checks does not pay for it.
        from cloudvip.core.checks import load, run_checks

        began = mover.clock.monotonic()
        try:
            with StallGuard(mover.clock, mover.stall_limit) as guard:
                problem = _describe_failures(run_checks(load(mover.checks_file, group), seconds / 2))
                problem = problem or guard.stalled()
        except ConfigError as error:
            problem = str(error)
        if problem:
            # Fail before claiming anything, so that Pacemaker tries the next node at once.
            mover.log.decision(Operation.CLAIM.value, group, Outcome.FAILED.name.lower(), problem=problem)
            if mover.lingering.get(group):
                mover.release(group)
            return Result(Outcome.FAILED, problem)
        seconds -= mover.clock.monotonic() - began
    patience = PATIENCE
    engine_knows = knows_by_revision(environment.get("OCF_RESKEY_revision"))
    if mover.is_guest():
        from cloudvip.engines.pacemaker.restart import prepare_start

        prepare_start(mover, group, environment.get("OCF_RESOURCE_INSTANCE", ""))
        patience = seconds
    return mover.claim(group, seconds, _unreachable_nodes, engine_knows=engine_knows, patience=patience)


def _load_driver(mover: Mover, config: Config) -> None:
    """Import the cloud's driver while the quorum and the checks are awaited. The claim reports any error."""
    with contextlib.suppress(ConfigError, OSError):
        mover.cloud(config)


def _membership() -> str:
    """Return when corosync last stored its ring ID, which it does for each new membership. This starts no process."""
    with contextlib.suppress(OSError):
        # The name ends with the node's ID, so there may be old ones too.
        files = [entry for entry in os.scandir(_COROSYNC_STATE) if entry.name.startswith("ringid_")]
        return " ".join(sorted(str(entry.stat().st_mtime_ns) for entry in files))
    return ""


def _is_frozen(mover: Mover, seconds: float) -> Optional[bool]:
    from cloudvip.engines.pacemaker.frozen import is_frozen

    return is_frozen(mover, seconds)


def _ask_peers(mover: Mover, group: str, situation: Situation) -> Optional[Dict[str, Fitness]]:
    # The constraints of a cluster's owner expect that a started resource serves all of its VIPs.
    if mover.is_guest():
        return {"another node": Fitness(check=CHECKED)}
    from cloudvip.engines.asking import ask_peers
    from cloudvip.engines.pacemaker.exchange import AttributeHealthExchange

    return ask_peers(mover, AttributeHealthExchange, group, situation)


def knows_by_revision(revision: Optional[str]) -> EngineKnows:
    """Return a test of whether Pacemaker knows the new groups: its resource has the configured revision.

    One CIB transaction updates the revisions of all groups.
    """
    return lambda old, _new: revision in (None, old.revision)


def _monitor(mover: Mover, group: str, environment: Mapping[str, str]) -> Result:
    # Only a recurring monitor may repair. A probe or a manual call, which has no interval, is read-only.
    recurring = environment.get("OCF_RESKEY_CRM_meta_interval", "0") not in ("", "0")
    if environment.get("OCF_CHECK_LEVEL", "0") not in ("", "0"):
        from cloudvip.core.audit import audit

        return audit(mover, group, _seconds(environment, 30), recurring, _unreachable_nodes)
    result = mover.monitor(group, recurring)
    if recurring and result.outcome is Outcome.SUCCESS and _may_have_rejoined(mover, group):
        from cloudvip.core.audit import audit_now

        # The other side of the split may have claimed the VIPs, and then died. Pacemaker would not know.
        result = audit_now(mover, group, _REJOIN_AUDIT_SECONDS, _unreachable_nodes)
    if recurring and result.outcome is Outcome.SUCCESS and mover.state.needs_retry(group):
        from cloudvip.core.audit import retry

        # In the background, because a stop and the health checks must not wait for an API that is down.
        with contextlib.suppress(OSError):
            process.detach(lambda: retry(mover, group, _unreachable_nodes))
    elif recurring and result.outcome is Outcome.SUCCESS and _is_audit_overdue(mover, group):
        from cloudvip.core.audit import audit

        with contextlib.suppress(OSError):
            process.detach(lambda: audit(mover, group, _AUDIT_SECONDS, True, _unreachable_nodes))
    if recurring and result.outcome is Outcome.SUCCESS and os.path.exists(mover.checks_file):
        return _run_health_checks(mover, group, _seconds(environment, 20))
    return result


def _may_have_rejoined(mover: Mover, group: str) -> bool:
    """Return whether the membership has changed since the last audit, and this node is not cut off now."""
    audited = (mover.state.read(AUDITED + group) or {}).get(MEMBERSHIP)
    return audited is not None and audited != mover.membership() and not (_unreachable_nodes() or mover.is_frozen())


def _is_audit_overdue(mover: Mover, group: str) -> bool:
    """Return whether nothing audits a group. pcs drops the monitor of depth 10 if the user writes any monitor."""
    claim = mover.state.held(group)
    last = mover.state.read(AUDITED + group) or {}
    age = mover.clock.now() - last.get("at", max(claim.since.values(), default=0.0)) if claim else 0.0
    # A negative age follows a step of the clock.
    return not 0 <= age <= _AUDIT_OVERDUE and not 0 <= age <= mover.pace("audit_interval", 0.0) + _AUDIT_OVERDUE


def _run_health_checks(mover: Mover, group: str, seconds: float) -> Result:
    """Run the holder's health checks, and fail the monitor if a check has failed `fall` times in a row."""
    from cloudvip.core.checks import load, run_checks
    from cloudvip.core.succession import successors

    try:
        # Until a run has told Pacemaker of a renamed or split group, its VIPs fail over with this one.
        config = mover.readable_config()
        checks = load(mover.checks_file, group, *(successors(config, mover.state, group) if config else ()))
        reasons = run_checks(checks, seconds)
        counts = _count(mover.state, group, reasons)
    except (ConfigError, OSError) as error:
        # An unknown check result never causes a failover.
        mover.log.warning(f"monitor {group}: the checks are not known to pass: {error}")
        return Result(Outcome.SUCCESS)
    has_failed = any(counts.get(check.name, 0) >= check.fall for check in checks)
    problem = _describe_failures(
        {f"{name}, failure {counts[name]} in a row": reason for name, reason in reasons.items()}
    )
    outcome = Outcome.FAILED if has_failed else Outcome.SUCCESS
    if problem:
        mover.log.decision(Operation.MONITOR.value, group, outcome.name.lower(), problem=problem)
    if has_failed:
        mover.record(group).change(Release, trouble=problem, lingers=False)
        mover.failures(group).count(CHECK)
    return Result(outcome, problem)


def _count(state: State, group: str, names: Iterable[str]) -> Dict[str, int]:
    """Update and return the consecutive failures of the failing checks `names`; reset all others. Raises OSError."""
    before = state.read(FAILURES + group) or {}
    counts = {name: before.get(name, 0) + 1 for name in names}
    state.update(FAILURES + group, counts)
    return counts


def _describe_failures(reasons: Mapping[str, str]) -> str:
    return "; ".join(f"check {name}: {reason}" for name, reason in reasons.items())


def _unreachable_nodes() -> Dict[str, int]:
    """Return the unreachable nodes and their corosync join counts, if this node sees no other node.

    Only in a pair can both sides of a split have quorum. The join count reveals whether a node has been back in the
    meantime. The result is also empty if Pacemaker or corosync cannot be queried.
    """
    try:
        nodes = process.run(["crm_node", "--list"], timeout=5.0).decode("utf-8", "replace")
        # Each line has a node's ID, its name, and `member` or `lost`.
        words = [line.split() for line in nodes.splitlines()]
        missing = {w[0]: w[1] for w in words if len(w) == 3 and w[2] != "member"}
        if not missing or len(words) - len(missing) > 1:
            return {}
        members = process.run(["corosync-cmapctl", "runtime.members."], timeout=5.0).decode("utf-8", "replace")
    except process.ProcessError:
        return {}
    joins = {node: int(count) for node, count in re.findall(r"\.(\d+)\.join_count .*= (\d+)", members)}
    return {name: joins.get(node, 0) for node, name in missing.items()}


def _validate(mover: Mover, group: str, environment: Mapping[str, str]) -> Result:
    del environment
    try:
        mover.config().group(group)
    except ConfigError as error:
        return Result(Outcome.FAILED, str(error))
    return Result(Outcome.SUCCESS)


def _seconds(environment: Mapping[str, str], default: float) -> float:
    """Return the seconds that an action may take: Pacemaker's timeout, less a margin for reporting the result."""
    try:
        allowed = float(environment["OCF_RESKEY_CRM_meta_timeout"]) / 1000
    except (KeyError, ValueError):
        allowed = default
    return max(allowed - _MARGIN, allowed / 2)


def _explain(errors: TextIO, reason: str) -> None:
    # Pacemaker shows a single line with this prefix as the failure's reason in its status.
    errors.write("ocf-exit-reason:{}\n".format(reason.replace("\n", " ")))
