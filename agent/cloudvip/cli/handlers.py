# SPDX-License-Identifier: GPL-3.0-or-later
"""The handlers of the commands that commands.py describes. Each returns its exit status, and imports lazily."""

import argparse
import json
import sys
from typing import Iterable, List, NamedTuple, TextIO

from cloudvip.base.clock import duration
from cloudvip.base.config import Config, is_group_name
from cloudvip.base.model import Outcome, Result
from cloudvip.core.evidence import forget_failures
from cloudvip.core.linger import permitted
from cloudvip.core.mover import Mover
from cloudvip.core.reconcile import describe
from cloudvip.core.record import Flapping
from cloudvip.core.succession import awaits_successor

_CLAIM_SECONDS = 60.0
_ADOPT_SECONDS = _SYSTEMD_SECONDS = 20.0
# Timeout for a token renewal, including all of its requests.
_TOKEN_SECONDS = 60.0
# How long to wait for an interface to appear at boot.
_INTERFACES_SECONDS = 30.0
# Name of the state file that marks the interfaces as configured since boot.
_APPLIED = "interfaces-applied"

_AFTER_CLAIM = (
    "If the group runs on another node, that node releases it at its next periodic check, and the cluster starts it "
    "on a node of its choice."
)
_TAKEN = """cloudvip: {1} has group {0}, and both nodes would answer for its addresses. Nothing is claimed.
  To move the group here, run cloudvip release {0} on {1}, and then repeat this command.
"""
_TAKEN_BACK = "If you release the group on its holder, the cluster restarts it on a node of its choice."
_AFTER_RELEASE = (
    "If the group runs here, the next monitor finds it gone, and the cluster chooses a node to start it on."
)


class Invocation(NamedTuple):
    mover: Mover
    options: argparse.Namespace
    output: TextIO
    errors: TextIO


def run_claim(call: Invocation) -> int:
    """Claim a group by hand, bypassing the engine. Refuse if another node would keep answering for it."""
    group = _begin_manual_move(call)
    holder = call.mover.taken_by(group)
    if holder:
        call.errors.write(_TAKEN.format(group, holder))
        _warn(call, _TAKEN_BACK)
        return 1
    _warn(call, _AFTER_CLAIM)
    result = call.mover.claim(group, call.mover.pace("claim_timeout", _CLAIM_SECONDS))
    claim = call.mover.state.held(group)
    if result.outcome is Outcome.SUCCESS and claim and claim.failed():
        result = Result(Outcome.FAILED, f"{describe(claim.pending)}. This node holds the group, and serves the rest.")
    return _finish(result, call.errors)


def run_release(call: Invocation) -> int:
    group = _begin_manual_move(call)
    if call.mover.lingering.get(group):
        call.output.write(f"{group}: lingers no more\n")
    else:
        _warn(call, _AFTER_RELEASE)
    return _finish(call.mover.release(group), call.errors)


def _begin_manual_move(call: Invocation) -> str:
    """Validate and return the group name, and set the reason that the history records. Raises ConfigError."""
    group: str = call.options.group
    # A claimed group can be released without a configuration, but a mistyped name must fail.
    if not is_group_name(group) or not (call.mover.state.claim(group) or call.mover.lingering.has_record(group)):
        call.mover.config().group(group)
    call.mover.reason = f"a person ran cloudvip {call.options.command}"
    return group


def _warn(call: Invocation, consequence: str) -> None:
    from cloudvip.engines.registry import manual_move_warning

    call.errors.write(manual_move_warning(call.options.group, consequence))


def _finish(result: Result, errors: TextIO) -> int:
    if result.outcome is Outcome.SUCCESS:
        return 0
    errors.write(f"cloudvip: {result.reason}\n")
    return 1


