# SPDX-License-Identifier: GPL-3.0-or-later
"""What the command `cloudvip` does, all but `check`."""

import argparse
import contextlib
import json
import math
import os
import re
import sys
from typing import Callable, Optional, Sequence, TextIO

from cloudvip import VERSION
from cloudvip.cli import CHECK, EXIT, PLAYBOOK, check_options
from cloudvip.config import ConfigError, is_group_name
from cloudvip.errors import CloudError
from cloudvip.model import Outcome
from cloudvip.mover import Mover, Result
from cloudvip.netdev import NetdevError

_CLAIM_SECONDS = 60.0
_ADOPT_SECONDS = 20.0
# How long a renewal of the token may take, with all that it asks for.
_TOKEN_SECONDS = 60.0
# For an interface to appear, at boot.
_INTERFACES_SECONDS = 30.0

_MANAGED = """cloudvip: the cluster manages group {0} as resource {1} and does not learn of this.
  {2}
  To move the group for good: crm_resource --move --resource {1} --node NODE (--clear undoes the constraint).
"""
_ELECTED = """cloudvip: keepalived decides where group {0} is, and the master takes it back within half a minute.
  To move the group: systemctl restart keepalived, on the master. A node that is not has to release what it has claimed.
"""
_CHOSEN = "cloudvip: somebody else's election decides where group {0} is, and has its way within seconds.\n"
_AFTER_CLAIM = (
    "Unless it runs here already, the node where it runs lets go at its next audit, and the cluster starts it on a "
    "node of its choice."
)
_TAKEN = """cloudvip: {1} has group {0}, and both nodes would answer for its addresses. Nothing is claimed.
  To have it here: cloudvip release {0}, on {1}, and then again what you have just done.
"""
_TAKEN_BACK = "Whatever is released where it runs, the cluster starts again on a node of its choice."
_AFTER_RELEASE = "If it runs here, the next monitor finds it gone, and the cluster starts it on a node of its choice."


def _seconds(text: str) -> float:
    try:
        seconds = float(text)
    except ValueError:
        seconds = math.nan
    if not 0 <= seconds < math.inf:
        raise argparse.ArgumentTypeError(f"{text!r}: expected a number of seconds")
    return seconds


def _parser() -> argparse.ArgumentParser:
    raw = argparse.RawDescriptionHelpFormatter
    text = "Virtual IP addresses of this node."
    parser = argparse.ArgumentParser(prog="cloudvip", description=text, epilog=EXIT, formatter_class=raw)
    parser.add_argument("--version", action="version", version="cloudvip " + VERSION)
    commands = parser.add_subparsers(dest="command", metavar="COMMAND")

    def add(name: str, text: str) -> argparse.ArgumentParser:
        return commands.add_parser(name, help=text, description=text, epilog=EXIT, formatter_class=raw)

    status = add("status", "where each VIP is, and whether this node would take over")
    doctor = add("doctor", "whether a takeover would work, and what to do if not; renews the token, moves nothing")
    for command in (status, doctor):
        command.add_argument("--json", action="store_true", help="print JSON")
    text = "look again for that long while something fails that may go away by itself, such as a new policy"
    doctor.add_argument("--verbose", action="store_true", help="print what is well, too")
    doctor.add_argument("--wait", type=_seconds, default=0.0, metavar="SECONDS", help=text)
    text = "what monitoring has to know of this node, in the text format of Prometheus; asks the cloud rarely"
    text_file = "write it to cloudvip.prom in this directory, which node_exporter reads, instead of printing it"
    add("metrics", text).add_argument("--textfile", metavar="DIRECTORY", help=text_file)
    text = "whether the interfaces and the cloud agree with what this node has claimed; repairs nothing"
    add("audit", text).add_argument("group", metavar="GROUP", nargs="?")
    add("claim", "move a group here").add_argument("group", metavar="GROUP")
    text = "take a group's addresses off this node's interfaces; never touches the cloud"
    add("release", text).add_argument("group", metavar="GROUP")
    command = add("history", "what has moved to and from this node, when and why")
    command.add_argument("--json", action="store_true", help="print JSON")
    text = "take in what the mover has noted since; a service does this"
    command.add_argument("--keep", action="store_true", help=text)
    command = add("notify", "tell others what has moved, by the hooks on standard input; a service does this")
    command.add_argument("--test", action="store_true", help="have that service send a test message to each hook")
    # Only for the help: whoever checks does not come here.
    commands.add_parser("check", help=CHECK, parents=[check_options()], add_help=False)
    text = "try a new program and configuration before they take effect; the playbook does this"
    add("trial", text).add_argument("directory", metavar="DIRECTORY")
    add("adopt", "claim every group that this node serves already without a claim; moves nothing")
    command = add("interfaces", "the interfaces and the ways out of the VIPs: whether they are as they should be")
    text = "make them so; touches only what differs, and no VIP"
    command.add_argument("action", metavar="apply", nargs="?", choices=("apply",), help=text)
    command = add("apply", "take up a changed configuration of what this node holds")
    command.add_argument("group", metavar="GROUP", nargs="?")
    command = add("vrrp", "keep each group where keepalived says; a service does this")
    command.add_argument(
        "--interfaces", action="store_true", help="only tell keepalived what its interfaces are called"
    )
    add("elector", "keep the groups where somebody else's election says; a service does this")
    command = add("handover", "hold what is held for so long although keepalived ends: another engine takes it over")
    command.add_argument("seconds", type=_seconds, metavar="SECONDS")
    token = commands.add_parser("token", help="the token that a takeover signs with").add_subparsers(
        dest="token_command", metavar="COMMAND"
    )
    refresh = token.add_parser("refresh", help="get a new token and keep it if it works")
    refresh.add_argument("--due", action="store_true", help="only if half of the present one's life is over")
    token.add_parser("show", help="how long the token lives; never the token itself")
    return parser


