# SPDX-License-Identifier: GPL-3.0-or-later
"""Test the agent with incomplete responses: record the fields that a scene reads, then run it without each one."""

import contextlib
import json
import re
from collections.abc import Callable
from typing import NamedTuple
from urllib.parse import parse_qs, urlsplit
from xml.etree import ElementTree

import pytest
from cloudvip.base.transport import Endpoint
from cloudvip.clouds.aws import client

from tests.unit.omissions import Omission, Result, Tap

# A plain value of a metadata service counts as a response with this one field.
_VALUE, _HEADER, _NEW = "value", "header", "brand new"
_ENUM = re.compile(r"(?i)state$|status$|lifetime$|state\.name$")
_CALLS = {
    r"GET /20160918/privateIps$": "ListPrivateIps",
    r"GET /20160918/privateIps/": "GetPrivateIp",
    r"PUT /20160918/privateIps/": "UpdatePrivateIp",
    r"GET /20160918/ipv6$": "ListIpv6s",
    r"GET /20160918/ipv6/": "GetIpv6",
    r"PUT /20160918/ipv6/": "UpdateIpv6",
    r"GET /20160918/vnics/": "GetVnic",
    r"GET /20160918/instances$": "ListInstances",
    r"GET /20160918/instances/": "GetInstance",
    r"POST /20160918/instances/": "InstanceAction",
    r"POST .*/x509": "federation",
    r"\w+ .*/(?:opc/v2|latest(?:/meta-data)?)/(iam/security-credentials/|.*)": r"metadata \1",
    r"(\w+) .*(/servers|/auth/tokens)": r"\1 \2",
}


class Observation(NamedTuple):
    """The result of a scene.

    `facts` are the results that matter to a user, and `unknown` their values if the node does nothing because it
    lacks information. `text` is the node's explanation, and `findings` are doctor's warnings and failures.
    """

    facts: dict[str, object]
    unknown: dict[str, object]
    text: str
    findings: frozenset[str] = frozenset()


# A Scene restores the cloud and the node, and returns the function to run while responses are intercepted.
Scene = Callable[[], Callable[[], Observation]]


def _call(method, target, body):
    if body.startswith(b"Action="):
        return parse_qs(body.decode())["Action"][0]
    matches = ((re.match(pattern, f"{method} {urlsplit(target).path}"), name) for pattern, name in _CALLS.items())
    return next(match.expand(name) for match, name in matches if match)


def _tag(element):
    return element.tag.rpartition("}")[2]


def _edit_xml(element, path, form):
    for child in [child for child in element if _tag(child) == path[0]]:
        if path[1:]:
            _edit_xml(child, path[1:], form)
        elif form == "absent":
            element.remove(child)
        # An empty list is an ordinary answer, so only a text can be null.
        elif child.text:
            child.text = "" if form == "null" else _NEW


def _renew(value, path):
    if isinstance(value, list):
        return [_renew(each, path) for each in value]
    if isinstance(value, dict) and path and path[0] in value:
        return {**value, path[0]: _renew(value[path[0]], path[1:])}
    return _NEW if not path and isinstance(value, str) else value


def _edited(response, omission):
    """Return a response with the omission, or the same object if it has no such field."""
    call, path, form = omission
    if path[0] == _HEADER:
        headers = {name: value for name, value in response.headers.items() if name != path[1]}
        return response._replace(headers=headers) if form == "absent" and headers != response.headers else response
    if path == (_VALUE,):
        return response._replace(body=b"") if form == "absent" else response
    if response.body.startswith(b"<"):
        root = ElementTree.XML(response.body)
        before = ElementTree.tostring(root)
        _edit_xml(root, path, form)
        for element in root.iter() if ElementTree.tostring(root) != before else ():
            element.tag = _tag(element)
        after = ElementTree.tostring(root)
    elif response.body.startswith((b"{", b"[")):
        before, parsed = (json.JSONDecoder().decode(response.body.decode()) for _ in range(2))
        before = json.dumps(before).encode()
        after = json.dumps(_renew(parsed, path) if form == _NEW else Tap(omission).edit(call, parsed)).encode()
    else:
        return response
    return response if after == before else response._replace(body=after)


