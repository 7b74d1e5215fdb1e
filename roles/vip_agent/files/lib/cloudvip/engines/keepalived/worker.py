# SPDX-License-Identifier: GPL-3.0-or-later
"""How a master that cannot serve a group has keepalived elect another node."""

from cloudvip.base.config import ConfigError
from cloudvip.base.model import Truth
from cloudvip.engines.keepalived import adverts
from cloudvip.engines.keepalived.handover import handover
from cloudvip.engines.peers import peers
from cloudvip.engines.worker import GroupWorker

# A holder that stops answers until it has let go: so often at most, when it is asked twice a second.
_LETTING_GO = 4
# So often nobody may answer in a row where somebody did, and the seconds between: a takeover is shorter.
_LOOKS, _LOOK_EVERY = 3, 5.0
# Seconds within which a master sends an advert, with every profile.
_LISTEN = 1.1
# What keepalived adds to the priority of a group's instance stands in a file; so little is a fault. For so long at
# least: the next node is master long before, and this one may be the only one there is.
WEIGHT = "weight-"
_FAULT, SOUND = -254, 0
_FAULT_SECONDS = 2.0
# Until this node is master again if it is the only one, with all profiles but the slowest.
_ALONE_SECONDS = 5.0


class VrrpWorker(GroupWorker):
    """Steps down by putting the group's VRRP instance into FAULT."""

    def _keep_off(self) -> bool:
        """Stand back while others serve the group who do not tell this node: they may have gone on without it for good.

        It must not advertise either, because keepalived stumbles over the words of strangers.
        """
        self._alone = False
        mover, name = self._mover, self._name
        others = mover.taken_by(name)
        if not others:
            return False
        mover.state.write(WEIGHT + name, _FAULT)
        # A holder that stops is silent soon, and this node is the next one.
        if all(mover.taken_by(name) for _ in range(_LETTING_GO)):
            mover.log.warning(
                f"vrrp {name}: {others} has the group and does not tell this node, which keeps off: has it been "
                "removed from the cluster?"
            )
            silent = 0
            while silent < _LOOKS and not self._hears_a_peer():
                mover.clock.sleep(_LOOK_EVERY - _LISTEN)
                silent = 0 if mover.taken_by(name) else silent + 1
        mover.state.write(WEIGHT + name, SOUND)
        return True

    def _hears_a_peer(self) -> bool:
        """Whether the adverts of a master get through by now, as they do once a firewall has been opened."""
        try:
            config = self._mover.config()
            routers = [config.vrrp[self._name]]
            return adverts.listen(routers, _LISTEN).heard.get(routers[0]) in peers(config)
        except (ConfigError, KeyError, OSError):
            return False

    def _step_down(self) -> None:
        """Give another node its turn: what keeps this one from serving may be its own fault, and VRRP sees none.

        While the cloud does not answer this node has nothing to offer: one that is preferred would take the group back
        again and again, only to fail. A release that is still to be done does not wait for that.
        """
        state, clock = self._mover.state, self._mover.clock
        state.write(WEIGHT + self._name, _FAULT)
        clock.sleep(_FAULT_SECONDS)
        while not state.has_claim(self._name) and self._truths() <= {Truth.UNKNOWN}:
            clock.sleep(_FAULT_SECONDS)
        state.write(WEIGHT + self._name, SOUND)

    def _step_down_for_service(self) -> None:
        if self._mover.exclusive():
            # The addresses themselves are well, and stay until another node has them.
            handover(self._mover, _ALONE_SECONDS)
        self._step_down()