def run(argv: Sequence[str], output: TextIO, errors: TextIO, make_mover: Optional[Callable[[], Mover]]) -> int:
    """Run one command and return the exit status, see --help."""
    parser = _parser()
    options = parser.parse_args(list(argv[1:]))
    if options.command is None or (options.command == "token" and options.token_command is None):
        parser.print_usage(errors)
        return 2
    if options.command == "notify" and not options.test:
        from cloudvip.notify import notify

        return notify(sys.stdin)
    if os.geteuid() != 0:
        errors.write("cloudvip: this needs root\n")
        return 1
    if options.command == "trial":
        from cloudvip.trial import trial

        failures = trial(options.directory)
        output.write(json.dumps([dict(f._asdict(), level=f.level.value) for f in failures]) + "\n")
        return 1 if failures else 0
    mover = (make_mover or Mover)()
    try:
        if options.command == "token":
            return _token(mover, options, output)
        if options.command == "doctor":
            return _doctor(mover, options, output)
        if options.command == "adopt":
            from cloudvip.adopting import adopt

            adopted = [name for name in mover.config().groups if adopt(mover, name, _ADOPT_SECONDS)]
            output.write("".join(f"{name}: adopted\n" for name in adopted))
            return 0
        if options.command == "interfaces":
            return _interfaces(mover, options, output)
        if options.command == "apply":
            return _apply(mover, options, output, errors)
        if options.command == "vrrp":
            from cloudvip.vrrp import Consumer, name_interfaces

            if options.interfaces:
                name_interfaces(mover)
                return 0
            Consumer(mover).run()
        if options.command == "elector":
            from cloudvip.elector import Guard

            Guard(mover).run()
            return 0
        if options.command == "handover":
            from cloudvip.vrrp import handover

            handover(mover, options.seconds)
            return 0
        if options.command == "notify":
            from cloudvip.doctor_notify import send_test

            return send_test(mover, output)
        if options.command == "history":
            return _history(mover, options, output)
        if options.command == "audit":
            return _audit(mover, options, output)
        if options.command == "metrics":
            from cloudvip.metrics import metrics, write

            if options.textfile is None:
                output.write(metrics(mover))
            else:
                write(options.textfile, metrics(mover))
            return 0
        if options.command == "status":
            return _status(mover, options, output)
        # What was claimed can be released without a configuration, but a mistyped name must not look like a success.
        if not is_group_name(options.group) or not mover.state.claim(options.group):
            mover.config().group(options.group)
        mover.reason = f"a person ran cloudvip {options.command}"
        if options.command == "claim":
            holder = mover.taken_by(options.group)
            if holder:
                errors.write(_TAKEN.format(options.group, holder))
                _warn(options.group, _TAKEN_BACK, errors)
                return 1
            _warn(options.group, _AFTER_CLAIM, errors)
            return _finish(mover.claim(options.group, _CLAIM_SECONDS), errors)
        _warn(options.group, _AFTER_RELEASE, errors)
        return _finish(mover.release(options.group), errors)
    except ConfigError as error:
        errors.write(f"cloudvip: {error}\n{PLAYBOOK}")
        return 1
    except (CloudError, NetdevError, OSError) as error:
        errors.write(f"cloudvip: {error}\n")
        return 1


def _warn(group: str, consequence: str, errors: TextIO) -> None:
    """Say what follows if the cluster manages the group. A node without Pacemaker, or with it down, has no such."""
    from cloudvip import process

    having = f"instance_attributes/nvpair[@name='group' and @value='{group}']"
    query = ["cibadmin", "--query", "--xpath", f"//primitive[@provider='cloudvip' and {having}]"]
    try:
        found = re.search(rb"<primitive\b[^>]*\sid=\"([^\"]+)\"", process.run(query, timeout=5.0))
    except process.ProcessError:
        found = None
    if found:
        errors.write(_MANAGED.format(group, found.group(1).decode("utf-8", "replace"), consequence))
        return
    for unit, text in (("cloudvip-vrrp.service", _ELECTED), ("cloudvip-elector.service", _CHOSEN)):
        with contextlib.suppress(process.ProcessError):
            process.run(["systemctl", "is-active", "--quiet", unit], timeout=5.0)
            errors.write(text.format(group))


