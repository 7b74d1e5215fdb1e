# SPDX-License-Identifier: GPL-3.0-or-later
"""A cache in front of a cloud. The cases of a sweep repeat nearly the same calls, so each is sent only once."""

from dataclasses import dataclass, field


@dataclass
class _State:
    """A state of the cloud. `calls` maps each request to its response and to the resulting state."""

    restore: object
    calls: dict = field(default_factory=dict)


class Replay:
    """A cache of responses that starts at the cloud's present state. Every later change has to go through `call`.

    :param save: returns a function that restores the cloud's state
    """

    def __init__(self, save):
        self._save = save
        self._first = self._current = self._loaded = _State(save())

    def call(self, request, send, is_change):
        """Return the response to a request in the current state, from `send` if the request is new there."""
        state = self._current
        if request not in state.calls:
            self.load()
            response = send()
            if is_change(response):
                self._loaded = _State(self._save())
            state.calls[request] = response, self._loaded
        response, self._current = state.calls[request]
        return response

    def load(self):
        """Bring the cloud itself into the current state."""
        if self._loaded is not self._current:
            self._current.restore()
            self._loaded = self._current

    def rewind(self):
        """Return to the first state."""
        self._current = self._first
