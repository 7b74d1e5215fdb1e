# SPDX-License-Identifier: GPL-3.0-or-later
"""The cloud-independent logic of the fence agent: power nodes off and on."""

import contextlib
from typing import Callable, Dict, List, Optional

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import detach
from cloudvip.base.state import HAS_FENCED
from cloudvip.clouds import CLOUDS
from cloudvip.clouds.devices import DeviceFenceDriver
from cloudvip.clouds.fencing import ANSWER_SECONDS, FenceDriver, TieBreaker
from cloudvip.core.address import lost_address
from cloudvip.core.mover import Mover
from cloudvip.core.record import NEVER, HoldDown
from cloudvip.core.restart_limit import RestartLimit

# Timeout of one power action, in seconds. It is below Pacemaker's timeout, so that the agent can report the cause.
_POWER_SECONDS = 150.0
_END_SECONDS = 3.0
_CLAIM_SECONDS = 10.0
# Seconds for which a restarted instance is polled until it runs. A read from EC2 may be five minutes stale.
_BOOT_SECONDS = 360.0
# Seconds for which the VIPs are announced to the neighbours after a node that announced them too has been fenced.
_ANNOUNCE_SECONDS = 5.0


class Fencing:
    """Powers instances off and on through a fence driver. The methods raise CloudError.

    config: None on an instance that has only the fence agent installed.
    """

    def __init__(self, mover: Mover, config: Optional[Config], driver: FenceDriver) -> None:
        self.mover = mover
        self._config = config
        self._driver = driver
        self._power = driver.power

    def instances(self) -> Dict[str, str]:
        """Return the IDs of the instances that can be fenced, by node name."""
        return self._driver.instances()

    def check_ready(self) -> None:
        """Check that fencing would work, by querying every node's power state. Raises CloudError if it would not."""
        self._driver.prepare()
        self._driver.monitor(self._deadline(ANSWER_SECONDS))

    def is_off(self, instance_id: str) -> bool:
        """Return whether the instance is known to be off. Any state in which it may still run counts as on."""
        power = self._power
        return power.require_known(power.state(instance_id, self._deadline(ANSWER_SECONDS))) in power.off.done

    def refuse_own_node(self, name: str) -> None:
        """Raise CloudError if the target is this node, which could neither confirm that it is off nor start again.

        Pacemaker asks the target when all its peers have refused, as one in maintenance does.
        """
        if self._config and not self._config.has_foreign_engine and name == self._config.node:
            raise CloudError(ErrorKind.FATAL, "a node does not fence itself")

    def refuse_without_address(self) -> None:
        """Raise CloudError if this node must not fence, because it lost its peers by losing its own IP address.

        A holder whose address is missing but not replaced may still fence: the address is usually back within seconds.
        """
        try:
            lost = lost_address(self._config, self.mover.netdev.read()) if self._config else None
        except NetdevError:
            return
        if lost and (lost.new or not self.mover.state.claimed_groups()):
            raise CloudError(ErrorKind.FATAL, f"{lost}, so it does not fence other nodes")

    def switch_on(self, instance_id: str) -> None:
        """Start an instance, and wait until it runs."""
        self._power.drive_to(instance_id, self._power.on, self._deadline(_POWER_SECONDS))

    def switch_off(
        self, instance_id: str, name: str, start: bool, may_start: Callable[[], bool] = lambda: True
    ) -> None:
        """Power an instance off, and wait until the cloud confirms that it is off.

        name: the node's name in the cluster. start: restart the instance afterwards; if that fails, it stays off.
        may_start: can veto the restart. It is called once the instance is off, so that it does not delay the fencing.
        """
        power = self._power
        log = self.mover.log
        deadline = self._deadline(_POWER_SECONDS)
        tie_breaker = self._driver.tie_breaker()
        log.info(f"fencing {name}: {instance_id} is to be switched off")
        try:
            power.drive_to(
                instance_id,
                power.off,
                deadline,
                on_state=lambda state: self._take_back(instance_id, state),
                veto_reason=lambda: self._refusal(tie_breaker, deadline),
                abort_reason=tie_breaker.expiry_reason if tie_breaker else str,
            )
        except CloudError as error:
            log.warning(f"fencing {name}: not known to be off: {error}")
            raise CloudError(error.kind, f"not known to be off: {error}") from error
        log.info(f"fencing {name}: the node is off")
        with contextlib.suppress(OSError):
            self.mover.state.write(HAS_FENCED, {"at": self.mover.clock.monotonic()})
        is_booting = start and may_start() and self._start(instance_id, name)
        if tie_breaker:
            tie_breaker.release(self._deadline(_END_SECONDS))
        if is_booting:
            # Watch the boot in the background: the cluster recovers the node's resources only after this process exits.
            with contextlib.suppress(OSError):
                detach(lambda: self._watch_boot(instance_id, name))

    def allow_restart(self, name: str, veto: str) -> bool:
        """Decide whether the cluster restarts a node that it has fenced. Count the restart, or log the refusal.

        veto: the caller's reason to leave the node off, which may be empty.
        """
        if self._config is None or self._config.has_foreign_engine:
            # A cluster that cloudvip does not manage expects `reboot` to restart the node, as other fence agents do.
            return True
        limit = RestartLimit(self.mover, name)
        refusal = veto or limit.refusal()
        if refusal:
            self.mover.log.warning(f"fencing {name}: it is off and stays off, start it yourself: {refusal}")
        else:
            limit.record()
        return not refusal

    def _start(self, instance_id: str, name: str) -> bool:
        """Request the start of an instance. Return True if the request was accepted and the instance still boots."""
        power = self._power
        states: List[str] = []
        try:
            power.drive_to(
                instance_id, power.started, self._deadline(self._driver.start_seconds), on_state=states.append
            )
        except CloudError as error:
            self.mover.log.warning(f"fencing {name}: it is off and stays off, start it yourself: {error}")
            return False
        return states[-1] not in power.on.done

    def _watch_boot(self, instance_id: str, name: str) -> None:
        """Log a warning if the instance never reaches the running state: a cloud may accept a start and abort it."""
        problem = self._power.failed_start(instance_id, self._deadline(_BOOT_SECONDS))
        if problem:
            self.mover.log.warning(f"fencing {name}: the node did not boot, start it yourself: {problem}")

    def _take_back(self, instance_id: str, state: str) -> None:
        """Take back the VIPs that the node being fenced has taken from this node. state: that node's power state.

        A claim does not wait for fencing. In a split brain, the loser may therefore take the VIPs just before it is
        powered off, and only the next audit would notice.
        """
        config = self._config
        mover = self.mover
        # In a network where two nodes can answer for a VIP, the other node keeps announcing it until it is off.
        if config is None or not (config.exclusive or state in self._power.off.done):
            return
        for name in config.groups:
            # End the hold-down of a group that an audit has given up in favour of the node being fenced.
            mover.record(name).change(HoldDown, began_at=NEVER)
            if not config.exclusive:
                mover.announce(name, _ANNOUNCE_SECONDS)
            elif self._has_taken(config, instance_id, name):
                mover.claim(name, _CLAIM_SECONDS)

    def _has_taken(self, config: Config, instance_id: str, group: str) -> bool:
        """Return whether the cloud delivers any VIP of this node's claim on `group` to the given instance."""
        claim = self.mover.state.held(group)
        if claim is None:
            return False
        its_interfaces = {owner for owner, node in config.nodes.items() if self._driver.nodes.get(node) == instance_id}
        places = self.mover.cloud(config).locate(claim.assigned(), self._deadline(_CLAIM_SECONDS))
        return any(place.owner in its_interfaces for place in places.values())

    def _refusal(self, tie_breaker: Optional[TieBreaker], deadline: Deadline) -> str:
        """Return why this node must not fence: it is being powered off itself. Empty if it may fence.

        In a split brain, the node whose request the cloud accepts first survives. Raises CloudError if the other node
        has won the tie-breaker, or if the API gives no answer.
        """
        if tie_breaker:
            tie_breaker.acquire(deadline)
        if not self._driver.own_instance_id:
            return ""
        state = self._power.state(self._driver.own_instance_id, deadline)
        is_leaving = state in self._power.off.done + self._power.off.under_way
        return f"this node is {state} itself, so it does not fence other nodes" if is_leaving else ""

    def _deadline(self, seconds: float) -> Deadline:
        return Deadline(self.mover.clock, seconds)


def optional_config(mover: Mover) -> Optional[Config]:
    """Return the node's configuration; None if the file does not exist."""
    try:
        return mover.config()
    except ConfigError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return None
        raise


def connect() -> Fencing:
    """Return a Fencing for this node's fence devices, else for its cloud, else for a cloud that needs no configuration.

    Raises ConfigError and CloudError.
    """
    mover = Mover()
    config = optional_config(mover)
    if config and config.fence_agents:
        return Fencing(mover, config, DeviceFenceDriver(config, mover.state, mover.clock))
    make = CLOUDS[config.cloud].fence_driver if config else None
    if make is None:
        config = None
        make = next((cloud.fence_driver for cloud in CLOUDS.values() if cloud.fences_without_config), None)
    if make is None:
        raise ConfigError("the cloud of this node has no fencing")
    return Fencing(mover, config, make(config, mover.state, mover.clock, mover.log))
