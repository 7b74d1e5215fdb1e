# SPDX-License-Identifier: GPL-3.0-or-later
"""A client of OCI's instance metadata service, which also provides the instance's identity certificates."""

import json
from typing import Any

from cloudvip.base.errors import CloudError, ErrorKind, MissingFieldError
from cloudvip.base.transport import Endpoint, raise_for_status

_TIMEOUT = 5.0


class OciMetadata:
    """A client of the instance metadata service at `url`, for example http://169.254.169.254/opc/v2."""

    def __init__(self, url: str) -> None:
        self._endpoint = Endpoint(url)

    def get(self, path: str) -> str:
        """Return the value at a path such as `instance/region`. Raises CloudError."""
        endpoint = self._endpoint
        target = f"{endpoint.path}/{path}"
        # Accept any type, because the service returns JSON, plain text and PEM.
        headers = {"host": endpoint.netloc, "authorization": "Bearer Oracle", "accept": "*/*"}
        try:
            response = raise_for_status(endpoint.call("GET", target, headers, b"", _TIMEOUT), target)
        except CloudError as error:
            # Always RETRYABLE: a 401 or 404 from the metadata service says nothing about IAM permissions or VIPs.
            raise CloudError(ErrorKind.RETRYABLE, f"metadata service: {error}", remedy=error.remedy) from error
        if response.body.strip() in (b"", b"null"):
            raise MissingFieldError("metadata " + path, "value")
        return response.body.decode("utf-8", "replace")

    def json(self, path: str) -> Any:
        """Return the decoded JSON at a path such as `vnics/`. Raises CloudError."""
        try:
            return json.loads(self.get(path))
        except ValueError:
            raise MissingFieldError("metadata " + path, "JSON") from None
