# SPDX-License-Identifier: GPL-3.0-or-later
"""Hooks that let the sweep record and remove response fields, for the clouds whose code reads an `ApiResponse`."""

import abc
import contextlib

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._response import ApiResponse

from tests.integration.contract.replay import Replay
from tests.unit.omissions import Subject, instant_patience


class ApiResponseSubject(Subject):
    # The module util that creates the cloud's Patience.
    session: object

    def __init__(self, site, monkeypatch):
        super().__init__(site)
        self.monkeypatch, self.replay = monkeypatch, None

    @abc.abstractmethod
    def save(self):
        """Return a function that restores the cloud's present state."""

    @abc.abstractmethod
    def intercept(self):
        """Send all later calls through `self.replay`."""

    def remember(self):
        self.replay = Replay(self.save)
        self.intercept()
        return self.replay.rewind

    def play(self, stage):
        # A claim would bypass the cache, and a first run leaves the VIPs on the first node anyway.
        return self.site.teardown() if stage == "teardown" else self.site.run(claims=False)

    @contextlib.contextmanager
    def tapped(self, tap):
        wrap = ApiResponse.of

        def recording(method):
            def read(response, key, *default):
                # Removing a field that no object has would only repeat the clean run.
                if dict.__contains__(response, key):
                    tap.note(response.operation, (*response.path, key))
                return method(response, key, *default)

            return read

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(ApiResponse, "of", lambda call, body, ids: wrap(call, tap.edit(call, body), ids))
            for name in ("get", "__contains__"):
                patch.setattr(ApiResponse, name, recording(getattr(dict, name)))
            patch.setattr(self.session, "RetryPolicy", instant_patience)
            try:
                yield
            finally:
                self.replay.load()
