# SPDX-License-Identifier: GPL-3.0-or-later
"""Power control of OCI instances, for fencing."""

from typing import Any, Dict, Optional

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import AbortReason, CloudError, ErrorKind, MissingFieldError, required
from cloudvip.base.findings import Finding
from cloudvip.base.transport import quote
from cloudvip.clouds.oci.client import OciClient, with_policy_hint
from cloudvip.clouds.oci.permissions import refused
from cloudvip.clouds.power import InstancePower, PowerGoal

# The API reports STOPPING as soon as it accepts the action, while the instance still runs. After a SOFTSTOP or a
# SOFTRESET, the instance may stay in that state for up to 15 minutes.
OFF = PowerGoal("STOP", ("STOPPED", "TERMINATED"), ("STOPPING", "TERMINATING"), graceful=("STOPPING",))
ON = PowerGoal("START", ("RUNNING",), ("STARTING", "PROVISIONING", "STOPPING"), ("TERMINATING", "TERMINATED"))
_STATES = (*OFF.done, *OFF.under_way, *ON.done, *ON.under_way, "MOVING", "CREATING_IMAGE")
_TAG_DOUBT = (
    "if cloudvip_fencing_tag is set, the instance needs that tag. If it has the tag, give the cluster a compartment "
    "of its own, and write cloudvip_fencing_scope: compartment in place of the tag: Oracle lists "
    "INSTANCE_POWER_ACTIONS among the permissions that a tag cannot limit "
    "(docs.oracle.com/en-us/iaas/Content/Tagging/Tasks/managingaccesswithtags.htm)"
)


class OciInstances(InstancePower):
    """Reads, stops and starts OCI instances. An instance's state is its lifecycleState."""

    def __init__(self, client: OciClient) -> None:
        super().__init__(client.clock, OFF, ON, "STARTING")
        self._client = client

    def state(self, instance_id: str, deadline: Deadline) -> str:
        return self._call_for_state("GetInstance", "GET", instance_id, deadline)

    def act(self, instance_id: str, action: str, deadline: Deadline, abort_reason: AbortReason = str) -> str:
        return self._call_for_state("InstanceAction", "POST", instance_id, deadline, "?action=" + action, abort_reason)

    def check_may_stop(self, instance_id: str, deadline: Deadline) -> None:
        """Test the permission to stop the instance, which is the same for all power actions.

        The test is a START with a wrong ETag. The API rejects it, and it would not affect a running instance anyway.
        """
        path = f"instances/{quote(instance_id)}?action=START"
        try:
            self._client.call("InstanceAction", "POST", path, deadline, if_match="none")
        except CloudError as error:
            if error.kind is ErrorKind.PERMISSION:
                raise CloudError(error.kind, f"{error}; {_TAG_DOUBT}") from error

    def unrecognised(self, state: str) -> str:
        return "" if state in _STATES else "lifecycleState in the response to GetInstance"

    def denial_finding(self, subject: str, error: CloudError) -> Optional[Finding]:
        operation = str(error).partition(":")[0]
        return refused(operation, f"{subject}: {error}") if error.kind is ErrorKind.PERMISSION else None

    def _call_for_state(
        self,
        operation: str,
        method: str,
        instance_id: str,
        deadline: Deadline,
        query: str = "",
        abort_reason: AbortReason = str,
    ) -> str:
        path = f"instances/{quote(instance_id)}{query}"
        try:
            answer: Any = self._client.send(operation, method, path, deadline, abort_reason).json()
        except CloudError as error:
            raise with_policy_hint(error, operation) from error
        if required(answer, operation, "id") != instance_id:
            raise CloudError(ErrorKind.RETRYABLE, f"{operation}: the answer is not the instance")
        return str(required(answer, operation, "lifecycleState"))


def names(client: OciClient, compartment_id: str, deadline: Deadline) -> Dict[str, str]:
    """Return the OCIDs of up to 1000 instances of a compartment, by display name. Raises CloudError."""
    path = f"instances?compartmentId={quote(compartment_id)}&limit=1000"
    try:
        items = client.send("ListInstances", "GET", path, deadline).json()
    except CloudError as error:
        raise with_policy_hint(error, "ListInstances") from error
    if not isinstance(items, list):
        raise MissingFieldError("ListInstances", "list of instances")
    found = {required(item, "ListInstances", "id"): item.get("displayName") for item in items}
    return {name or instance_id: instance_id for instance_id, name in found.items()}