def run_apply(call: Invocation) -> int:
    """Apply a changed configuration to the groups that this node holds, or that linger here."""
    mover = call.mover
    config = mover.config()
    only = call.options.group
    if only:
        # Refuse an unknown group.
        config.group(only)
    _end_forbidden_lingering(call, config, [only] if only else mover.lingering.groups())
    codes = [0]
    for name in [only] if only else sorted(config.groups):
        if _needs_apply(mover, config, name):
            codes.append(_finish(mover.apply(name, config.pace("claim_timeout", _CLAIM_SECONDS)), call.errors))
            call.output.write(f"{name}: taken up\n")
    if not only:
        codes += _release_former_groups(call, config)
    return max(codes)


def _end_forbidden_lingering(call: Invocation, config: Config, groups: Iterable[str]) -> None:
    """End the lingering of those VIPs of the groups for which the configuration no longer permits it."""
    lingering = call.mover.lingering
    for name in groups:
        found = lingering.get(name)
        if found and lingering.end(name, permitted(config, name, found.vips)):
            call.output.write(f"{name}: lingers no more\n")


def _needs_apply(mover: Mover, config: Config, group: str) -> bool:
    """Return whether this node holds the group with an outdated claim, or with pending or misplaced VIPs."""
    claim = mover.state.held(group)
    if claim is None or mover.awaits_resource(group):
        return False
    if claim.pending or claim.revision != config.groups[group].revision:
        return True
    return bool(mover.netdev.misplaced(mover.interfaces() or (), claim.vips))


def _release_former_groups(call: Invocation, config: Config) -> List[int]:
    """Release the claimed groups that have left the configuration, and return an exit code for each.

    No engine releases a former group that it has never known, as after a change of the engine.
    """
    mover = call.mover
    codes = []
    for name in sorted(config.former_groups.keys() - config.groups.keys()):
        if mover.state.has_claim(name) and not awaits_successor(config, mover.state, name):
            codes.append(_finish(mover.release(name), call.errors))
            call.output.write(f"{name}: released\n")
    return codes


def run_status(call: Invocation) -> int:
    from cloudvip.report.status import status_and_verdict
    from cloudvip.report.status_text import table

    mover = call.mover
    options = call.options
    output = call.output
    data, verdict = status_and_verdict(mover)
    output.write((json.dumps(data, indent=2) if options.json else table(data, verdict)) + "\n")
    # With --json, always exit with 0: callers read the verdict from the JSON, and treat other statuses as no answer.
    return 0 if options.json else verdict.exit_status


def run_audit(call: Invocation) -> int:
    """Compare this node's claims with the interfaces and the cloud. Return 1 on a mismatch, 3 if unknown."""
    mover = call.mover
    options = call.options
    output = call.output
    if options.group:
        mover.config().group(options.group)
    from cloudvip.report.status import vip_locations
    from cloudvip.report.status_text import disagreements

    groups = vip_locations(mover, mover.config())[0]["groups"]
    codes = set()
    for name in [options.group] if options.group else groups:
        wrong, unknown = disagreements(groups[name])
        if wrong:
            codes.add(1)
        elif unknown:
            codes.add(3)
        held = "held by this node" if groups[name]["claimed"] else "not held by this node"
        lines = wrong + [f"unknown: {text}" for text in unknown] or [f"as it should be, {held}"]
        output.write("".join(f"{name}: {line}\n" for line in lines))
    # A known mismatch (1) takes precedence over an unknown result (3).
    return 1 if 1 in codes else max(codes, default=0)


def run_reset_damping(call: Invocation) -> int:
    from cloudvip.base.systemd import Unit, systemctl
    from cloudvip.core.restart_limit import restarted_nodes
    from cloudvip.core.services import configured_services

    for group in call.mover.config().groups:
        call.mover.record(group).change(Flapping, failures={})
        call.mover.record(group).forget_failure({})
        for service in configured_services(call.mover.config().file, group):
            Unit(service.unit, _SYSTEMD_SECONDS, systemctl).run_verb("reset-failed")
    forget_failures(call.mover.state, call.mover.durable)
    for peer in restarted_nodes(call.mover):
        peer.reset()
    call.mover.log.info("damping: a person ran cloudvip reset-damping")
    call.output.write("this node has forgotten its failures; the other nodes keep theirs until you run this there\n")
    return 0


