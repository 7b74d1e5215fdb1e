# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Run the module `CLOUD_cluster` for one step of a cloud's role, and build the step's result."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import count
from typing import Any

from ...module_utils._peers import peer_rules
from .._base.types import Model
from .._clouds import CLOUDS
from .._clouds.record import Data
from .._engines import engine_of, traffic_of
from .._model import complete
from .._security import local_ports, notices
from .._security.links import SecurityView, describe

Result = dict[str, Any]
# Runs a module: (name, options, read_only) -> result. Raises RefusalError if the module fails.
RunModule = Callable[[str, Data, bool], Result]

# The keys of the previous step's result that a step without work returns unchanged.
_KEPT = (
    "pending", "vips", "fingerprint", "found", "completed_model", "new", "brought", "messages", "examined",
    "has_routers", "applied",
)  # fmt: skip
# The result keys that all clouds' modules share. The other keys go into `found`.
_OF_MODULE = ("changed", "diff", "cloud_changes", "pending", "notes", "new", "brought", "invocation", "warnings")


@dataclass(frozen=True)
class CloudRequest:
    """The desired state of a cluster in its cloud.

    :param facts: the fact ``cloudvip_vnic`` of each node
    :param settings: the other inputs of the cloud's role, without its prefix
    :param former: the machines that the user has removed from the cluster, by inventory name or instance ID
    """

    cloud: str
    model: Model
    facts: Mapping[str, Data]
    settings: Data = field(default_factory=dict)
    former: Collection[str] = ()

    def cluster(self, is_removed: bool) -> dict[str, Any]:
        """Return the option `cluster` of the cloud's module."""
        own = {fact["instance_id"] for fact in self.facts.values()}
        gone = {
            member["instance_id"]: name
            for fact in self.facts.values()
            for name, member in fact.get("site", {}).get("members", {}).items()
            if member.get("instance_id") and member["instance_id"] not in own
        }
        # A machine counts as replaced if another instance has its node name. That needs one original member to remain:
        # if all nodes are clones of another cluster, they must not treat its machines as replaced.
        is_same = any(own & set(_instances(fact)) for fact in self.facts.values())
        replaced = [instance for instance, name in gone.items() if is_same and name in self.facts]
        former = {*self.former, *replaced, *(instance for instance, name in gone.items() if name in self.former)}
        stored = [member for fact in self.facts.values() for member in _members(fact)]
        return {
            "model": self.model,
            "nodes": [
                [name, {key: fact[key] for key in ("instance_id", "vnics")}] for name, fact in self.facts.items()
            ],
            "is_removed": is_removed,
            "is_guest": engine_of(self.model).is_foreign,
            "rules": peer_rules(traffic_of(self.model, self.settings.get("engine", ""))),
            "omitted": {key: name for key, name in gone.items() if is_same and key not in former},
            "former": sorted(former - set(gone.values())),
            "compartments": _compartments([*stored, *self.facts.values()]),
            "stored_compartments": sorted({*_compartments(stored).values()}),
            "settings": self.settings,
        }

    def guarded_view(self, view: SecurityView) -> SecurityView:
        """Return the view, or an empty one if the user manages all security rules, also those for `ports`."""
        return view if self.settings.get("security", True) else SecurityView()

    @property
    def fingerprint(self) -> str:
        """A hash of the desired state, without the cloud objects that the steps add to the model."""
        vips = [[{**vip, "cloud": None} for vip in group["vips"]] for group in self.model["groups"]]
        wanted = [self.model["cluster"], vips, self.model["absent"], self.settings]
        return hashlib.sha256(json.dumps(wanted, sort_keys=True).encode()).hexdigest()


def _members(fact: Data) -> list[Data]:
    return list(fact.get("site", {}).get("members", {}).values())


def _instances(fact: Data) -> Iterator[str]:
    return (member.get("instance_id", "") for member in _members(fact))


def _compartments(facts: Sequence[Data]) -> dict[str, str]:
    return {fact["instance_id"]: fact["compartment_id"] for fact in facts if fact.get("compartment_id")}


