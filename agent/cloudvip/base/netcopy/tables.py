# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the node's nftables, which include those of iptables-nft, and make them again in the copy.

The numbers are those of the kernel's nf_tables.h.
"""

import contextlib
import errno
import functools
import socket
import struct
from typing import (
    Callable,
    Collection,
    Container,
    Dict,
    Iterable,
    Iterator,
    List,
    Mapping,
    NamedTuple,
    Optional,
    Sequence,
    Tuple,
)

from cloudvip.base.netcopy import messages, sets, state
from cloudvip.base.netcopy.messages import (
    APPEND,
    CREATE,
    NESTED,
    NETFILTER,
    Request,
    as_name,
    as_number,
    attribute,
    entries,
    only,
    values,
)
from cloudvip.base.netcopy.sets import Members, NftSet

_NEW_TABLE = 0xA00
_GET_TABLE = 0xA01
_NEW_CHAIN = 0xA03
_GET_CHAIN = 0xA04
_NEW_RULE = 0xA06
_GET_RULE = 0xA07
_GET_GENERATION = 0xA10
_NEW_OBJECT = 0xA12
_GET_OBJECT = 0xA13
_NEW_FLOWTABLE = 0xA16
_GET_FLOWTABLE = 0xA17
_BEGIN = 0x10
_END = 0x11
_OF_NFTABLES = struct.pack("!2xH", 10)
# The families that see IP packets on an interface that is no bridge's port.
FAMILIES = {1: "inet", 2: "ip", 5: "netdev", 10: "ip6"}
_INET = 1
_NETDEV = 5
_TABLE = 1
_TABLE_FLAGS = 2
_DORMANT = 0x1
_CHAIN_NAME = 3
_HOOK = 4
_POLICY = 5
_CHAIN_TYPE = 7
_HOOK_NUMBER = 1
_PRIORITY = 2
_DEVICE = 3
_DEVICES = 4
_RULE_CHAIN = 2
_HANDLE = 3
_EXPRESSIONS = 4
_FOR_XTABLES = 5
_COMMENT = 7
_OBJECT_NAME = 2
_OBJECT_TYPE = 3
_OBJECT_DATA = 4
_OBJECT_TYPES = {
    1: "counter",
    2: "quota",
    3: "ct helper",
    4: "limit",
    5: "ct count",
    6: "tunnel",
    7: "ct timeout",
    8: "secmark",
    9: "ct expectation",
    10: "synproxy",
}
_FLOWTABLE_HOOK = 3
PREROUTING = 0
OUTPUT = 3
_POSTROUTING = 4
_FILTER_HOOKS = {1: "input", 2: "forward", OUTPUT: "output"}
_NAME_LENGTH = 16
# The codes of some verdicts.
DROP = 0
ACCEPT = 1
JUMP = -3 & 0xFFFFFFFF
RETURN = -5 & 0xFFFFFFFF
# The kernel lists these attributes of an expression even if they are 0, and then may refuse them: a timeout, and flags.
_REFUSED_ZEROS = {"dynset": 6, "exthdr": 5}
# The expressions that may use a set, and their attribute for its name.
_SET_ATTRIBUTES = {"lookup": 1, "dynset": 1, "objref": 4}
# Most expressions of a large table are repeated, so this many are remembered, decoded and encoded.
_REMEMBERED = 256
# The kernel may keep its processor for a whole transaction. That of a large table would delay the cluster's heartbeats.
_PER_TRANSACTION = 250
TRACING = "cloudvip_trace"
_TRACE_GROUP = 1 << 8


class Expression(NamedTuple):
    name: str
    data: bytes

    @property
    def kind(self) -> str:
        """Its name, or that of the extension of iptables that it runs."""
        return as_name(values(self.data)[1]) if self.name in ("match", "target") else self.name


# `meta nftrace set 1`, after which the kernel reports each rule that a packet matches.
START_TRACE = (
    Expression("immediate", messages.number(1, 1) + attribute(NESTED | 2, attribute(1, b"\x01"))),
    Expression("meta", messages.number(2, 12) + messages.number(3, 1)),
)


class NftRule(NamedTuple):
    chain: str
    handle: int
    expressions: List[Expression]
    comment: bytes = b""


class Chain(NamedTuple):
    """hook: the attributes that make it a base chain; empty if it is none."""

    name: str
    hook: bytes

    @property
    def filters(self) -> str:
        """The hook at which it filters, if that is input, forward or output. Otherwise it is empty."""
        found = values(self.hook)
        if _HOOK not in found or as_name(found[_CHAIN_TYPE]) != "filter":
            return ""
        return _FILTER_HOOKS.get(as_number(values(found[_HOOK])[_HOOK_NUMBER]), "")


class Table(NamedTuple):
    """objects: the attributes of its named counters, limits and the like. idle: see without_hooks()."""

    family: int
    name: str
    chains: List[Chain]
    sets: List[NftSet]
    objects: List[bytes]
    rules: List[NftRule]
    flowtables: Sequence[bytes] = ()
    idle: Sequence[str] = ()

    def __str__(self) -> str:
        return f"{FAMILIES[self.family]} {self.name}"

    @property
    def places(self) -> Iterator[Tuple[int, int]]:
        """The hooks of the IP stack at which it has base chains, each with the chain's priority."""
        hooks = (values(values(chain.hook)[_HOOK]) for chain in self.chains if chain.hook)
        found = ((as_number(hook[_HOOK_NUMBER]), struct.unpack("!i", hook[_PRIORITY])[0]) for hook in hooks)
        return (place for place in found if self.family != _NETDEV and place[0] <= _POSTROUTING)

    def names(self, interface: str) -> bool:
        """Return whether a set has an interface's name, or a rule has that or its beginning, as for a wildcard."""
        name = interface.encode().ljust(_NAME_LENGTH, b"\0")
        tests = (each for rule in self.rules for each in rule.expressions if each.name == "cmp")
        elements = (element for each in self.sets for element in each.elements or ())
        return any(name.startswith(_compared(each)) for each in tests) or any(name in each for each in elements)

    def without_hooks(self, chains: Collection[str]) -> "Table":
        """Return the table with these base chains as chains that no packet reaches, also when it is read again."""
        kept = [Chain(each.name, b"") if each.name in chains else each for each in self.chains]
        return self._replace(chains=kept, idle=sorted({*self.idle, *chains}))


