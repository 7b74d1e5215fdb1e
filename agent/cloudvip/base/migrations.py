# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn what earlier releases have stored or sent into today's format. Import this only for such data.

Format 1, up to 0.8.0, has no key `format`, and each release has added keys to it. What cannot be derived stays empty,
for unknown. The readers validate the results, so each function may raise KeyError, TypeError, ValueError and
AttributeError.
"""

from typing import Any, Dict, Sequence

from cloudvip.base.model import Cause

_Data = Dict[str, Any]
_UNNUMBERED = {"number": 0, "digest": ""}


def config(data: _Data) -> _Data:
    """Migrate config.json. Release 0.1.0 has built only routers, and generations came with 0.4.0."""
    empty: _Data = {"interfaces": [], "shared_interfaces": [], "vrrp": {}, "nodes": {}}
    return {**empty, "router": True, "generation": _UNNUMBERED, **data}


def claim(data: _Data) -> _Data:
    """Migrate a claim. Up to 0.7.0, it has no causes, and its `vips` lack a pending VIP that is new."""
    known = {vip["address"] for vip in data["vips"]}
    causes = {address: Cause.MISSING.value if address in known else Cause.NEW.value for address in data["pending"]}
    return {"gone": [], "arrived": {}, **data, "causes": {**causes, **data.get("causes", {})}}


def record(files: Sequence[_Data], booted: float) -> _Data:
    """Return the content of a record's file from the separate files, which have dates instead of monotonic times."""
    tried, delivery, failed, failures, trouble, released, yielded = files
    fields = {**tried, **delivery, **trouble, **yielded, "failed": failed, "failures": failures}
    fields.update(tried_at=tried.get("at"), trouble=trouble.get("reason"))
    fields.update(delivered_at=delivery.get("at"), delivered=delivery.get("addresses"))
    dates = {"released_at": released.get("at"), "yielded_at": yielded.get("at")}
    return {**fields, **{name: at - booted for name, at in dates.items() if isinstance(at, float)}}


def health(fields: _Data) -> _Data:
    """Migrate a health message. Format 2, of 0.9.0, has three lists of addresses, each of which contains the next."""
    if "format" not in fields:
        fields = _health_of_format_1(fields)
    details = []
    for (first, _groups), (failed, without_link, _ports, last_turn) in zip(fields["fitness"], fields["more"]):
        losses = {"forwarding": first[2], "claim": failed, "link": without_link}
        details.append([losses, "unchecked", last_turn, False])
    return {**fields, "details": details}


def _health_of_format_1(fields: _Data) -> _Data:
    """Without a generation, the message's `revision` is the fingerprint of the sender's groups."""
    empty: _Data = {
        **dict.fromkeys(("answered", "groups", "in_run")),
        **dict.fromkeys(("fitness", "held", "moves", "failing_back", "starting"), ()),
        **{key: {} for key in ("routers", "holders", "pins", "delivered_at", "supersedes")},
    }
    more = [(unserved, unserved, (), 0) for (_flaws, _why, unserved, _temporary), _names in fields.get("fitness", ())]
    generation = fields.get("generation") or dict(_UNNUMBERED, vips=fields["revision"])
    return {**empty, "more": more, **fields, "generation": generation}


def has_missed(own_vips: str, number: int, vips: str) -> bool:
    """Return whether a node without a generation has missed a change. An upgrade assigns 1, even without a change."""
    return number > 1 or (number == 1 and vips != own_vips)


def lacks_check_options(errors: bytes) -> bool:
    """Return whether `cloudvip check` has failed because it is that of 0.1.0, which cannot test given checks."""
    return b"unrecognized arguments" in errors
