# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip link-drill`: take a link down for a while, and restore it without help from outside.

A transient systemd unit takes the link down, and has the restoration as its ExecStopPost. So the link cannot be down
without a pending restoration, however the unit ends. A reboot, as after a fencing, restores the link anyway.
"""

import re
from typing import Dict, List

from cloudvip.base import process
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.link_loss import link_loss
from cloudvip.base.link_snapshot import LinkSnapshot, replay, restore, take_snapshot
from cloudvip.base.netdev import NetdevError
from cloudvip.base.systemd import properties_of_unit, systemctl
from cloudvip.cli.handlers import Invocation
from cloudvip.core.mover import Mover
from cloudvip.engines.registry import active_engine
from cloudvip.engines.steering import MoveError

UNIT = "cloudvip-link-drill.service"
# The name of the command, of its state file, and of its operation in the journal.
_NAME = "link-drill"
_REFUSED = 4
# Seconds until the link goes down, in which the caller gets its answer over that link.
_DELAY = 5
# Timeout for arming the unit, in seconds.
_ARMING = 20.0
# Seconds between polls.
_PAUSE = 0.1
# A disk that is cut off may fail for good. If it is the boot volume, the restoration cannot even start.
_STORAGE = {3260: "iSCSI", 4420: "NVMe over TCP", 10809: "NBD"}


def run(call: Invocation) -> int:
    """Run a subcommand, and return the exit status. Raises ConfigError, NetdevError, ProcessError and OSError."""
    mover = call.mover
    options = call.options
    if options.subcommand == "restore":
        return _restore(call)
    config = mover.config()
    vips = [vip.address for group in config.groups.values() for vip in group.vips]
    try:
        snapshot = take_snapshot(options.interface, vips)
        problems = _problems(mover, config, snapshot)
    except (MoveError, NetdevError) as error:
        problems = [str(error)]
    if problems:
        call.errors.writelines(problem + "\n" for problem in problems)
        return _REFUSED
    if not options.check:
        mover.state.write(_NAME, snapshot._asdict())
        call.output.write(f"{_arm(options.interface, options.seconds, mover.clock):.3f}\n")
    return 0


def _problems(mover: Mover, config: Config, snapshot: LinkSnapshot) -> List[str]:
    """Return the reasons why the node or the cluster might not recover from the drill."""
    # systemd and the shell would interpret other characters.
    if not re.fullmatch(r"[A-Za-z0-9_.-]+", snapshot.links[0]):
        return [f"{snapshot.links[0]!r}: expected an interface name of letters, digits, '_', '.' and '-'"]
    if _unit()["LoadState"] == "loaded":
        return [f"another drill is under way: wait for it, or end it with systemctl stop {UNIT}"]
    loss = link_loss(config, snapshot, mover.netdev)
    return [
        *(f"a disk is attached over it by {name}" for port, name in _STORAGE.items() if port in loss.cut_ports),
        *(active_engine(config).isolation_risks(config, loss) if loss.cuts_heartbeat else ()),
        *(f"its state could not be restored: {error}" for error in replay(snapshot)),
    ]


def _unit() -> Dict[str, str]:
    shown = systemctl(["show", "--property=LoadState,ExecMainStartTimestampMonotonic", UNIT], _ARMING)
    return properties_of_unit(shown)


def _arm(interface: str, seconds: float, clock: Clock) -> float:
    """Start the unit, and return the Unix time at which it takes the link down. Raises ProcessError."""
    restoration = f"/usr/sbin/cloudvip {_NAME} restore"
    properties = (
        "Type=oneshot",
        f"TimeoutStartSec={_ARMING + _DELAY + seconds:.0f}",
        "TimeoutStopSec=120",
        # This holds back the periodic repair of the interfaces, which would end the fault early.
        "Before=cloudvip-interfaces.service",
        f"ExecStartPre={restoration} --rehearse",
        # The link comes up even if the agent crashes.
        f"ExecStopPost=-/sbin/ip link set dev {interface} up",
        f"ExecStopPost={restoration}",
    )
    fault = f"sleep {_DELAY} && /sbin/ip link set dev {interface} down && sleep {seconds:.0f}"
    options = ["--quiet", "--no-block", "--collect", f"--unit={UNIT}", *(f"--property={each}" for each in properties)]
    process.run(["systemd-run", *options, "/bin/sh", "-c", fault])
    deadline = Deadline(clock, _ARMING)
    while True:
        unit = _unit()
        started = int(unit.get("ExecMainStartTimestampMonotonic") or 0) / 1e6
        if started:
            return clock.now() - clock.monotonic() + started + _DELAY
        if unit["LoadState"] != "loaded":
            break
        if deadline.remaining() <= 0:
            systemctl(["stop", "--no-block", UNIT], _ARMING)
            break
        clock.sleep(_PAUSE)
    raise process.ProcessError(
        f"the unit that restores the link is not ready, so the link stays up: journalctl -u {UNIT}"
    )


def _restore(call: Invocation) -> int:
    """Restore the saved link, or rehearse that. The playbook reads the outcome from the journal."""
    mover = call.mover
    is_rehearsal = call.options.rehearse
    saved = mover.state.read(_NAME)
    try:
        if saved is None:
            errors = ["no state of a link was saved"]
        else:
            errors = replay(LinkSnapshot(**saved)) if is_rehearsal else restore(LinkSnapshot(**saved), mover.clock)
    except (NetdevError, process.ProcessError) as error:
        errors = [str(error)]
    if errors:
        outcome = "failed"
    elif is_rehearsal:
        outcome = "armed"
    else:
        outcome = "restored"
    mover.log.decision(_NAME, "", outcome, problem="; ".join(errors))
    if outcome == "restored":
        mover.state.remove(_NAME)
    call.errors.writelines(error + "\n" for error in errors)
    return int(bool(errors))
