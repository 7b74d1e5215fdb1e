# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulated pair with Pacemaker. The real crm_simulate decides, on the CIB that a run would write.

This module stands in for the controller and the executor: it runs the actions, and records their results.
"""

import functools
import hashlib
import io
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple
from xml.etree.ElementTree import SubElement, fromstring, tostring

from ansible_collections.cloudvip.ha.plugins.module_utils._pacemaker import cib as _cib
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker.resources import pacemaker_resources
from cloudvip.base.clock import Clock
from cloudvip.engines.pacemaker import unit as unit_agent
from cloudvip.engines.pacemaker.retries import FailureCleanup

from tests.unit.agent.supervision.cases import NODES, Unit
from tests.unit.agent.supervision.pair import CHECK

# `make test-more` unpacks Pacemaker's packages here.
_UNPACKED = Path(__file__).resolve().parents[4] / ".cache/pacemaker/usr"
_PATH = f"{_UNPACKED}/sbin:{os.environ['PATH']}"
IS_AVAILABLE = bool(shutil.which("crm_simulate", path=_PATH))
_EMPTY = """<cib validate-with="pacemaker-3.0" crm_feature_set="3.1.0" epoch="1" num_updates="0" admin_epoch="0"
  have-quorum="1" dc-uuid="n1"><configuration><crm_config/><nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/>
  </nodes><resources/><constraints/></configuration><status/></cib>"""
_VIPS, _SERVICE = "cloudvip-main", "cloudvip.service."
_INFINITY, _NOT_RUNNING, _PENDING = 1_000_000, 7, 193
# Seconds until a resource agent's process has started, and between two rounds of the health service.
_AGENT_START, _ROUND = 0.2, 2


class _History(NamedTuple):
    """A resource on a node. last, failure: (action, code) of its last start, stop or probe, and of its last failure."""

    last: tuple = ("monitor", _NOT_RUNNING)
    failure: tuple = ()
    has_just_failed: bool = False
    fail_count: int = 0


def _options(units):
    services = [
        {"name": u.name, "unit": u.name, "agent": None, "group": "main", "essential": True}
        | ({"check": CHECK} if u.has_check else {})
        for u in units
    ]
    shown = "\n\n".join(
        f"Id={u.name}.service\nTimeoutStartUSec={'infinity' if u.type == 'oneshot' else '90s'}\nTimeoutStopUSec=90s"
        for u in units
    )
    model = {"groups": [{"name": "main", "preferred_node": None}], "services": services, "nodes": NODES}
    return pacemaker_resources(model, {"main": "r1"}, [shown])


def _cib_with(names, histories):
    options = _options([Unit(name) for name in names])
    options |= {"properties": {"stonith-enabled": "false"}, "resource_defaults": {}, "locations": []}
    cib = _cib.apply(fromstring(_EMPTY), _cib.CibRequest.from_params(options))
    for primitive in cib.iter("primitive"):
        primitive.remove(primitive.find("instance_attributes"))
    for node in NODES:
        joined = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
        state = SubElement(cib.find("status"), "node_state", id=node, uname=node, **joined)
        counts = SubElement(SubElement(state, "transient_attributes", id=node), "instance_attributes", id=f"at-{node}")
        resources = SubElement(SubElement(state, "lrm", id=node), "lrm_resources")
        for (_node, name), history in (each for each in histories if each[0][0] == node):
            agent = {key: cib.find(f".//primitive[@id='{name}']").get(key) for key in ("class", "provider", "type")}
            _add_operations(SubElement(resources, "lrm_resource", id=name, **agent), history)
            if history.fail_count:
                count = f"fail-count-{name}#{history.failure[0]}_0"
                SubElement(counts, "nvpair", id=f"{node}-{name}", name=count, value=str(history.fail_count))
    return tostring(cib)


def _add_operations(resource, history):
    name, (action, code) = resource.get("id"), history.last
    operations = [("last_0", action, 0, code, code if action == "monitor" else 0, -1 if code == _PENDING else 5)]
    if history.failure:
        action, code = history.failure
        interval = 10_000 * (action == "monitor")
        operations.append(("last_failure_0", action, interval, code, 0, 9 if history.has_just_failed else 1))
    for suffix, action, interval, code, expected, call in operations:
        key, status = f"1:1:{expected}:00000000-0000-0000-0000-000000000000", -1 if code == _PENDING else 0
        attributes = {"id": f"{name}_{suffix}", "operation": action, "operation_key": f"{name}_{action}_{interval}"}
        attributes |= {"call-id": call, "rc-code": code, "op-status": status, "interval": interval}
        attributes |= {
            "transition-key": key,
            "transition-magic": f"{status}:{code};{key}",
            "op-digest": _digest(interval),
        }
        SubElement(resource, "lrm_rsc_op", {each: str(value) for each, value in attributes.items()})


def _digest(interval):
    """Return the digest of an operation without parameters. With another one, the scheduler would clear its failure."""
    timeout = ' CRM_meta_timeout="30000"' if interval else ""
    return hashlib.md5(f" <parameters{timeout}/>\n".encode(), usedforsecurity=False).hexdigest()


@functools.cache
def _tool(argv, names, histories):
    """Return the output of a Pacemaker tool for a state of the cluster. Few states differ, so most are cached."""
    return run_tool(argv, _cib_with(names, histories))


def run_tool(argv, cib):
    """Return the output of a Pacemaker tool that reads this CIB instead of a cluster's."""
    environment = {"PATH": _PATH}
    if _UNPACKED.exists():
        environment["LD_LIBRARY_PATH"] = ":".join(map(str, (_UNPACKED / "lib", *_UNPACKED.glob("lib/*-linux-*"))))
        environment["PCMK_schema_directory"] = str(_UNPACKED / "share/pacemaker")
    with tempfile.NamedTemporaryFile() as file:
        file.write(cib)
        file.flush()
        environment |= {"CIB_file": file.name, "CIB_shadow_dir": tempfile.gettempdir()}
        done = subprocess.run(argv, env=environment, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


class SimulatedPacemaker:
    """Starts the processes of a pair's cluster."""

    def __init__(self, pair):
        self._pair, self._simulation = pair, pair.simulation
        self._names = tuple(unit.name for unit in pair.case.units)
        self._operations = {each["id"]: each["operations"] for each in _options(pair.case.units)["resources"]}
        self._histories = {(node, name): _History() for node in NODES for name in self._operations}
        self._has_news, self._news = True, []
        self._monitored, self._busy, self._idle = {}, set(), []
        pair.monkeypatch.setattr("cloudvip.base.process.run", self._run)
        pair.monkeypatch.setattr(unit_agent, "_count_failure", lambda _: None)
        self._simulation.spawn(NODES[0], self._control)
        for node in NODES:
            self._simulation.spawn(node, self._clear_failures)

    def _ask(self, *argv):
        return _tool(argv, self._names, tuple(self._histories.items()))

    def _run(self, argv, **_):
        if argv[0] == "crm_mon":
            return self._ask(*argv)
        self._histories[argv[-1], argv[-3]] = _History()
        self._simulation.log(argv[-1], f"clears {argv[-3].removeprefix(_SERVICE)}")
        self._announce()
        return b""

    def _clear_failures(self):
        cleanup = FailureCleanup(Clock())
        while True:
            if any(history.failure for history in self._histories.values()):
                cleanup.step(self._simulation.node)
            self._simulation.sleep(_ROUND)

    def _announce(self):
        """Abort the present transition, and run the scheduler again."""
        self._has_news = True
        self._simulation.wake(self._news)

    def _control(self):
        while True:
            if not self._has_news:
                self._simulation.wait(self._news)
            self._has_news = False
            transition = self._ask("crm_simulate", "--live-check", "--simulate").decode()
            assert "clear_failcount" not in transition
            for name, action, node in re.findall(r"Resource action: (\S+) +(start|stop) on (\S+)", transition):
                if not self._has_news:
                    self._act(node, name, action)

    def _act(self, node, name, action):
        key = node, name
        self._monitored.pop(key, None)
        while key in self._busy:
            self._simulation.wait(self._idle)
        self._histories[key] = self._histories[key]._replace(last=(action, _PENDING), has_just_failed=False)
        with self._simulation.on(node):
            code = self._execute(name, action)
        self._histories[key] = self._histories[key]._replace(last=(action, code))
        if code:
            self._record_failure(key, action, code)
        elif action == "start" and name == _VIPS:
            self._pair.claim(node)
        elif action == "start":
            token = self._monitored[key] = object()
            self._simulation.spawn(node, lambda: self._monitor(key, token))

    def _monitor(self, key, token):
        while self._monitored.get(key) is token:
            self._busy.add(key)
            code = self._execute(key[1], "monitor")
            self._busy.remove(key)
            self._simulation.wake(self._idle)
            if code:
                self._record_failure(key, "monitor", code)
                return
            self._simulation.sleep(self._operation(key[1], "monitor")[0])

    def _operation(self, name, action):
        """Return the interval and the timeout of an operation, in seconds."""
        found = next(each for each in self._operations[name] if each["name"] == action)
        return int(found["interval"].removesuffix("s")), int(found["attributes"]["timeout"].removesuffix("s"))

    def _execute(self, name, action):
        simulation, (interval, timeout) = self._simulation, self._operation(name, action)
        end = simulation.now + timeout
        simulation.sleep(_AGENT_START)
        if name == _VIPS:
            return 0
        environment = {
            "OCF_RESKEY_unit": name.removeprefix(_SERVICE),
            "OCF_RESKEY_CRM_meta_interval": str(1000 * interval),
            "OCF_RESKEY_CRM_meta_timeout": str(1000 * timeout),
        }
        systemd, errors = self._pair.systemd[simulation.node], io.StringIO()
        code = unit_agent.main(["unit", action], environment, io.StringIO(), errors, systemd)
        assert simulation.now <= end, f"the {action} of {name} has exceeded its timeout"
        if code:
            simulation.log(
                simulation.node, f"{action} fails: {errors.getvalue().partition(':')[2].split(';')[0].strip()}"
            )
        return code

    def _record_failure(self, key, action, code):
        count = self._histories[key].fail_count + 1 if action == "monitor" else _INFINITY
        self._histories[key] = self._histories[key]._replace(
            failure=(action, code), has_just_failed=True, fail_count=count
        )
        self._announce()
