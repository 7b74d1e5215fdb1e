# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions that judge the nodes' trials of health checks."""

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError

from tests.unit.plugins.action.acting import action, said

pytestmark = pytest.mark.ansible
CHECK = {"name": "page", "type": "tcp", "host": "127.0.0.1", "port": 80}
SERVICE = {"name": "site", "unit": "web", "group": "main", "check": {"type": "tcp", "port": 80}}
MODEL = {"nodes": ["vr1", "vr2"], "engine": "pacemaker", "checks": [CHECK], "services": [SERVICE]}


def with_reports(monkeypatch, **reports):
    task = action(monkeypatch, lambda _calls: said(""))
    hostvars = {node: {"tried": {"report": report}} for node, report in reports.items()}
    task.variables |= {"hostvars": hostvars, "ansible_play_hosts": list(reports)}
    return task


def test_services_stopped_to_try_a_health_check_are_started_again_if_it_fails_on_another_node(monkeypatch):
    stopped = {"stopped": ["web"], "broken": {}}
    task = with_reports(monkeypatch, vr1=stopped, vr2={**stopped, "broken": {"page": "refused"}})

    with pytest.raises(RefusalError, match="page fails on vr2 without web"):
        task.act(step="review_checks_without_services", model=MODEL, registered="tried")

    assert task.calls == ["start web.service"]


def test_a_services_health_check_is_installed_only_if_it_passes_on_the_node_that_runs_the_service(monkeypatch):
    def review(problem):
        task = with_reports(monkeypatch, vr1={"tried": {}}, vr2={"tried": {"web": problem}})
        task.module = lambda _name, options: options
        return task.act(step="enable_service_checks", model=MODEL, registered="tried")

    assert len(review("")["files"]) == 1
    with pytest.raises(RefusalError, match="fails on vr2: refused"):
        review("refused")


def test_the_vips_playbook_refuses_a_check_that_differs_only_on_the_nodes(monkeypatch):
    task = with_reports(monkeypatch, vr1={"new_checks": []}, vr2={"new_checks": ["page"]})
    task.variables["site_only_vips"] = True

    with pytest.raises(RefusalError, match=r"cloudvip_checks has changed \(page\).*Run site.yml"):
        task.act(step="review_checks", model=MODEL, node="vr1", registered="tried")