class _Part(NamedTuple):
    """Requests that have to be in the same transaction. name: returns what they make, for an error."""

    requests: List[Request]
    name: Callable[[], str]


def generation() -> bytes:
    """Return a value that each transaction of nftables changes. Raises OSError."""
    with _unless_without_nftables():
        _errors, answers = messages.send(NETFILTER, [(_GET_GENERATION, 0, bytes(4))])
        return values(answers[0][4:])[1] if answers else b""
    return b""


def read_chains() -> List[Table]:
    """Return the active tables of the calling thread's namespace, with only their chains. Raises OSError."""
    tables: Dict[Tuple[int, bytes], Table] = {}
    with _unless_without_nftables():
        for body in messages.dump(NETFILTER, _GET_TABLE, bytes(4)):
            found = values(body[4:])
            if body[0] in FAMILIES and not as_number(found[_TABLE_FLAGS]) & _DORMANT:
                tables[body[0], found[_TABLE]] = Table(body[0], as_name(found[_TABLE]), [], [], [], [])
    if not tables:
        return []
    for body in messages.dump(NETFILTER, _GET_CHAIN, bytes(4)):
        found = values(body[4:])
        hook = only(body[4:], (_HOOK, _POLICY, _CHAIN_TYPE)) if _HOOK in found else b""
        if (body[0], found[_TABLE]) in tables:
            tables[body[0], found[_TABLE]].chains.append(Chain(as_name(found[_CHAIN_NAME]), hook))
    return list(tables.values())


