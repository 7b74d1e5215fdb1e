# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep one VIP group where an election says, for an engine that only elects and does not call the mover itself."""

import threading
from typing import Set

from cloudvip.base.clock import Deadline
from cloudvip.base.config import ConfigError
from cloudvip.base.model import TRUCE, Outcome, Truth
from cloudvip.base.process import leave
from cloudvip.core.audit import audit
from cloudvip.core.events import remember_trouble
from cloudvip.core.mover import Mover
from cloudvip.engines.schedule import Keeping, Task
from cloudvip.engines.services import Follower

_CLAIM_SECONDS = 30.0
_AUDIT_SECONDS = 20.0
_CHECK_SECONDS = 5.0
# What Keeping learns by the answer of _do.
_ENDED = {
    Task.RELEASE: Keeping.released,
    Task.CLAIM: Keeping.claimed,
    Task.CHECK: Keeping.checked,
    Task.MONITOR: Keeping.monitored,
    Task.AUDIT: Keeping.audited,
}


class GroupWorker:
    """Does for one group what Keeping says, in a thread of its own; a release is done by whoever says so, at once."""

    def __init__(self, mover: Mover, name: str) -> None:
        self._mover = mover
        self._name = name
        self.keeping = Keeping()
        self._changed = threading.Condition()
        self.following = Follower(mover, name)
        # When an audit has let the group go to another master, on a network where both would answer.
        self._let_go = -TRUCE
        self._alone = False

    def start(self) -> None:
        """Start the thread. Whatever it did not expect ends the process, which is started again and looks anew."""
        threading.Thread(target=self._run, daemon=True).start()

    def promote(self, resumed: bool = False, alone: bool = False) -> None:
        """This node is master. resumed: it was before this process was there. alone: it has heard no other one yet."""
        with self._changed:
            self._let_go = -TRUCE
            self._alone = alone
            self.keeping.promote(self._now(), claimed=resumed and self._held())
            self._changed.notify()

    def contest(self) -> None:
        """Another node was master as well, and has been told otherwise."""
        with self._changed:
            self._let_go = -TRUCE
            self._alone = False
            self.keeping.contest(self._now())
            self._changed.notify()

    def demote(self, spare: float = 0.0) -> None:
        """This node is not master: release, unless somebody else takes over within `spare` seconds."""
        with self._changed:
            at_once = self.keeping.demote(self._now(), spare)
            generation = self.keeping.generation
            self._changed.notify()
        if at_once and self._mover.state.has_claim(self._name):
            success = self._mover.release(self._name).outcome is Outcome.SUCCESS
            with self._changed:
                if self.keeping.generation == generation:
                    self.keeping.released(self._now(), success)
                    self._changed.notify()
        if at_once:
            # Services stop last: another master has the addresses already, and a release waits for nothing.
            self.following.want(False)

    def _now(self) -> float:
        return self._mover.clock.monotonic()

    def _held(self) -> bool:
        claim = self._mover.state.claim(self._name)
        return claim is not None and claim.complete

    def _run(self) -> None:
        try:
            while True:
                self.step()
        except BaseException as error:
            self._mover.log.warning(f"vrrp {self._name}: {error!r}")
            leave(1)

    def step(self) -> None:
        """Wait for what is to be done next and do it, or for a word that changes what that is."""
        with self._changed:
            planned = self.keeping.next()
            now = self._now()
            if planned is None or planned[0] > now:
                self._changed.wait(None if planned is None else planned[0] - now)
                return
            task, generation = planned[1], self.keeping.generation
            self.keeping.begin(task)
        answer = self._do(task, generation)
        with self._changed:
            held = self._held()
            # While a demoted node is spared the release, its services go on too.
            if self.keeping.master or task is Task.RELEASE or not held:
                self.following.want(self.keeping.master and held)
            if self.keeping.generation == generation:
                _ENDED[task](self.keeping, self._now(), answer)

    def _do(self, task: Task, generation: int) -> bool:
        mover, name = self._mover, self._name
        if task is Task.RELEASE:
            return mover.release(name).outcome is Outcome.SUCCESS
        if task is Task.CLAIM:
            if self._now() < self._let_go + TRUCE and mover.taken_by(name):
                # Without a word: it is looked at again every few seconds.
                return False
            self._let_go = -TRUCE
            if self._alone and self._keep_off():
                return False

            def overtaken() -> str:
                return "" if self.keeping.generation == generation else "whoever elects has said otherwise meanwhile"

            success = mover.claim(name, _CLAIM_SECONDS, overtaken=overtaken).outcome is Outcome.SUCCESS
            if success or overtaken():
                return success
            if self._held():
                # A pending VIP is the audits' business: to claim all of them again and again would throttle others.
                return self._truths() == {Truth.HERE}
            self._step_down()
            return False
        if task is Task.CHECK:
            if not mover.exclusive():
                # The neighbours may have believed a master that has just been told otherwise.
                mover.announce(name)
                return not self._held()
            return not self._held() or Truth.ELSEWHERE in self._truths()
        if task is Task.MONITOR:
            if mover.monitor(name, repair=True).outcome is not Outcome.SUCCESS and self._held():
                self._step_down()
            elif self.following.failed():
                remember_trouble(mover.state, name, "one of its services has failed")
                self._step_down_for_service()
        else:
            audit(mover, name, _AUDIT_SECONDS, repair=True)
            if not self._held() and not mover.exclusive() and self.keeping.generation == generation:
                self._let_go = self._now()
                # The next monitor finds it gone and has it claimed again, as soon as nobody else answers.
                return True
        return self._held()

    def _truths(self) -> Set[Truth]:
        """What the cloud says of the addresses that are claimed, or are to be: of some this and of some that."""
        claim = self._mover.state.claim(self._name)
        try:
            config = self._mover.config()
            vips = claim.vips if claim and claim.complete else config.group(self._name).vips
            located = self._mover.cloud(config).locate(vips, Deadline(self._mover.clock, _CHECK_SECONDS))
        except (ConfigError, OSError):
            return set()
        return {place.truth for place in located.values()}

    def _keep_off(self) -> bool:
        """Whether to leave the group to other nodes that still serve it, although this one was elected."""
        return False

    def _step_down(self) -> None:
        """Have another node elected, because this one cannot serve the group. By default, this one tries again."""

    def _step_down_for_service(self) -> None:
        """The same, because an essential service has failed."""
