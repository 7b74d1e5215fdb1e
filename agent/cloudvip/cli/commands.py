# SPDX-License-Identifier: GPL-3.0-or-later
"""The `cloudvip` commands with their arguments, and the dispatch to their handlers."""

import argparse
import math
import os
from typing import Callable, Optional, Sequence, TextIO

from cloudvip import VERSION
from cloudvip.base.config import ConfigError
from cloudvip.base.errors import CloudError
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import ProcessError
from cloudvip.cli import handlers
from cloudvip.cli.usage import CHECK, EXIT, NO_CONFIG, check_options
from cloudvip.core.mover import Mover

_Parser = argparse.ArgumentParser
_Handler = Callable[[handlers.Invocation], int]
# Adds a command, given its name, its handler and its help.
_AddCommand = Callable[[str, _Handler, str], _Parser]
_JSON = "print JSON"
_CHECK_ONLY = "change nothing; print what would happen, or why it would be refused"
_LONGEST_REASON = 200


def _seconds(text: str) -> float:
    try:
        seconds = float(text)
    except ValueError:
        seconds = math.nan
    if not 0 <= seconds < math.inf:
        raise argparse.ArgumentTypeError(f"{text!r}: expected a number of seconds")
    return seconds


def _reason(argument: str) -> str:
    # Python 3.6 decodes the arguments as ASCII in the C locale.
    text = os.fsencode(argument).decode("utf-8", "replace").strip()
    if len(text) > _LONGEST_REASON or not text.isprintable():
        raise argparse.ArgumentTypeError(f"expected one line of at most {_LONGEST_REASON} printable characters")
    return text


def run_move(call: handlers.Invocation) -> int:
    from cloudvip.cli import move

    return move.run(call)


def run_maintenance(call: handlers.Invocation) -> int:
    from cloudvip.cli import maintenance

    return maintenance.run(call)


def run_link_drill(call: handlers.Invocation) -> int:
    from cloudvip.cli import link_drill

    return link_drill.run(call)


def run_explain(call: handlers.Invocation) -> int:
    from cloudvip.cli import explain

    return explain.run(call)


def _flag(parser: _Parser, name: str, text: str) -> None:
    parser.add_argument(name, action="store_true", help=text)


def _add_reports(add: _AddCommand) -> None:
    status = add("status", handlers.run_status, "where each VIP is, and whether this node would take over")
    _flag(status, "--json", _JSON)

    text = "whether a takeover would work, and what to do if not; renews the token, moves nothing"
    doctor = add("doctor", handlers.run_doctor, text)
    _flag(doctor, "--json", _JSON)
    _flag(doctor, "--verbose", "also print the checks that pass")
    text = "retry for up to SECONDS while all failures are temporary, as after a change of a policy"
    doctor.add_argument("--wait", type=_seconds, default=0.0, metavar="SECONDS", help=text)

    text = "whether one connection passes this node, step by step, and what stops it; sends nothing to the network"
    explain = add("explain", run_explain, text)
    explain.add_argument("source", metavar="FROM", help="an address, or the name of a routed network or a VIP")
    explain.add_argument("target", metavar="TO[:PORT]", help="the same; an IPv6 address with a port needs brackets")
    text = "by default tcp with a port, and icmp without one"
    explain.add_argument("--protocol", choices=("tcp", "udp", "icmp"), default="", type=str.lower, help=text)
    text = "where the connection arrives; by default where the way back leads"
    explain.add_argument("--interface", default="", metavar="NAME", help=text)
    _flag(explain, "--json", _JSON)

    text = "print this node's metrics in the text format of Prometheus; calls the cloud only rarely"
    metrics = add("metrics", handlers.run_metrics, text)
    text = "write the metrics to cloudvip.prom in this directory for node_exporter, and print nothing"
    metrics.add_argument("--textfile", metavar="DIRECTORY", help=text)

    text = "whether the interfaces and the cloud agree with what this node has claimed; repairs nothing"
    add("audit", handlers.run_audit, text).add_argument("group", metavar="GROUP", nargs="?")