def run_history(call: Invocation) -> int:
    from cloudvip.report.history import history, store_new, table

    mover = call.mover
    options = call.options
    output = call.output
    # Store the queued events first, so that the output does not lag behind the history service.
    store_new(mover)
    if not options.keep:
        events = history()
        output.write(json.dumps(events, indent=2) + "\n" if options.json else table(events))
    return 0


def run_doctor(call: Invocation) -> int:
    from cloudvip.base.findings import UNTESTED, Level
    from cloudvip.report.doctor import doctor
    from cloudvip.report.verdict import NodeVerdict

    mover = call.mover
    options = call.options
    output = call.output
    findings = doctor(mover, options.wait)
    verdict = NodeVerdict(findings)
    if options.json:
        output.write(json.dumps([dict(f._asdict(), level=f.level.value) for f in findings], indent=2) + "\n")
    elif not (options.verbose or verdict.untested) and all(finding.level is Level.OK for finding in findings):
        output.write(f"all is well on this node, a takeover would work: {findings[0].text}\n")
    else:
        for finding in findings:
            if finding.level is Level.OK and not (options.verbose or finding.kind == UNTESTED):
                continue
            label = finding.kind if finding.kind == UNTESTED else finding.level.value
            output.write(f"{label:7} {finding.subject}: {finding.text}\n")
            if finding.remedy:
                remedy = finding.remedy.replace("\n", f"\n{'':11}")
                output.write(f"{'':8}-> {remedy}\n")
        output.write(verdict.summary() + "\n")
    return verdict.exit_status


def run_interfaces(call: Invocation) -> int:
    return _apply_interfaces(call) if call.options.action == "apply" else _show_interfaces(call)


def _apply_interfaces(call: Invocation) -> int:
    """Configure the VIPs' interfaces, and print the commands that have changed something."""
    from cloudvip.base.interfaces import InterfaceConfigurator, as_command, vip_interfaces
    from cloudvip.base.mtu import Mtus

    mover = call.mover
    config = mover.config()
    desired = vip_interfaces(config.file)
    mtus = Mtus(config.file, mover.state)
    interfaces = InterfaceConfigurator(mover.clock)
    is_repeat = call.options.periodic and mover.state.read(_APPLIED) is not None
    if is_repeat and mover.maintenance.in_force():
        return 0
    mover.state.write(_APPLIED, {})
    lines = interfaces.apply(desired, 0.0 if is_repeat else _INTERFACES_SECONDS, mtus.prepare)
    if config.router:
        lines += interfaces.delete_oci_utils_rules({v.address for g in config.groups.values() for v in g.vips})
    if interfaces.reply_table_error:
        mover.log.warning(f"interfaces: the table for replies cannot be loaded: {interfaces.reply_table_error}")
    call.output.write("".join(f"{as_command(line)}\n" for line in lines))
    return 0


def _show_interfaces(call: Invocation) -> int:
    """Print the VIPs' interfaces as configured, and how the kernel differs. Return 1 if it does."""
    from cloudvip.base.interfaces import InterfaceConfigurator, differences, reply_table_differences, vip_interfaces
    from cloudvip.base.mtu import Mtus

    mover = call.mover
    config = mover.config()
    desired = vip_interfaces(config.file)
    mtus = Mtus(config.file, mover.state)
    current = InterfaceConfigurator(mover.clock).read(desired)
    for interface in desired:
        if not interface.mtu and not interface.vips:
            continue
        link = current.link(interface)
        name = link.name if link else interface.mac
        address = f"{interface.address}/{interface.prefix}" if interface.mtu else "configured by something else"
        vips = ", ".join(interface.vips)
        own_table = f" with table {interface.vip_table}" if interface.via_main_table else ""
        call.output.write(f"{name}: {address}, table {interface.table}, VIPs {vips}{own_table}\n")
    wrong = differences(desired, current) + mtus.differences(current) + reply_table_differences(desired, current)
    call.output.write("".join(f"{text}\n" for text in wrong))
    return 1 if wrong else 0


