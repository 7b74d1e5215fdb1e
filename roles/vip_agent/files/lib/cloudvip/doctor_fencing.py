# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of `cloudvip doctor` about fencing: whether this node could switch off the others."""

from typing import Dict, Iterator
from xml.etree import ElementTree

from cloudvip.clock import Deadline
from cloudvip.errors import CloudError
from cloudvip.findings import PLAYBOOK, Finding, failure, ok, warning
from cloudvip.power import Instances
from cloudvip.process import ProcessError, run

_DEVICE = "cloudvip-fence"
_CRM_SECONDS = 5.0


def look(instances: Instances, nodes: Dict[str, str], deadline: Deadline) -> Iterator[Finding]:
    """Read the state of each node's instance, and try the permission to stop it. Stops and starts nothing."""
    yield from _cluster()
    for name, instance_id in nodes.items():
        subject = "fencing of " + name
        try:
            state = instances.state(instance_id, deadline)
            if state in instances.on.done:
                instances.ask_to_stop(instance_id, deadline)
        except CloudError as error:
            text = f"its state is unknown: {error}"
            wait = failure(subject, text, "the cluster would try again", temporary=True)
            yield instances.refused(subject, error) or wait
            continue
        advice = instances.advice(instance_id, state)
        if advice:
            yield warning(subject, f"{instance_id} is {state}, and cannot be fenced while it stays so", advice)
        elif state in instances.off.done:
            yield warning(subject, f"{instance_id} is {state}", f"start it, or if it was replaced, {PLAYBOOK}")
        else:
            yield ok(subject, f"allowed; {instance_id} is {state}")


def _cluster() -> Iterator[Finding]:
    """What the cluster says of its fencing."""
    try:
        seen = ElementTree.fromstring(
            run(["crm_mon", "--one-shot", "--include=all", "--output-as=xml"], timeout=_CRM_SECONDS)
        )
    except (ProcessError, ElementTree.ParseError):
        # Whoever looks at the cluster itself says so.
        return
    if seen.find("summary/cluster_options[@stonith-enabled='false']") is not None:
        yield warning("fencing", "the cluster fences nobody: stonith-enabled is false", PLAYBOOK)
    # crm_mon shows the role as a person has written it, and Pacemaker ignores its case.
    if any(r.get("target_role", "").lower() == "stopped" for r in seen.iterfind(f".//resource[@id='{_DEVICE}']")):
        remedy = f"crm_resource --resource {_DEVICE} --meta --delete-parameter target-role"
        yield warning("fencing", f"the cluster fences nobody: {_DEVICE} is disabled", remedy)
    for node in seen.findall("nodes/node[@unclean='true']"):
        name = node.get("name", "")
        failed = seen.find(f"fence_history/fence_event[@target='{name}'][@status='failed']")
        reason = "" if failed is None else f": {failed.get('exit-reason') or 'it has failed'}"
        remedy = f"wait; or make sure that it is off, and then: stonith_admin --confirm {name}"
        yield warning("fencing of " + name, "its services stay down until it is known to be off" + reason, remedy)