def _add_operations(add: _AddCommand) -> None:
    text = "have the cluster move a group to another node, and wait for it; by default all that this node holds"
    move = add("move", run_move, text)
    move.add_argument("group", metavar="GROUP", nargs="?")
    move.add_argument("--to", default="", metavar="NODE", help="by default any node that would take over")
    text = "exit with status 3 after SECONDS, and let the move continue in the background"
    move.add_argument("--wait", type=_seconds, metavar="SECONDS", help=text)
    _flag(move, "--force", "move even if the target lacks the connections or cannot serve the group")
    _flag(move, "--temporary", "let the group fail back afterwards, if cloudvip_failback_delay is set")
    _flag(move, "--stand-aside", "only keep this node from getting the group in its next move; move.yml does this")
    _flag(move, "--at-shutdown", "only if the node shuts down, and wait for the last packets; a service does this")

    text = "take this node out of service until further notice, or put it back"
    maintenance = _subcommands(add("maintenance", run_maintenance, text))
    text = "hand the groups over and take none, also after a reboot; refused if no other node could serve"
    on = maintenance("on", text)
    on.add_argument("--reason", type=_reason, metavar="TEXT", help="shown by the status and the metrics")
    on.add_argument("--prefer", default="", metavar="NODE", help="with Pacemaker, the first choice of target")
    _flag(on, "--check", _CHECK_ONLY)
    off = maintenance("off", "start the engine and end a standby, if this node is able to take over")
    _flag(off, "--force", "skip the takeover check, and serve even without quorum; risks a split brain")
    _flag(off, "--check", _CHECK_ONLY)

    text = "forget this node's failed checks, services and claims, and its restarts of other nodes"
    add("reset-damping", handlers.run_reset_damping, text)

    text = "move a group to this node, bypassing the cluster"
    add("claim", handlers.run_claim, text).add_argument("group", metavar="GROUP")

    text = "take a group's addresses off this node's interfaces; never touches the cloud"
    add("release", handlers.run_release, text).add_argument("group", metavar="GROUP")


def _add_events(add: _AddCommand) -> None:
    history = add("history", handlers.run_history, "what has moved to and from this node, when and why")
    _flag(history, "--json", _JSON)
    _flag(history, "--keep", "only add the new events to the history; a service does this")

    text = "send the queued notifications to the hooks on standard input; a service does this"
    _flag(add("notify", handlers.run_notify, text), "--test", "have that service send a test message to each hook")


def _add_automation(add: _AddCommand) -> None:
    """Add the commands that mainly the playbooks and the systemd units run."""
    text = "try a new program and configuration before they take effect; the playbook does this"
    trial = add("trial", handlers.run_trial, text)
    trial.add_argument("directory", metavar="DIRECTORY")
    _flag(trial, "--in-sandbox", "try only the user's script; the trial does this")

    text = "take a link down for a while, and restore it; drill.yml does this"
    drill = _subcommands(add("link-drill", run_link_drill, text))
    start = drill("start", "arm the restoration, and print the time at which the link goes down")
    start.add_argument("interface", metavar="INTERFACE")
    start.add_argument("seconds", type=_seconds, metavar="SECONDS")
    _flag(start, "--check", _CHECK_ONLY)
    restore = drill("restore", "bring the link up with its addresses and routes; a service does this")
    _flag(restore, "--rehearse", "only prove that this would work")

    add("adopt", handlers.run_adopt, "claim every group that this node serves already without a claim; moves nothing")

    text = "whether the interfaces and the routing tables of the VIPs are as they should be"
    interfaces = add("interfaces", handlers.run_interfaces, text)
    text = "repair them; changes only what differs, and no VIP"
    interfaces.add_argument("action", metavar="apply", nargs="?", choices=("apply",), help=text)
    _flag(interfaces, "--periodic", "in maintenance, apply only once after a boot; a service does this")

    text = "the routes to customers, SNAT, isolation, and the connections that the nodes share"
    router = _subcommands(add("router", handlers.run_router, text))
    router("apply", "set the routes and the table of nftables; touches only what differs")
    router("remove", "delete the routes and the table; the playbook does this")
    router("close", "stop forwarding what needs SNAT or isolation; a teardown does this")
    router("watch", "set the routes and the table again whenever something changes them; a service does this")
    router("sync", "take the connections over together with the VIPs; a service does this")

    text = "give groups that this node cannot serve to one that can; a service does this"
    health = add("health", handlers.run_health, text)
    health.add_argument("--verdict", metavar="TOKEN", help="only examine this node, and store the result")
    _flag(health, "--readiness", "with --verdict: do not call the cloud")
    _flag(health, "--compare", "only ask the peers whether this node is out of date")
    _flag(health, "--withdraw", "only tell the peers that the service has ended")

    text = "apply a changed configuration to what this node holds"
    add("apply", handlers.run_apply, text).add_argument("group", metavar="GROUP", nargs="?")

    vrrp = add("vrrp", handlers.run_vrrp, "claim and release groups by keepalived's VRRP state; a service does this")
    _flag(vrrp, "--interfaces", "only write the current interface names for keepalived")

    add("elector", handlers.run_elector, "claim and release groups by an external election; a service does this")

    text = "keep the groups for SECONDS while keepalived stops, so that another engine can take over; 0 ends that"
    add("handover", handlers.run_handover, text).add_argument("seconds", type=_seconds, metavar="SECONDS")

    text = "show or renew the token that signs a takeover's calls to the cloud"
    token = _subcommands(add("token", handlers.run_token, text))
    refresh = token("refresh", "get a new token and keep it if it works")
    _flag(refresh, "--due", "only if half of the current token's lifetime has passed")
    token("show", "print the token's age and remaining lifetime, never the token itself")