def run_token(call: Invocation) -> int:
    mover = call.mover
    options = call.options
    output = call.output
    config = mover.config()
    driver = mover.cloud(config)
    if options.subcommand == "refresh":
        if options.due and not driver.is_renewal_due():
            return 0
        if driver.renew([vip for group in config.groups.values() for vip in group.vips], _TOKEN_SECONDS):
            mover.log.info("token: refreshed")
        elif options.due:
            return 0
    facts = driver.facts()
    if "token_seconds_left" not in facts:
        output.write("this cloud needs no token\n")
        return 0
    age = facts["token_age_seconds"]
    left = facts["token_seconds_left"]
    output.write("no token\n" if left is None else f"{duration(age)} old, {duration(left)} left\n")
    return 0 if left and left > 0 else 1


def run_adopt(call: Invocation) -> int:
    """Record a claim for each group that this node already serves without one, and settle the groups' services."""
    from cloudvip.core.adopt import adopt, adopt_services, drop_outdated_adoption, forget_changed_adoptions

    forget_changed_adoptions(call.mover)
    dropped = [name for name in call.mover.config().groups if drop_outdated_adoption(call.mover, name, _ADOPT_SECONDS)]
    call.output.write("".join(f"{name}: released\n" for name in dropped))
    adopted = [name for name in call.mover.config().groups if adopt(call.mover, name, _ADOPT_SECONDS)]
    call.output.write("".join(f"{name}: adopted\n" for name in adopted))
    for name in call.mover.config().groups:
        call.output.writelines(line + "\n" for line in adopt_services(call.mover, name))
    return 0


def run_metrics(call: Invocation) -> int:
    from cloudvip.report.metrics import metrics, write

    if call.options.textfile is None:
        call.output.write(metrics(call.mover))
    else:
        write(call.options.textfile, metrics(call.mover))
    return 0


def run_notify(call: Invocation) -> int:
    if call.options.test:
        from cloudvip.report.doctor.hooks import send_test

        return send_test(call.mover, call.output)
    from cloudvip.report.notify import notify

    return notify(sys.stdin)


def run_trial(call: Invocation) -> int:
    from cloudvip.report.trial import trial, trial_in_sandbox

    if call.options.in_sandbox:
        trial_in_sandbox(call.options.directory)
        return 0
    failures = trial(call.options.directory)
    call.output.write(json.dumps([dict(f._asdict(), level=f.level.value) for f in failures]) + "\n")
    return 1 if failures else 0


def run_vrrp(call: Invocation) -> int:
    from cloudvip.engines.keepalived.config import name_interfaces
    from cloudvip.engines.keepalived.consumer import Consumer

    if call.options.interfaces:
        name_interfaces(call.mover)
    else:
        Consumer(call.mover).run()
    return 0


def run_handover(call: Invocation) -> int:
    from cloudvip.engines.keepalived.worker import handover

    handover(call.mover, call.options.seconds)
    return 0


def run_elector(call: Invocation) -> int:
    from cloudvip.engines.external.elector import ElectorService

    ElectorService(call.mover).run()
    return 0


def run_health(call: Invocation) -> int:
    from cloudvip.policy.examiner import write_verdict
    from cloudvip.policy.health import compare_once, watch, withdraw

    if call.options.verdict:
        write_verdict(call.mover, call.options.verdict, call.options.readiness)
    elif call.options.compare:
        compare_once(call.mover)
    elif call.options.withdraw:
        withdraw(call.mover)
    # `--readiness` without `--verdict` must not start a second service.
    elif not call.options.readiness:
        watch(call.mover)
    return 0


def run_router(call: Invocation) -> int:
    from cloudvip.core.router import kernel, settings, sync, watch

    mover = call.mover
    command = call.options.subcommand
    if command == "watch":
        watch.watch(mover)
    if command == "sync":
        configured = settings.routing_of(mover.config()).sync
        if configured:
            sync.serve(mover, configured)
        call.output.write("connection sync is off in this cluster: see cloudvip_sync_connections\n")
    else:
        change = {"apply": kernel.apply, "close": kernel.disable_forwarding, "remove": kernel.remove}[command]
        call.output.write("".join(f"{line}\n" for line in change(mover)))
    return 0
