# SPDX-License-Identifier: GPL-3.0-or-later
"""Publish a message to a topic of OCI Notifications, as this instance."""

import json
from typing import Any, Mapping

from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.base.transport import Endpoint, quote, raise_for_status
from cloudvip.clouds.driver import Publish
from cloudvip.clouds.oci.settings import OciSettings
from cloudvip.clouds.oci.signing import OciRequest, signed_call
from cloudvip.clouds.oci.token import Federation, TokenCache

_TIMEOUT = 10.0


def publisher(settings: Mapping[str, Any], state: State, clock: Clock) -> Publish:
    """Return a publisher that caches a token of its own in `state`.

    settings: the `oci` section of config.json, plus `notification_endpoint`.
    """
    federation = Federation(OciSettings(*(settings[key] for key in OciSettings._fields)), state, clock)
    session = TokenCache(federation, state, clock)
    endpoint = Endpoint(settings["notification_endpoint"], settings["ca_bundle"])

    def publish(topic: str, title: str, body: str) -> None:
        data = json.dumps({"title": title, "body": body}).encode("ascii")
        request = OciRequest("POST", f"{endpoint.path}/20181201/topics/{quote(topic)}/messages", endpoint.netloc, data)
        credential = session.credential()
        answer = signed_call(endpoint, request, credential.key_id, credential.key, federation.signing_clock, _TIMEOUT)
        raise_for_status(answer, "PublishMessage")

    return publish