def _subcommands(command: _Parser) -> Callable[[str, str], _Parser]:
    """Make a command require a subcommand. Return the function that adds one, given its name and its help."""
    choices = command.add_subparsers(dest="subcommand", metavar="COMMAND")
    return lambda name, text: choices.add_parser(name, help=text)


def make_parser() -> _Parser:
    raw = argparse.RawDescriptionHelpFormatter
    parser = _Parser("cloudvip", description="Virtual IP addresses of this node.", epilog=EXIT, formatter_class=raw)
    parser.add_argument("--version", action="version", version="cloudvip " + VERSION)
    choices = parser.add_subparsers(dest="command", metavar="COMMAND")

    def add(name: str, handler: _Handler, text: str) -> _Parser:
        command = choices.add_parser(name, help=text, description=text, epilog=EXIT, formatter_class=raw)
        command.set_defaults(handler=handler)
        return command

    for add_commands in (_add_reports, _add_operations, _add_events, _add_automation):
        add_commands(add)
    # Registered only so that --help lists it: `cloudvip check` bypasses this module.
    choices.add_parser("check", help=CHECK, parents=[check_options()], add_help=False)
    return parser


def _as_utf8(stream: TextIO) -> TextIO:
    """Reopen an ASCII stream as UTF-8. Python 3.6 uses ASCII in the C locale, but a maintenance reason is any text."""
    if stream.encoding != "ANSI_X3.4-1968":
        return stream
    return open(stream.fileno(), "w", buffering=1, encoding="utf-8", errors="replace", closefd=False)


def run(arguments: Sequence[str], output: TextIO, errors: TextIO, make_mover: Optional[Callable[[], Mover]]) -> int:
    parser, output, errors = make_parser(), _as_utf8(output), _as_utf8(errors)
    options = parser.parse_args(list(arguments))
    handler: Optional[_Handler] = getattr(options, "handler", None)
    if handler is None or getattr(options, "subcommand", "") is None:
        parser.print_usage(errors)
        return 2
    needs_root = options.command != "notify" or options.test
    if needs_root and os.geteuid() != 0:
        errors.write("cloudvip: this needs root\n")
        return 1
    try:
        return handler(handlers.Invocation((make_mover or Mover)(), options, output, errors))
    except ConfigError as error:
        errors.write(f"cloudvip: {error}\n{NO_CONFIG}")
    except (CloudError, NetdevError, ProcessError, OSError) as error:
        errors.write(f"cloudvip: {error}\n")
    return 1