def _finish(result: Result, errors: TextIO) -> int:
    if result.outcome is Outcome.SUCCESS:
        return 0
    errors.write(f"cloudvip: {result.reason}\n")
    return 1


def _apply(mover: Mover, options: argparse.Namespace, output: TextIO, errors: TextIO) -> int:
    config = mover.config()
    if options.group:
        config.group(options.group)
    codes = [0]
    for name in [options.group] if options.group else sorted(config.groups):
        claim = mover.state.claim(name)
        if claim and claim.complete and (claim.pending or claim.revision != config.groups[name].revision):
            codes.append(_finish(mover.apply(name, _CLAIM_SECONDS), errors))
            output.write(f"{name}: taken up\n")
    return max(codes)


def _status(mover: Mover, options: argparse.Namespace, output: TextIO) -> int:
    from cloudvip.status import judged, table

    data, verdict = judged(mover)
    output.write((json.dumps(data, indent=2) if options.json else table(data, verdict)) + "\n")
    # Programs find the verdict in the JSON, and take every other exit status for no answer.
    return 0 if options.json else verdict.exit_status


def _audit(mover: Mover, options: argparse.Namespace, output: TextIO) -> int:
    if options.group:
        mover.config().group(options.group)
    from cloudvip.status import disagreements, places

    groups = places(mover, mover.config())[0]["groups"]
    codes = set()
    for name in [options.group] if options.group else groups:
        wrong, unknown = disagreements(groups[name])
        codes.add(1 if wrong else 3 if unknown else 0)
        held = "held by this node" if groups[name]["claimed"] else "not held by this node"
        lines = wrong + [f"unknown: {text}" for text in unknown] or [f"as it should be, {held}"]
        output.write("".join(f"{name}: {line}\n" for line in lines))
    # What is known to be wrong weighs more than what is not known.
    return 1 if 1 in codes else max(codes, default=0)


def _history(mover: Mover, options: argparse.Namespace, output: TextIO) -> int:
    from cloudvip.history import Keeper, history, table

    # A person need not wait for the service either.
    Keeper(mover).keep()
    if not options.keep:
        events = history()
        output.write(json.dumps(events, indent=2) + "\n" if options.json else table(events))
    return 0


def _doctor(mover: Mover, options: argparse.Namespace, output: TextIO) -> int:
    from cloudvip.doctor import doctor
    from cloudvip.findings import Level
    from cloudvip.verdict import Verdict

    findings = doctor(mover, options.wait)
    verdict = Verdict(findings)
    if options.json:
        output.write(json.dumps([dict(f._asdict(), level=f.level.value) for f in findings], indent=2) + "\n")
    elif not options.verbose and all(finding.level is Level.OK for finding in findings):
        output.write(f"all is well, a takeover would work: {findings[0].text}\n")
    else:
        for finding in findings:
            if finding.level is Level.OK and not options.verbose:
                continue
            output.write(f"{finding.level.value:8}{finding.subject}: {finding.text}\n")
            if finding.remedy:
                remedy = finding.remedy.replace("\n", f"\n{'':11}")
                output.write(f"{'':8}-> {remedy}\n")
        output.write(verdict.sentence() + "\n")
    return verdict.exit_status


def _interfaces(mover: Mover, options: argparse.Namespace, output: TextIO) -> int:
    from cloudvip.interfaces import Interfaces, differences

    desired = mover.config().interfaces
    interfaces = Interfaces(mover.clock)
    if options.action == "apply":
        output.write("".join(f"ip {line}\n" for line in interfaces.apply(desired, _INTERFACES_SECONDS)))
        return 0
    current = interfaces.read()
    for interface in desired:
        link = current.link(interface)
        name, vips = link.name if link else interface.mac, ", ".join(interface.vips)
        what = (
            f"{interface.address}/{interface.prefix}, table" if interface.mtu else "configured by something else, table"
        )
        if interface.mtu or vips:
            output.write(f"{name}: {what} {interface.table}, VIPs {vips}\n")
    wrong = differences(desired, current)
    output.write("".join(f"{text}\n" for text in wrong))
    return 1 if wrong else 0


def _token(mover: Mover, options: argparse.Namespace, output: TextIO) -> int:
    config = mover.config()
    driver = mover.cloud(config)
    if options.token_command == "refresh":
        vips = [vip for group in config.groups.values() for vip in group.vips]
        if driver.renew(vips, _TOKEN_SECONDS, options.due):
            mover.log.info("token: refreshed")
        elif options.due:
            return 0
    facts = driver.facts()
    if "token_seconds_left" not in facts:
        output.write("this cloud needs no token\n")
        return 0
    from cloudvip.status import duration

    age, left = facts["token_age_seconds"], facts["token_seconds_left"]
    output.write("no token\n" if left is None else f"{duration(age)} old, {duration(left)} left\n")
    return 0 if left and left > 0 else 1
