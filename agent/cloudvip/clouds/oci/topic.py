# SPDX-License-Identifier: GPL-3.0-or-later
"""Publish a message to a topic of OCI Notifications, as this instance."""

import json
from typing import Any, Mapping

from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, quote, raise_for_status
from cloudvip.clouds.oci.settings import OciSettings
from cloudvip.clouds.oci.signing import OciRequest, signed_call
from cloudvip.clouds.oci.token import Federation, TokenCache

_TIMEOUT = 10.0


class TopicPublisher:
    """Publishes messages to topics of OCI Notifications.

    settings: the `oci` section of config.json, plus `notification_endpoint`.
    state: where the publisher caches its own token.
    """

    def __init__(self, settings: Mapping[str, Any], state: State, clock: Clock) -> None:
        federation = Federation(OciSettings(*(settings[key] for key in OciSettings._fields)), state, clock)
        self._signing_clock = federation.signing_clock
        self._session = TokenCache(federation, state, clock)
        self._endpoint = Endpoint(settings["notification_endpoint"], settings["ca_bundle"])

    def publish(self, topic: str, title: str, body: str) -> None:
        """Send one message. Raises CloudError."""
        data = json.dumps({"title": title, "body": body}).encode("ascii")
        target = f"{self._endpoint.path}/20181201/topics/{quote(topic)}/messages"
        credential = self._session.credential()
        request = OciRequest("POST", target, self._endpoint.netloc, data)
        answer = signed_call(self._endpoint, request, credential.key_id, credential.key, self._signing_clock, _TIMEOUT)
        raise_for_status(answer, "PublishMessage")