@dataclass(frozen=True)
class CloudObjects:
    """Reads and changes a cluster's cloud objects through the module `CLOUD_cluster`. Methods raise RefusalError.

    :param earlier: the result of the role's previous step
    :param assume_drift: whether to call the module even if the previous step found no work for this one
    """

    request: CloudRequest
    run: RunModule
    earlier: Data = field(default_factory=dict)
    assume_drift: bool = False

    def check_cloud_members(self) -> Result:
        """Refuse machines that do not belong to the cluster."""
        return self._call("members", read_only=True)

    def examine(self) -> Result:
        """Return in `lacks` the objects that are missing for clients or for a failover, and the `security` rules."""
        found = self._call("examine", read_only=True)
        model = self.request.model
        facts = self.request.facts
        security = describe(model, facts, found["security"])
        findings = [[text, ""] for text in model.get("split_paths", ())]
        outdated = local_ports.outdated(model, facts, self.request.guarded_view(SecurityView.of(security)))
        findings += [[each.text, each.remedy] for each in outdated]
        return {**found, "security": {**security, "findings": findings}}

    def plan_cloud_objects(self) -> Result:
        """Refuse everything that cannot work, and return in `pending` the phases that have work."""
        return {**_outcome(self.request, self._call("plan", read_only=True), {}), "applied": []}

    def create_cloud_objects(self) -> Result:
        """Create the missing objects."""
        return self._apply("steps")

    def create_cloud_routes(self) -> Result:
        """Create the routes that lead to a node."""
        return self._apply("routes")

    def create_cloud_references(self) -> Result:
        """Create the objects that point at the VIPs, such as public IPs and routes."""
        return self._apply("references")

    def delete_absent_cloud_objects(self) -> Result:
        """Delete the objects that the inventory no longer wants."""
        return self._apply("leftovers")

    def check_cloud_teardown(self) -> Result:
        """Refuse a teardown that would delete objects that others need, and return its `deletions` as texts."""
        planned = self._teardown("leftovers", read_only=True)
        deletions = [change.removeprefix("cloud: ") for change in planned.pop("cloud_changes")]
        return {**{key: planned[key] for key in planned.keys() - {"diff"}}, "changed": False, "deletions": deletions}

    def delete_all_cloud_objects(self) -> Result:
        """Delete the cluster's objects, and untag the objects that the user has brought."""
        return self._teardown("leftovers", read_only=False)

    def _call(self, phase: str, read_only: bool, is_removed: bool = False) -> Result:
        options = {"step": phase, "cluster": self.request.cluster(is_removed)}
        return self.run(f"{self.request.cloud}_cluster", options, read_only)

    def _apply(self, phase: str) -> Result:
        """Apply a phase, unless the previous step planned the same request and found no work for that phase.

        The result's `applied` has the changes of this step and of all steps since the plan.
        """
        earlier = self.earlier if self.earlier.get("fingerprint") == self.request.fingerprint else {}
        if earlier and phase not in earlier["pending"] and not self.assume_drift:
            return {**{key: earlier[key] for key in _KEPT}, "changed": False}
        outcome = _outcome(self.request, self._call(phase, read_only=False), earlier)
        applied = [*self.earlier.get("applied", ()), *outcome["cloud_changes"]]
        # In check mode, the phase still has work. A later step must not report that again.
        return {**outcome, "applied": applied, "pending": [each for each in outcome["pending"] if each != phase]}

    def _teardown(self, phase: str, read_only: bool) -> Result:
        # Without a fingerprint, no later step mistakes this result for the plan of a cluster that stays.
        return {**_outcome(self.request, self._call(phase, read_only, is_removed=True), {}), "fingerprint": ""}


def _outcome(request: CloudRequest, result: Result, earlier: Data) -> Result:
    """Return a step's result: the module's result, the completed model, and in `messages` the notes for the user."""
    new = [*result["new"], *earlier.get("new", ())]
    # Carry `brought` (objects that the user created) forward: once a step has tagged one, later plans omit it.
    brought = list(dict.fromkeys([*earlier.get("brought", ()), *result["brought"]]))
    found = {key: value for key, value in result.items() if key not in (*_OF_MODULE, "security")}
    security = describe(request.model, request.facts, result["security"]) if "security" in result else {}
    view = SecurityView.of(security)
    model = local_ports.with_local_ports(request.model, request.facts, request.guarded_view(view))
    return {
        **{key: value for key, value in result.items() if key in _OF_MODULE},
        "vips": found["vips"],
        "fingerprint": request.fingerprint,
        "found": found,
        "has_routers": all(fact.get("site", {}).get("router") for fact in request.facts.values()),
        "completed_model": complete(*CLOUDS[request.cloud].of_vips(model, found)),
        "new": new,
        "brought": brought,
        "examined": {"security": security, "public": result["public"]},
        "messages": [
            *_public(request.model, result["public"], new),
            *_brought(brought),
            *result["notes"],
            *_unlisted(request.model, found["unlisted"]),
            *(() if request.settings.get("security", True) else notices.rules_to_add(request.model)),
            *notices.new_customers(request.model, request.facts, view),
            *local_ports.notice(request.model, request.facts, request.guarded_view(view)),
        ],
    }


def _public(model: Model, public: Mapping[str, str | None], new: Collection[str]) -> list[str]:
    return [
        f"VIP {vip['name']} {vip['address']} has the {'new ' if vip['address'] in new else ''}public address {address}."
        for group in model["groups"]
        for vip in group["vips"]
        if (address := public.get(vip["address"]))
    ]


def _brought(subjects: Sequence[str]) -> list[str]:
    """Return the note on untagged objects. Its wording also fits the cluster's own objects whose tags were removed."""
    if not subjects:
        return []
    return [
        "These objects had no tag of the cluster, so they count as yours and a teardown will not delete them: "
        f"{', '.join(subjects)}. If their tags were removed, delete them yourself after a teardown."
    ]


def _unlisted(model: Model, addresses: Sequence[str]) -> list[str]:
    if not addresses:
        return []
    taken = {vip["name"] for vip in [*model["absent"], *(vip for group in model["groups"] for vip in group["vips"])]}
    names = (name for number in count(1) if (name := f"old{number}") not in taken)
    return [
        "These VIPs are still in the cloud, and not in cloudvip_vips. To delete them, put the lines there for one run:",
        *(
            f"  - {{name: {name}, address: {each!r}, state: absent}}"
            for each, name in zip(addresses, names, strict=False)
        ),
    ]