def with_rules(table: Table) -> Table:
    """Return a table with its rules and sets. Raises CopyError."""
    with messages.step(f"read the rules of the table {table}"):
        rules = read_rules(table)
    with messages.step(f"read the sets of the table {table}"):
        lookups = {each for rule in rules for each in rule.expressions if each.name == "lookup"}
        looked_up = {values(each.data)[_SET_ATTRIBUTES[each.name]] for each in lookups}
        listed = sets.read_nftables(table.family, table.name)
        return table._replace(sets=[e.as_looked_up() if e.name in looked_up else e for e in listed], rules=rules)


def with_objects(table: Table) -> Table:
    """Return a table with its objects, and with the flowtables if its rules use any. Raises CopyError."""
    with messages.step(f"read the objects of the table {table}"):
        objects = [_settled_object(body[4:]) for body in messages.dump(NETFILTER, _GET_OBJECT, _scope(table))]
        offloads = any(each.name == "flow_offload" for rule in table.rules for each in rule.expressions)
        listed = messages.dump(NETFILTER, _GET_FLOWTABLE, _scope(table)) if offloads else ()
        # Without the flags, a flowtable needs no hardware.
        flowtables = [only(body[4:], (_TABLE, _OBJECT_NAME, _FLOWTABLE_HOOK)) for body in listed]
        return table._replace(objects=objects, flowtables=flowtables)


def read_rules(table: Table, chain: str = "") -> List[NftRule]:
    """Return the rules of a table, or of one of its chains. Raises OSError."""
    rules = []
    for body in messages.dump(NETFILTER, _GET_RULE, _scope(table) + (chain.encode() and messages.name(2, chain))):
        found = values(body[4:])
        expressions = [_decode_expression(each) for _kind, each in entries(found.get(_EXPRESSIONS, b""))]
        kept = [each for each in expressions if each.name not in state.COUNTING]
        rules.append(NftRule(as_name(found[_RULE_CHAIN]), as_number(found[_HANDLE]), kept, found.get(_COMMENT, b"")))
    return rules


def make(table: Table, members: Members, interfaces: Container[str]) -> None:
    """Make a table. members: see sets.py. interfaces: those that the copy has. Raises CopyError."""
    with messages.step(f"copy the table {table}"):
        parts = list(_parts(table, members, interfaces))
    for start in range(0, len(parts), _PER_TRANSACTION):
        _commit(table, parts[start : start + _PER_TRANSACTION])


def add_members(table: Table, members: Members) -> None:
    """Add further members to the copies of a table's large sets. Raises CopyError."""
    large = (each for each in table.sets if members.get(each.key))
    parts = [_Part(each.additions(members[each.key]), functools.partial(_name, table, each)) for each in large]
    if parts:
        _commit(table, parts)


def describe(table: Table, rule: NftRule) -> str:
    """Return where a rule is, and the expressions that it consists of, which are named like their kernel modules."""
    position = [each.handle for each in table.rules if each.chain == rule.chain].index(rule.handle) + 1
    kinds = ", ".join(dict.fromkeys(each.kind for each in rule.expressions))
    return _name(table, f"the rule {position} ({kinds}) of the chain {rule.chain}")


def _commit(table: Table, parts: Sequence[_Part]) -> None:
    def part_of(index: int) -> str:
        names = [part.name for part in parts for _request in part.requests]
        # An error of the whole transaction is reported for its beginning.
        return names[index - 1]() if 0 < index <= len(names) else f"the table {table}"

    requests = [request for part in parts for request in part.requests]
    transaction = [(_BEGIN, 0, _OF_NFTABLES), *requests, (_END, 0, _OF_NFTABLES)]
    messages.create(NETFILTER, transaction, f"the table {table}", part_of)


