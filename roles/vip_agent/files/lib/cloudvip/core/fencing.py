# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fence agent does, whichever the cloud."""

import contextlib
from typing import Callable, Dict, List, Optional

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import detach
from cloudvip.clouds import CLOUDS
from cloudvip.clouds.devices import DeviceFenceDriver
from cloudvip.clouds.fencing import ANSWER_SECONDS, FenceDriver, TieBreaker
from cloudvip.core.address import lost_address
from cloudvip.core.mover import HAS_FENCED, LET_GO, Mover
from cloudvip.core.power_on import PowerOn

# Seconds for one action. Less than the timeout in the cluster's configuration, so that the reason is reported.
_POWER_SECONDS = 150.0
_END_SECONDS = 3.0
_CLAIM_SECONDS = 10.0
# For how long a node is watched after its start. A read of EC2 may be five minutes old.
_BOOT_SECONDS = 360.0
# Seconds for which the neighbours are told where the VIPs are, once the node is off that has told them otherwise.
_ANNOUNCED = 5.0


class Fencing:
    """Switches instances off and on through a cloud's driver. Its methods raise CloudError.

    config: None on an instance that has only the fence agent.
    """

    def __init__(self, mover: Mover, config: Optional[Config], driver: FenceDriver) -> None:
        self.mover = mover
        self._config = config
        self._driver = driver
        self._power = driver.power

    def instances(self) -> Dict[str, str]:
        """What the cloud calls the instances that can be fenced, by name."""
        return self._driver.instances()

    def examine(self) -> None:
        """Find out whether fencing is ready."""
        self._driver.prepare()
        self._driver.monitor(self.within(ANSWER_SECONDS))

    def is_off(self, instance_id: str) -> bool:
        """Whether the instance is known to be off. Any state in which it may still run counts as on."""
        power = self._power
        return power.known(power.state(instance_id, self.within(ANSWER_SECONDS))) in power.off.done

    def refuse_without_address(self) -> None:
        """Refuse to fence if this node has lost its peers by losing its own address.

        A holder whose address is only missing may fence, as in any split: the address is usually back within seconds.
        """
        try:
            lost = lost_address(self._config, self.mover.netdev.read()) if self._config else None
        except NetdevError:
            return
        if lost and (lost.new or not self.mover.state.claimed_groups()):
            raise CloudError(ErrorKind.FATAL, f"{lost}, so it switches off no other node")

    def switch_on(self, instance_id: str) -> None:
        """Start an instance, and return when it runs."""
        self._power.reach(instance_id, self._power.on, self.within(_POWER_SECONDS))

    def switch_off(
        self, instance_id: str, name: str, start: bool, may_start: Callable[[], bool] = lambda: True
    ) -> None:
        """Switch an instance off, and return when the cloud says that it is.

        name: of the node in the cluster. start: start it again; if that fails, it is off. may_start: asked only
        when the instance is off, so that the fencing does not wait for it.
        """
        power, log, deadline = self._power, self.mover.log, self.within(_POWER_SECONDS)
        turn = self._driver.tie_breaker()
        log.info(f"fencing {name}: {instance_id} is to be switched off")
        try:
            power.reach(
                instance_id,
                power.off,
                deadline,
                tell=lambda state: self._take_back(instance_id, state),
                may_act=lambda: self._must_not_fence(turn, deadline),
                may_send=turn.over if turn else None,
            )
        except CloudError as error:
            log.warning(f"fencing {name}: not known to be off: {error}")
            raise CloudError(error.kind, f"not known to be off: {error}") from error
        log.info(f"fencing {name}: it is off")
        with contextlib.suppress(OSError):
            self.mover.state.write(HAS_FENCED, {"at": self.mover.clock.now()})
        is_booting = start and may_start() and self._start(instance_id, name)
        if turn:
            turn.end(self.within(_END_SECONDS))
        if is_booting:
            # The cluster waits for this process before it starts what ran on the node.
            with contextlib.suppress(OSError):
                detach(lambda: self._watch_boot(instance_id, name))

    def allow_restart(self, name: str, in_maintenance: bool) -> bool:
        """Decide whether the cluster restarts a node that it has fenced. Count the restart, or log the refusal."""
        if self._config is None:
            # Somebody else's cluster expects a reboot to end with a start, as with every fence agent.
            return True
        power_on = PowerOn(self.mover, name)
        refusal = "it is in maintenance" if in_maintenance else power_on.refusal()
        if refusal:
            self.mover.log.warning(f"fencing {name}: it is off and stays off, start it yourself: {refusal}")
        else:
            power_on.record()
        return not refusal

    def _start(self, instance_id: str, name: str) -> bool:
        """Start an instance that is off. Returns whether that was accepted, and is not known to be done."""
        power = self._power
        states: List[str] = []
        try:
            power.reach(instance_id, power.started, self.within(self._driver.start_seconds), tell=states.append)
        except CloudError as error:
            self.mover.log.warning(f"fencing {name}: it is off and stays off, start it yourself: {error}")
            return False
        return states[-1] not in power.on.done

    def _watch_boot(self, instance_id: str, name: str) -> None:
        """Say so if the instance does not come to run: a cloud may accept a start, and then give it up."""
        problem = self._power.failed_start(instance_id, self.within(_BOOT_SECONDS))
        if problem:
            self.mover.log.warning(f"fencing {name}: it was started and does not run, start it yourself: {problem}")

    def _take_back(self, instance_id: str, state: str) -> None:
        """Take back the VIPs that a node has taken from this one. It is being switched off, and is in this state.

        VIPs do not wait for the fencing. So in a split brain the loser takes them right before it goes, and only the
        next audit would notice.
        """
        config, mover = self._config, self.mover
        # Where both can answer, the other node goes on announcing the VIPs until it is off.
        if config is None or not (config.exclusive or state in self._power.off.done):
            return
        for name in config.groups:
            # If an audit has let the group go, that was for the sake of the other node.
            mover.state.remove(LET_GO + name)
            if not config.exclusive:
                mover.announce(name, _ANNOUNCED)
            elif self._has_taken(config, instance_id, name):
                mover.claim(name, _CLAIM_SECONDS)

    def _has_taken(self, config: Config, instance_id: str, group: str) -> bool:
        """Whether the cloud delivers to an instance any VIP of a group that this node has claimed."""
        claim = self.mover.state.claim(group)
        if claim is None or not claim.complete:
            return False
        theirs = {owner for owner, node in config.nodes.items() if self._driver.nodes.get(node) == instance_id}
        places = self.mover.cloud(config).locate(claim.vips, self.within(_CLAIM_SECONDS))
        return any(place.owner in theirs for place in places.values())

    def _must_not_fence(self, turn: Optional[TieBreaker], deadline: Deadline) -> str:
        """Why this node must switch off no other one, if so. Raises CloudError if that is not known yet.

        In a split brain, the node whose request the cloud accepts first stays.
        """
        if turn:
            turn.take(deadline)
        if not self._driver.own:
            return ""
        state = self._power.state(self._driver.own, deadline)
        is_leaving = state in self._power.off.done + self._power.off.under_way
        return f"this node is {state} itself, so it switches off no other" if is_leaving else ""

    def within(self, seconds: float) -> Deadline:
        """The end of so much time."""
        return Deadline(self.mover.clock, seconds)


def configured(mover: Mover) -> Optional[Config]:
    """The node's configuration; None on an instance that has none."""
    try:
        return mover.config()
    except ConfigError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return None
        raise


def connect() -> Fencing:
    """The fencing of this node's devices or of its cloud, or else of the cloud that needs no configuration for it.

    Raises ConfigError and CloudError.
    """
    mover = Mover()
    config = configured(mover)
    if config and config.fence_agents:
        return Fencing(mover, config, DeviceFenceDriver(config, mover.state, mover.clock))
    make = CLOUDS[config.cloud].fence_driver if config else None
    if make is None:
        config = None
        make = next((cloud.fence_driver for cloud in CLOUDS.values() if cloud.fences_without_config), None)
    if make is None:
        raise ConfigError("the cloud of this node has no fencing")
    return Fencing(mover, config, make(config, mover.state, mover.clock, mover.log))
