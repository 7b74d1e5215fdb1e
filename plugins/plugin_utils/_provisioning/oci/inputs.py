# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The input of the plans for Oracle's PODs and permissions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class OciInputs:
    """The inputs of the role `oci`, and what is known about the nodes. Each plan gets only the fields that it needs.

    :param node: the node on whose behalf the controller works
    :param vnics: the fact ``cloudvip_vnic`` of each node
    :param failures: what `cloudvip doctor` has found on the nodes
    """

    node: str
    vnics: Mapping[str, Mapping[str, Any]]
    failures: Sequence[Mapping[str, Any]] = ()
    cluster: str = ""
    pods: object = None
    generated_pods: object = None
    tenancy_id: str = ""
    compartment_id: str = ""
    dynamic_group: str = ""
    domain: str | None = None
    model: Mapping[str, Any] | None = None
    private_ips: Mapping[str, Mapping[str, Any]] | None = None
