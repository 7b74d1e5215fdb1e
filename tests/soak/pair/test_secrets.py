# SPDX-License-Identifier: GPL-3.0-or-later
"""A canary secret is set, changed, misspelt and removed. `Cluster.play` asserts that no run prints it."""

import oci

from lab.topology import ocid
from tests.lab.pair.story import PACEMAKER
from tests.lab.support.canary import traces, watching
from tests.lab.support.recipe import on
from tests.lab.support.web import SECRET

VERBOSE = "--diff", "-vv"
MISSPELT = (
    {"cloudvip_notify": [{"uri": f"https://hooks.example.com/{SECRET}"}]},
    {"cloudvip_notify": [f"https://hooks.example.com/{SECRET}"]},
    {"cloudvip_notfy": [{"url": f"https://hooks.example.com/{SECRET}"}]},
)


def let_pcs_through(cluster):
    """Open the port of pcsd in the subnet's security list, as the role asks the user to."""
    network, models = cluster.lab.network(), oci.core.models
    (security_list,) = network.get_subnet(ocid("subnet", "app")).data.security_list_ids
    port = models.TcpOptions(destination_port_range=models.PortRange(min=2224, max=2224))
    rules = network.get_security_list(security_list).data.ingress_security_rules
    rules.append(models.IngressSecurityRule(protocol="6", source="10.10.1.0/24", tcp_options=port))
    network.update_security_list(security_list, models.UpdateSecurityListDetails(ingress_security_rules=rules))


def hooks(version):
    return [{"url": f"http://127.0.0.1:9/{SECRET}-{version}"}, {"command": f"/bin/true --token {SECRET}-{version}"}]


@on(PACEMAKER)
def test_hook_secrets_and_the_password_of_pcs_leak_nowhere(cluster, tmp_path):
    usual, report = cluster.settings, tmp_path / "report.txt"
    first, changed = ({"cloudvip_notify": hooks(version), "pacemaker_pcs_password": SECRET} for version in (1, 2))

    def succeeds(variables, playbook="site.yml", options=VERBOSE):
        cluster.settings = usual | variables
        return cluster.play(playbook, *options).returncode == 0

    let_pcs_through(cluster)
    with watching(cluster.nodes, SECRET):
        assert succeeds(first)
        assert succeeds(changed, "playbooks/vips.yml")
        assert not any(map(succeeds, MISSPELT))
        # Nothing listens at the hook, so the node has failures to report.
        cluster.sh(cluster.holder, "cloudvip move")
        for name in ("status", "doctor", "history"):
            assert succeeds(changed, f"playbooks/{name}.yml")
        assert [trace for node in cluster.nodes for trace in traces(cluster, node, SECRET)] == []
        # With a misspelt variable, only the nodes know the hooks.
        for variables in (changed, MISSPELT[-1]):
            assert succeeds(variables | {"report_file": str(report)}, "playbooks/report.yml", ["-vvv"])
            assert ("hook 127.0.0.1:9" in report.read_text(), SECRET in report.read_text()) == (True, False)
        assert succeeds({})
    assert [trace for node in cluster.nodes for trace in traces(cluster, node, SECRET)] == []
