# SPDX-License-Identifier: GPL-3.0-or-later
"""A marked secret is set, changed, misspelt and removed, and shows nowhere.

test_life.py looks for the secret of a web hook in the first run, the drill, the update and the teardown.
"""

import json

import oci
import pytest

from lab.topology import ocid
from tests.lab.canary import traces, watching
from tests.lab.turns import turn

pytestmark = pytest.mark.thorough
NODES = ("n1", "n2")
SECRET = "canary-91c4"
LOOKING = ("status", "doctor", "history")


def secrets(version):
    """Each variable of a cluster outside of OpenStack that takes a secret."""
    word = f"{SECRET}-{version}"
    return {
        "cloudvip_notify": [{"url": f"http://127.0.0.1:9/{word}"}, {"command": f"/bin/true --token {word}"}],
        "pacemaker_pcs_password": word,
    }


MISSPELT = (
    {"cloudvip_notify": [{"uri": f"https://hooks.example.com/{SECRET}"}]},
    {"cloudvip_notify": [f"https://hooks.example.com/{SECRET}"]},
    {"cloudvip_notfy": [{"url": f"https://hooks.example.com/{SECRET}"}]},
)


def play(lab, inventory, file, variables, secret=SECRET, playbook="site.yml", good=True):
    """Run a playbook as verbosely as people do, and insist that it does not print the secret."""
    # In a file, because Ansible's own command line is no place for a secret.
    file.write_text(json.dumps(variables))
    played = lab.play(inventory, "--diff", "-vv", "-e", f"@{file}", playbook=playbook)
    assert [line for line in played.output.splitlines() if secret in line] == []
    assert (played.returncode == 0) == good, played.output[-6000:]


def report(lab, inventory, file, variables, secret=SECRET):
    """Return the file for a bug report, and insist that neither it nor the output with -vvv has the secret."""
    written = file.with_name("report.txt")
    file.write_text(json.dumps({**variables, "report_file": str(written)}))
    played = lab.play(inventory, "-vvv", "-e", f"@{file}", playbook="playbooks/report.yml")
    assert played.returncode == 0, played.output[-6000:]
    text = written.read_text()
    assert [line for line in (played.output + text).splitlines() if secret in line] == []
    return text


def let_pcs_through(lab):
    """Open the port of pcsd in the subnet's security list, as the role asks the user to."""
    network, models = lab.network(), oci.core.models
    (security_list,) = network.get_subnet(ocid("subnet", "app")).data.security_list_ids
    port = models.TcpOptions(destination_port_range=models.PortRange(min=2224, max=2224))
    rules = network.get_security_list(security_list).data.ingress_security_rules
    rules.append(models.IngressSecurityRule(protocol="6", source="10.10.1.0/24", tcp_options=port))
    network.update_security_list(security_list, models.UpdateSecurityListDetails(ingress_security_rules=rules))


@turn("secrets of hooks and pcs")
def test_hooks_and_the_password_of_pcs(lab, tmp_path):
    inventory, file = "inventory/lab-pair", tmp_path / "secrets.json"
    changed = {**secrets(1), "cloudvip_notify": secrets(2)["cloudvip_notify"]}
    lab.cluster("pair", inventory)
    lab.standing = ""
    let_pcs_through(lab)
    with watching(NODES, SECRET):
        play(lab, inventory, file, secrets(1))
        play(lab, inventory, file, changed, playbook="playbooks/vips.yml")
        for variables in MISSPELT:
            play(lab, inventory, file, variables, good=False)
        # Nothing listens at the hook, so the node has failures to report.
        lab.sh(lab.holders()["10.10.1.50"], "cloudvip move")
        for name in LOOKING:
            play(lab, inventory, file, changed, playbook=f"playbooks/{name}.yml")
        assert [trace for node in NODES for trace in traces(lab, node, SECRET)] == []
        # With a misspelt variable, only the nodes know the hooks.
        for variables in (changed, MISSPELT[-1]):
            assert "hook 127.0.0.1:9" in report(lab, inventory, file, variables)
        play(lab, inventory, file, {})
    assert [trace for node in NODES for trace in traces(lab, node, SECRET)] == []


@turn("OpenStack's credential")
def test_the_credential_for_fencing_in_openstack(lab, tmp_path):
    inventory, file = "inventory/lab-openstack", tmp_path / "fencing.json"
    # The lab's secret is a common word, so this looks for it together with its key.
    secret = '"secret": "power"'
    fencing = {"cloudvip_fencing": "openstack", "cloudvip_fencing_cloud": "power"}
    lab.down()
    lab.run("up", "--preinstalled", "--cloud", "openstack")
    with watching(NODES, secret):
        play(lab, inventory, file, fencing, secret)
        assert secret in lab.sh("n1", "cat /etc/cloudvip/fencing.json")
        assert "Node n1: doctor" in report(lab, inventory, file, fencing, secret)
        play(lab, inventory, file, {**fencing, "cloudvip_fencing_cloud": "power2"}, secret, good=False)
        # A credential that may not stop servers is tried beside the one in force.
        play(lab, inventory, file, {**fencing, "cloudvip_fencing_cloud": "limited"}, '"secret": ', good=False)
        assert secret in lab.sh("n1", "cat /etc/cloudvip/fencing.json")
        play(lab, inventory, file, {}, secret)
    assert [trace for node in NODES for trace in traces(lab, node, secret)] == []