def _parts(table: Table, members: Members, interfaces: Container[str]) -> Iterator[_Part]:
    scope = _scope(table)
    yield _Part([(_NEW_TABLE, CREATE, scope)], lambda: f"the table {table}")
    for chain in table.chains:
        body = scope + messages.name(_CHAIN_NAME, chain.name) + _hook(chain, interfaces)
        yield _Part([(_NEW_CHAIN, CREATE, body)], functools.partial(_name, table, f"the chain {chain.name}"))
    for each in table.objects:
        yield _Part([(_NEW_OBJECT, CREATE, scope[:4] + each)], functools.partial(_name_object, table, each))
    for each in table.flowtables:
        name = functools.partial(_name, table, f"the flowtable {as_name(values(each)[_OBJECT_NAME])}")
        yield _Part([(_NEW_FLOWTABLE, CREATE, scope[:4] + _flowtable(each, interfaces))], name)

    anonymous = {}
    for number, listed in enumerate(table.sets, 1):
        if listed.anonymous_name:
            anonymous[listed.anonymous_name] = listed.requests(number, members)
        else:
            yield _Part(listed.requests(number, members), functools.partial(_name, table, listed))

    # After each transaction, the kernel validates all that the base chains lead to, so their rules come last.
    bases = {chain.name for chain in table.chains if chain.hook}
    for rule in sorted(table.rules, key=lambda rule: rule.chain in bases):
        of_sets = [request for name in set_names(rule) for request in anonymous.pop(name, ())]
        request = (_NEW_RULE, CREATE | APPEND, scope + _encode(rule))
        yield _Part([*of_sets, request], functools.partial(describe, table, rule))


def _name(table: Table, part: object) -> str:
    return f"{part} of the table {table}"


def _name_object(table: Table, listed: bytes) -> str:
    found = values(listed)
    return _name(table, f"the {_type_of(found)} {as_name(found[_OBJECT_NAME])}")


def set_names(rule: NftRule) -> List[bytes]:
    """Return the names of the sets that a rule uses. An `objref` has one only if it picks its object from a map."""
    users = (each for each in rule.expressions if each.name in _SET_ATTRIBUTES)
    names = (values(each.data).get(_SET_ATTRIBUTES[each.name]) for each in users)
    return [name for name in names if name]


def verdict_of(rule: NftRule) -> Tuple[Optional[int], str]:
    """Return the code and the chain of the verdict with which a rule ends. The code is None if it has none."""
    last = rule.expressions[-1:]
    return sets.decode_verdict(values(last[0].data)[2]) if last and last[0].name == "immediate" else (None, "")


def verdict(code: int) -> Expression:
    data = attribute(NESTED | 2, attribute(NESTED | 2, messages.number(1, code)))
    return Expression("immediate", messages.number(1, 0) + data)


def accepting(chain: str) -> NftRule:
    """Return a rule that accepts every packet."""
    return NftRule(chain, 0, [verdict(ACCEPT)])


def base_chain(name: str, hook: int, priority: int) -> Chain:
    place = messages.number(_HOOK_NUMBER, hook) + messages.number(_PRIORITY, priority)
    return Chain(name, attribute(NESTED | _HOOK, place))


def tracing() -> Table:
    """Return a table that makes the kernel report each rule that a packet matches."""
    first = -(1 << 31)
    chains = [base_chain("arriving", PREROUTING, first), base_chain("leaving", OUTPUT, first)]
    return Table(_INET, TRACING, chains, [], [], [NftRule(chain.name, 0, list(START_TRACE)) for chain in chains])


def open_trace(stack: contextlib.ExitStack) -> socket.socket:
    """Return a socket that receives the kernel's reports about traced packets. Raises OSError."""
    channel = stack.enter_context(socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETFILTER))
    messages.enlarge(channel)
    channel.bind((0, _TRACE_GROUP))
    return channel


@contextlib.contextmanager
def _unless_without_nftables() -> Iterator[None]:
    """Ignore the errors of a kernel that has no nftables."""
    try:
        yield
    except OSError as error:
        if error.errno not in (errno.EPROTONOSUPPORT, errno.EINVAL, errno.EOPNOTSUPP):
            raise


def _type_of(listed: Mapping[int, bytes]) -> str:
    """Return the name of an object's type."""
    return _OBJECT_TYPES.get(as_number(listed[_OBJECT_TYPE]), "object")


