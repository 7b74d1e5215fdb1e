# SPDX-License-Identifier: GPL-3.0-or-later
"""The boot of a restored cluster: shorten Pacemaker's first election, and wait until the cluster could fail over.

When all nodes boot at once, Pacemaker looks for an existing coordinator for `dc-deadtime`: 60 s with three nodes and
fencing. That time protects a slow node from being fenced. Here Pacemaker starts only when corosync has all members, so
the first election can do without it. The tests then get the cluster with its own setting.
"""

import json
import time
import xml.etree.ElementTree as ET
from concurrent.futures import ThreadPoolExecutor

import pytest

_SECONDS = 90
_HOLD = "/etc/systemd/system/pacemaker.service.d/zz-cold-boot.conf"
_DEADTIME = "crm_attribute --name dc-deadtime"
_OFFLINE = f"CIB_file=/var/lib/pacemaker/cib/cib.xml {_DEADTIME}"
_JOINED = "corosync-cmapctl runtime.members | grep -c '= joined'"
_LISTED = "grep -c ring0_addr /etc/corosync/corosync.conf"


def _nodes(lab, condition):
    """The running nodes on which a shell command succeeds."""
    running = [node.name for node in lab.control.status().nodes if node.state == "RUNNING"]
    return [node for node in running if _succeeds(lab, node, condition)]


def _succeeds(lab, node, command):
    return lab.sh(node, f"{command} && echo yes", check=False) == "yes\n"


def _on_each(lab, nodes, command, *, check=True):
    with ThreadPoolExecutor() as pool:
        return list(pool.map(lambda node: lab.sh(node, command, check=check), nodes))


def prepare(lab):
    """Before saving: keep Pacemaker from starting at the next boot, until `finish` starts it."""
    for node in _nodes(lab, "systemctl is-active --quiet pacemaker"):
        lab.sh(node, f"mkdir -p $(dirname {_HOLD}) && printf '[Unit]\\nConditionPathExists=!{_HOLD}\\n' >{_HOLD}")


def finish(lab):
    """After restoring: return when every group is served and every node would take over."""
    if pacemakers := _nodes(lab, f"test -e {_HOLD}"):
        _start_pacemaker(lab, pacemakers)
    members = _nodes(lab, "test -e /etc/cloudvip/config.json")
    _wait(lab, members, lambda: _objections(lab, members))
    if pacemakers:
        _wait(lab, pacemakers, lambda: _unsettled(lab, pacemakers[0]))


def _start_pacemaker(lab, nodes):
    _wait(lab, nodes, lambda: _incomplete(lab, nodes))
    deadtime = lab.sh(nodes[0], f"{_OFFLINE} --query --quiet --default 20s").strip()
    _on_each(lab, nodes, f"{_OFFLINE} --update 1s && rm {_HOLD} && systemctl daemon-reload")
    _on_each(lab, nodes, "systemctl start pacemaker")
    _wait(lab, nodes, lambda: _unsettled(lab, nodes[0]))
    lab.sh(nodes[0], f"{_DEADTIME} --update {deadtime}")


def _wait(lab, nodes, problems):
    """Wait until `problems()` yields nothing, or fail with the last problems and the nodes' journals."""
    deadline = time.monotonic() + _SECONDS
    while found := list(problems()):
        if time.monotonic() > deadline:
            journals = _on_each(lab, nodes, "journalctl --no-pager --priority notice --lines 30", check=False)
            pytest.fail("\n".join([f"the restored cluster is not well after {_SECONDS} s:", *found, *journals]))
        time.sleep(0.3)


def _incomplete(lab, nodes):
    for node in nodes:
        if not _succeeds(lab, node, f'[ "$({_JOINED})" = "$({_LISTED})" ]'):
            yield f"corosync on {node} does not see all nodes"


def _unsettled(lab, node):
    """Yield the reasons why Pacemaker is still busy. Its coordinator is not idle while a fencing is pending."""
    text = lab.sh(node, "cibadmin --query", check=False)
    cib = ET.fromstring(text or "<cib/>")
    states = {state.get("id"): state for state in cib.iter("node_state")}
    absent = [
        each.get("uname")
        for each in cib.findall("configuration/nodes/node")
        if each.get("id") not in states or states[each.get("id")].get("join") != "member"
    ]
    if absent or cib.get("dc-uuid") not in states:
        yield f"Pacemaker has no coordinator, or these nodes have not joined: {absent}"
        return
    coordinator = states[cib.get("dc-uuid")].get("uname")
    said = lab.sh(node, f"crmadmin --timeout 3000 --status {coordinator} 2>&1", check=False)
    if "S_IDLE" not in said:
        yield f"Pacemaker is not idle: {said}"


def _objections(lab, nodes):
    """Yield what the nodes' own verdicts say against a failover."""
    outputs = _on_each(lab, nodes, 'cloudvip status --json; echo " $?"', check=False)
    reports = {}
    for node, output in zip(nodes, outputs, strict=True):
        text, _, code = output.strip().rpartition(" ")
        report = reports[node] = json.loads(text or "{}")
        if code != "0":
            yield f"{node}: {[report.get(key) for key in ('reasons', 'defects', 'missing')]}"
        if report.get("token_seconds_left", 1) is None:
            yield f"{node} has no token"
        if report.get("unheard"):
            yield f"{node} does not hear {report['unheard']}"
    for name in {name for report in reports.values() for name in report.get("groups", ())}:
        groups = [report.get("groups", {}).get(name, {}) for report in reports.values()]
        claimed = [group for group in groups if group.get("claimed")]
        if len(claimed) != 1 or any((vip["cloud"], vip["local"]) != ("here", "here") for vip in claimed[0]["vips"]):
            yield f"the group {name} is not served by exactly one node: {claimed}"
