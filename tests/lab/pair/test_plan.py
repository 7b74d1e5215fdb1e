# SPDX-License-Identifier: GPL-3.0-or-later
"""Check mode lists what the run then lists, and the run changes exactly that. `test_first_run.py` has a new cluster."""

import json
import re
import subprocess

from tests.lab.pair.story import NEW_PAIR, PACEMAKER
from tests.lab.support.recipe import on
from tests.lab.support.web import SERVICE, UNIT

ANSIBLES_DEFAULTS = {
    "ANSIBLE_STDOUT_CALLBACK": "default",
    "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
    "ANSIBLE_DISPLAY_SKIPPED_HOSTS": "true",
}
COROSYNC = "/etc/corosync/corosync.conf"
# Prints a checksum of each configuration file, and an ID of the present start of each long-running unit.
STATE = """
find /etc /usr/lib/cloudvip -type f -exec md5sum {} +
for unit in corosync pacemaker keepalived cloudvip-vrrp cloudvip-health firewalld web; do
    systemctl is-active --quiet $unit && echo "$(systemctl show --value --property InvocationID $unit) $unit.service"
done; true
"""


def state(cluster):
    outputs = zip(cluster.nodes, cluster.everywhere(STATE), strict=True)
    return {(node, *line.split(maxsplit=1)) for node, output in outputs for line in output.splitlines()}


def run_as_listed(cluster):
    """Run site.yml, assert that its list names the files and units that have changed, and return the list."""
    before = state(cluster)
    listed = cluster.run("site.yml").listed
    changed = {(node, name) for node, _value, name in before ^ state(cluster)}

    found = filter(
        None, (re.match(r"pair: ([\w, ]+): (?:write|delete|restart|stop) ([^\s,]+)", line) for line in listed)
    )
    named = {(node, each[2]) for each in found for node in each[1].split(", ")}
    # A service runs only on the holder, so only that node has to stop it.
    assert changed == named - {(cluster.standby, "web.service")}, listed
    return listed


@on(NEW_PAIR)
def test_the_plan_for_a_new_vip_is_short_with_ansibles_default_output_and_ends_with_the_runs_list(cluster):
    cluster.vips.append({"name": "second", "address": "10.10.1.51/24"})

    output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    plan, _ = cluster.start("site.yml", "--check", "--diff", env=ANSIBLES_DEFAULTS, **output).communicate()

    last_task = plan.rpartition("\nTASK [")[2]
    planned = json.JSONDecoder().raw_decode(last_task.partition(" => ")[2])[0]["cloudvip_changes"]
    assert planned == run_as_listed(cluster)
    assert planned[:2] == [
        "pair: VIP second added: address 10.10.1.51/24",
        "pair: cloud: add the private IP 10.10.1.51",
    ]
    assert len(plan.splitlines()) <= 400, plan


@on(PACEMAKER)
def test_the_plan_lists_a_removed_service_and_a_line_that_leaves_corosync_conf_as_the_run_does(cluster):
    cluster.everywhere(f'printf "{UNIT}" >/etc/systemd/system/web.service')
    cluster.settings |= SERVICE
    cluster.run("playbooks/vips.yml")
    cluster.settings["cloudvip_services"] = [{**each, "state": "absent"} for each in SERVICE["cloudvip_services"]]
    cluster.sh("n2", f"sed -i '/^totem/a max_messages: 20' {COROSYNC}")

    planned = cluster.run("site.yml", "--check").listed

    assert planned == run_as_listed(cluster)
    assert {
        "pair: service site removed: unit web",
        "pair: n1: update the CIB",
        f"pair: n2: remove 'max_messages: 20' from {COROSYNC}",
        "pair: n2: reload corosync on all members",
    } <= set(planned)