def _settled_object(listed: bytes) -> bytes:
    found = values(listed)
    data = state.settled(_type_of(found), found[_OBJECT_DATA])
    return only(listed, (_TABLE, _OBJECT_NAME, _OBJECT_TYPE)) + attribute(NESTED | _OBJECT_DATA, data)


def _flowtable(listed: bytes, interfaces: Container[str]) -> bytes:
    """Return a flowtable with only those of its interfaces that the copy has."""
    hook = values(listed)[_FLOWTABLE_HOOK]
    names = (each for _kind, each in entries(values(hook).get(_DEVICE, b"")))
    place = only(hook, (_HOOK_NUMBER, _PRIORITY)) + _devices(_DEVICE, (e for e in names if as_name(e) in interfaces))
    return only(listed, (_TABLE, _OBJECT_NAME)) + attribute(NESTED | _FLOWTABLE_HOOK, place)


def _devices(kind: int, names: Iterable[bytes]) -> bytes:
    return attribute(NESTED | kind, b"".join(attribute(1, each) for each in names))


def _scope(table: Table) -> bytes:
    return bytes((table.family, 0, 0, 0)) + messages.name(_TABLE, table.name)


def _hook(chain: Chain, interfaces: Container[str]) -> bytes:
    """Return a chain's hook with only those of its interfaces that the copy has."""
    hook = values(values(chain.hook).get(_HOOK, b""))
    if _DEVICE not in hook and _DEVICES not in hook:
        return chain.hook
    names = [each for _kind, each in entries(hook[_DEVICES])] if _DEVICES in hook else [hook[_DEVICE]]
    kept = [each for each in names if as_name(each) in interfaces]
    if not kept:
        return b""
    place = attribute(_HOOK_NUMBER, hook[_HOOK_NUMBER]) + attribute(_PRIORITY, hook[_PRIORITY])
    place += _devices(_DEVICES, kept) if kept[1:] else attribute(_DEVICE, kept[0])
    return attribute(NESTED | _HOOK, place) + only(chain.hook, (_POLICY, _CHAIN_TYPE))


def _encode(rule: NftRule) -> bytes:
    listed = b"".join(map(_encode_expression, rule.expressions))
    comment = rule.comment and attribute(_COMMENT, rule.comment)
    body = messages.name(_RULE_CHAIN, rule.chain) + attribute(NESTED | _EXPRESSIONS, listed) + comment
    has_extension = any(each.name in ("match", "target") for each in rule.expressions)
    return body + _protocol_for_extensions(rule.expressions) if has_extension else body


@functools.lru_cache(_REMEMBERED)
def _decode_expression(data: bytes) -> Expression:
    return Expression(*state.decode(data))


@functools.lru_cache(_REMEMBERED)
def _encode_expression(expression: Expression) -> bytes:
    data = expression.data
    if expression.name in _REFUSED_ZEROS:
        kept = [kind for kind, value in values(data).items() if any(value) or kind != _REFUSED_ZEROS[expression.name]]
        data = only(data, kept)
    return attribute(NESTED | 1, messages.name(1, expression.name) + attribute(NESTED | 2, data))


def _compared(test: Expression) -> bytes:
    """Return the constant of the expression `cmp`."""
    return values(values(test.data)[3])[1]


def _protocol_for_extensions(expressions: Sequence[Expression]) -> bytes:
    """Return the protocol of iptables' `-p`. The kernel does not list it, but `multiport` and others want it."""
    protocol = socket.IPPROTO_IP
    for load, test in zip(expressions, expressions[1:]):
        numbers = {kind: as_number(value) for kind, value in values(load.data).items()}
        # `meta l4proto`, or that field of the header of IPv4 or IPv6.
        is_meta = load.name == "meta" and numbers.get(2) == 16
        is_field = load.name == "payload" and (numbers[2], numbers[3], numbers[4]) in ((1, 9, 1), (1, 6, 1))
        if (is_meta or is_field) and test.name == "cmp":
            protocol = _compared(test)[0]
    return attribute(NESTED | _FOR_XTABLES, messages.number(1, protocol) + messages.number(2, 0))
