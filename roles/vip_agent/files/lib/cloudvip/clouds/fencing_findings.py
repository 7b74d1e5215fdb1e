# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of `cloudvip doctor` about fencing: whether this node could switch off the others."""

from typing import Dict, Iterator

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError
from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok, warning
from cloudvip.clouds.power import Instances


def examine_fencing(instances: Instances, nodes: Dict[str, str], deadline: Deadline) -> Iterator[Finding]:
    """Read the state of each node's instance, and try the permission to stop it. Stops and starts nothing."""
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
