# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of `cloudvip` commands, their argument parser, and the dispatch to their handlers."""

import argparse
import math
import os
from typing import Any, Callable, Dict, NamedTuple, Optional, Sequence, TextIO, Tuple

from cloudvip import VERSION
from cloudvip.base.config import ConfigError
from cloudvip.base.errors import CloudError
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import ProcessError
from cloudvip.cli import handlers
from cloudvip.cli.usage import CHECK, EXIT, NO_CONFIG, check_options
from cloudvip.core.mover import Mover

# The name of an argument, and the keyword arguments for argparse's add_argument().
_Argument = Tuple[str, Dict[str, Any]]
_LONGEST_REASON = 200


class Command(NamedTuple):
    """One command of `cloudvip`.

    subcommands: (name, help, arguments) of each subcommand. If there are any, one is required.
    needs_root: returns whether the command needs root with the given options.
    """

    name: str
    run: Callable[[handlers.Invocation], int]
    help: str
    arguments: Sequence[_Argument] = ()
    subcommands: Sequence[Tuple[str, str, Sequence[_Argument]]] = ()
    needs_root: Callable[[argparse.Namespace], bool] = lambda _: True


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


def _argument(name: str, **settings: Any) -> _Argument:
    return name, settings


def _flag(name: str, text: str) -> _Argument:
    return _argument(name, action="store_true", help=text)


def _run_move(call: handlers.Invocation) -> int:
    from cloudvip.cli import move

    return move.run(call)


def _run_maintenance(call: handlers.Invocation) -> int:
    from cloudvip.cli import maintenance

    return maintenance.run(call)


def _run_link_drill(call: handlers.Invocation) -> int:
    from cloudvip.cli import link_drill

    return link_drill.run(call)


def _run_health(call: handlers.Invocation) -> int:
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


def _run_router(call: handlers.Invocation) -> int:
    from cloudvip.cli import router

    return router.run(call)


_JSON = _flag("--json", "print JSON")
_CHECK_ONLY = _flag("--check", "change nothing; print what would happen, or why it would be refused")
_GROUP = _argument("group", metavar="GROUP")
_ANY_GROUP = _argument("group", metavar="GROUP", nargs="?")

COMMANDS = (
    Command("status", handlers.run_status, "where each VIP is, and whether this node would take over", [_JSON]),
    Command(
        "doctor",
        handlers.run_doctor,
        "whether a takeover would work, and what to do if not; renews the token, moves nothing",
        [
            _JSON,
            _flag("--verbose", "also print the checks that pass"),
            _argument(
                "--wait",
                type=_seconds,
                default=0.0,
                metavar="SECONDS",
                help="retry for up to SECONDS while all failures are temporary, as after a change of a policy",
            ),
        ],
    ),
    Command(
        "metrics",
        handlers.run_metrics,
        "print this node's metrics in the text format of Prometheus; calls the cloud only rarely",
        [
            _argument(
                "--textfile",
                metavar="DIRECTORY",
                help="write the metrics to cloudvip.prom in this directory for node_exporter, and print nothing",
            )
        ],
    ),
    Command(
        "audit",
        handlers.run_audit,
        "whether the interfaces and the cloud agree with what this node has claimed; repairs nothing",
        [_ANY_GROUP],
    ),
    Command(
        "move",
        _run_move,
        "have the cluster move a group to another node, and wait for it; by default all that this node holds",
        [
            _ANY_GROUP,
            _argument("--to", default="", metavar="NODE", help="by default any node that would take over"),
            _argument(
                "--wait",
                type=_seconds,
                metavar="SECONDS",
                help="exit with status 3 after SECONDS, and let the move continue in the background",
            ),
            _flag("--force", "move even if the target lacks the connections or cannot serve the group"),
            _flag("--temporary", "let the group fail back afterwards, if cloudvip_failback_delay is set"),
            _flag("--stand-aside", "only keep this node from getting the group in its next move; move.yml does this"),
            _flag("--at-shutdown", "only if the node shuts down, and wait for the last packets; a service does this"),
        ],
    ),
    Command(
        "maintenance",
        _run_maintenance,
        "take this node out of service until further notice, or put it back",
        subcommands=[
            (
                "on",
                "hand the groups over and take none, also after a reboot; refused if no other node could serve",
                [
                    _argument("--reason", type=_reason, metavar="TEXT", help="shown by the status and the metrics"),
                    _argument(
                        "--prefer", default="", metavar="NODE", help="with Pacemaker, the first choice of target"
                    ),
                    _CHECK_ONLY,
                ],
            ),
            (
                "off",
                "start the engine and end a standby, if a takeover proves to work",
                [_flag("--force", "skip the proof, and serve even without quorum; risks a split brain"), _CHECK_ONLY],
            ),
        ],
    ),
    Command(
        "reset-damping",
        handlers.run_reset_damping,
        "forget this node's failed checks, services and claims, and its restarts of other nodes",
    ),
    Command("claim", handlers.run_claim, "move a group to this node, bypassing the cluster", [_GROUP]),
    Command(
        "release",
        handlers.run_release,
        "take a group's addresses off this node's interfaces; never touches the cloud",
        [_GROUP],
    ),
    Command(
        "history",
        handlers.run_history,
        "what has moved to and from this node, when and why",
        [_JSON, _flag("--keep", "only add the new events to the history; a service does this")],
    ),
    Command(
        "notify",
        handlers.run_notify,
        "send the queued notifications to the hooks on standard input; a service does this",
        [_flag("--test", "have that service send a test message to each hook")],
        needs_root=lambda options: bool(options.test),
    ),
    Command(
        "trial",
        handlers.run_trial,
        "try a new program and configuration before they take effect; the playbook does this",
        [
            _argument("directory", metavar="DIRECTORY"),
            _argument("--in-sandbox", action="store_true", help="try only the user's script; the trial does this"),
        ],
    ),
    Command(
        "link-drill",
        _run_link_drill,
        "take a link down for a while, and restore it; drill.yml does this",
        subcommands=[
            (
                "start",
                "arm the restoration, and print the time at which the link goes down",
                [
                    _argument("interface", metavar="INTERFACE"),
                    _argument("seconds", type=_seconds, metavar="SECONDS"),
                    _CHECK_ONLY,
                ],
            ),
            (
                "restore",
                "bring the link up with its addresses and routes; a service does this",
                [_flag("--rehearse", "only prove that this would work")],
            ),
        ],
    ),
    Command(
        "adopt", handlers.run_adopt, "claim every group that this node serves already without a claim; moves nothing"
    ),
    Command(
        "interfaces",
        handlers.run_interfaces,
        "whether the interfaces and the routing tables of the VIPs are as they should be",
        [
            _argument(
                "action",
                metavar="apply",
                nargs="?",
                choices=("apply",),
                help="repair them; changes only what differs, and no VIP",
            ),
            _flag("--periodic", "in maintenance, apply only once after a boot; a service does this"),
        ],
    ),
    Command(
        "router",
        _run_router,
        "the routes to customers, SNAT, isolation, and the connections that the nodes share",
        subcommands=[
            ("apply", "set the routes and the table of nftables; touches only what differs", []),
            ("remove", "delete the routes and the table; the playbook does this", []),
            ("close", "stop forwarding what needs SNAT or isolation; a teardown does this", []),
            ("watch", "set the routes and the table again whenever something changes them; a service does this", []),
            ("sync", "take the connections over together with the VIPs; a service does this", []),
        ],
    ),
    Command(
        "health",
        _run_health,
        "give groups that this node cannot serve to one that can; a service does this",
        [
            _argument("--verdict", metavar="TOKEN", help="only examine this node, and store the result"),
            _flag("--readiness", "with --verdict: do not call the cloud"),
            _flag("--compare", "only ask the peers whether this node is out of date"),
            _flag("--withdraw", "only tell the peers that the service has ended"),
        ],
    ),
    Command("apply", handlers.run_apply, "apply a changed configuration to what this node holds", [_ANY_GROUP]),
    Command(
        "vrrp",
        handlers.run_vrrp,
        "claim and release groups by keepalived's VRRP state; a service does this",
        [_flag("--interfaces", "only write the current interface names for keepalived")],
    ),
    Command("elector", handlers.run_elector, "claim and release groups by an external election; a service does this"),
    Command(
        "handover",
        handlers.run_handover,
        "keep the groups for SECONDS while keepalived stops, so that another engine can take over",
        [_argument("seconds", type=_seconds, metavar="SECONDS")],
    ),
    Command(
        "token",
        handlers.run_token,
        "show or renew the token that signs a takeover's calls to the cloud",
        subcommands=[
            (
                "refresh",
                "get a new token and keep it if it works",
                [_flag("--due", "only if half of the current token's lifetime has passed")],
            ),
            ("show", "print the token's age and remaining lifetime, never the token itself", []),
        ],
    ),
)