def _watched_xml(body, note):
    """Parse XML into elements that report the paths that are looked up."""

    class Watched(ElementTree.Element):
        def __getattribute__(self, name):
            found = super().__getattribute__(name)
            if name not in ("find", "findall", "findtext", "iterfind"):
                return found
            return lambda path, *more: note((*paths[self], *path.split("/"))) or found(path, *more)

    root = ElementTree.XML(body, ElementTree.XMLParser(target=ElementTree.TreeBuilder(element_factory=Watched)))
    paths = {root: ()}
    for parent in root.iter():
        paths.update((child, (*paths[parent], _tag(child))) for child in parent)
    return root


@contextlib.contextmanager
def _tapped(tap, responses):
    send, loads, text_of, calls = Endpoint.call, json.loads, client.text_of, {}

    def call(endpoint, method, target, headers, body, *more):
        response, name = send(endpoint, method, target, headers, body, *more), _call(method, target, body)
        if response.status >= 300:
            return response
        responses.append((name, response))
        if tap.omission and tap.omission.call == name:
            response = _edited(response, tap.omission)
        if name.startswith("metadata"):
            tap.note(name, [_VALUE])
        calls[response.body.decode().strip()] = name
        return response._replace(headers=tap.watch(name, response.headers, (_HEADER,)))

    def parse_json(text, **options):
        name = calls.get(text.strip()) if isinstance(text, str) else None
        return tap.watch(name, loads(text)) if name else loads(text, **options)

    def parse_xml(body):
        return _watched_xml(body, lambda path: tap.note(calls[body.decode().strip()], path))

    def search_xml(response, element):
        if name := calls.get(response.body.decode().strip()):
            tap.note(name, [next(iter(re.findall(f"(?i)<({element})>", response.body.decode())), element)])
        return text_of(response, element)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Endpoint, "call", call)
        patch.setattr(json, "loads", parse_json)
        patch.setattr(ElementTree, "fromstring", parse_xml)
        patch.setattr(client, "text_of", search_xml)
        yield


def _play(scene, tap):
    act, responses = scene(), []
    with _tapped(tap, responses):
        return act(), responses


def _cases(tap, responses):
    """Return each omission of a field that was read, or of one of its parents, that changes some response."""
    fields = {(call, path[:end]) for call, path in tap.read for end in range(1, len(path) + 1)}
    cases = [
        Omission(call, path, form)
        for call, path in sorted(fields)
        if path[-1] not in ("item", _HEADER)
        for form in ("absent", "null", *[_NEW] * bool(_ENUM.search(".".join(path))))
    ]
    return [c for c in cases if any(name == c.call and _edited(each, c) is not each for name, each in responses)]


def _names(text, case):
    return case.call in text and case.path[-1] in text


def _problem(case, clean, seen):
    """Return why a result is wrong, or "" if it is right, or unknown with the call and the field named."""
    if "unexpected" in seen.text:
        return "an exception"
    for name, value in seen.facts.items():
        if value not in (clean.facts[name], seen.unknown[name]):
            return f"{name} is {value}, expected {clean.facts[name]} or {seen.unknown[name]}"
    if seen.facts != clean.facts and not _names(seen.text, case):
        return "the call and the field are not named"
    return "; ".join(text for text in seen.findings - clean.findings if not _names(text, case))


def sweep(scene: Scene) -> Result:
    """Run the scene with each omission. The result's `refused` lists the cases whose outcome was unknown."""
    tap = Tap()
    clean, responses = _play(scene, tap)
    cases = _cases(tap, responses)
    assert cases, "the tap has recorded no field"
    result = Result([], [], [])
    for case in cases:
        seen, _ = _play(scene, Tap(case))
        if problem := _problem(case, clean, seen):
            result.failures.append(f"{case}: {problem}: {seen.text}")
        else:
            is_right = (seen.facts, seen.findings) == (clean.facts, clean.findings)
            (result.right if is_right else result.refused).append(str(case))
    return result
