# SPDX-License-Identifier: GPL-3.0-or-later
"""Just enough of OCI Object Storage for `oci os ns get`, the cheapest call that tests authentication."""

from __future__ import annotations

from lab.cloud.call import Call, Operation, Reply
from lab.cloud.names import NAMESPACE


async def get_namespace(call: Call) -> Reply:
    """Return the Object Storage namespace. This only needs a permission if the request names a compartment."""
    if "compartmentId" in call.query:
        call.require(call.query["compartmentId"], "OBJECTSTORAGE_NAMESPACE_READ")
    return Reply(NAMESPACE)


OPERATIONS = (
    Operation("GetNamespace", "GET", "/n", get_namespace),
    Operation("GetNamespace", "GET", "/n/", get_namespace),
)