def _parser() -> argparse.ArgumentParser:
    raw = argparse.RawDescriptionHelpFormatter
    text = "Virtual IP addresses of this node."
    parser = argparse.ArgumentParser(prog="cloudvip", description=text, epilog=EXIT, formatter_class=raw)
    parser.add_argument("--version", action="version", version="cloudvip " + VERSION)
    choices = parser.add_subparsers(dest="command", metavar="COMMAND")
    for command in COMMANDS:
        own = choices.add_parser(
            command.name, help=command.help, description=command.help, epilog=EXIT, formatter_class=raw
        )
        _add_arguments(own, command.arguments)
        if command.subcommands:
            below = own.add_subparsers(dest="subcommand", metavar="COMMAND")
            for name, text, arguments in command.subcommands:
                _add_arguments(below.add_parser(name, help=text), arguments)
    # Registered only so that --help lists it: `cloudvip check` bypasses this module.
    choices.add_parser("check", help=CHECK, parents=[check_options()], add_help=False)
    return parser


def _add_arguments(parser: argparse.ArgumentParser, arguments: Sequence[_Argument]) -> None:
    for name, settings in arguments:
        parser.add_argument(name, **settings)


def _as_utf8(stream: TextIO) -> TextIO:
    """Reopen an ASCII stream as UTF-8. Python 3.6 uses ASCII in the C locale, but a maintenance reason is any text."""
    if stream.encoding != "ANSI_X3.4-1968":
        return stream
    return open(stream.fileno(), "w", buffering=1, encoding="utf-8", errors="replace", closefd=False)


def run(arguments: Sequence[str], output: TextIO, errors: TextIO, make_mover: Optional[Callable[[], Mover]]) -> int:
    """Run one command and return the exit status, see --help."""
    parser, output, errors = _parser(), _as_utf8(output), _as_utf8(errors)
    options = parser.parse_args(list(arguments))
    command = next((command for command in COMMANDS if command.name == options.command), None)
    if command is None or (command.subcommands and options.subcommand is None):
        parser.print_usage(errors)
        return 2
    if command.needs_root(options) and os.geteuid() != 0:
        errors.write("cloudvip: this needs root\n")
        return 1
    try:
        return command.run(handlers.Invocation((make_mover or Mover)(), options, output, errors))
    except ConfigError as error:
        errors.write(f"cloudvip: {error}\n{NO_CONFIG}")
    except (CloudError, NetdevError, ProcessError, OSError) as error:
        errors.write(f"cloudvip: {error}\n")
    return 1
