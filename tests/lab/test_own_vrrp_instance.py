# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's own VRRP instance in keepalived's conf.d."""

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra

pytestmark = pytest.mark.thorough
OWN = "10.10.1.77"
# The last line runs the command that the role's file recommends.
ADD = f"""cd /etc/keepalived/conf.d; cat > own.conf <<END
vrrp_instance own {{
    interface $(ip -o -4 address show to 10.10.1.0/24 scope global | cut -d' ' -f2 | head -1)
    virtual_router_id 7
    virtual_ipaddress {{
        {OWN}
    }}
}}
END
sed -n 's/^# After a change://p' cloudvip.conf | sh"""


@pytest.mark.parametrize("engine", ["keepalived"])
def test_doctor_a_change_of_the_engine_and_a_teardown_leave_it_alone(two):
    two.spoil()
    lab, node = two.lab, two.standby
    lab.sh(node, ADD)
    wait_until("its address", lambda: OWN in lab.addresses(node))

    assert OWN not in lab.sh(node, "cloudvip doctor")
    for playbook, variables in (
        ("site.yml", extra(cloudvip_engine="pacemaker")),
        ("playbooks/teardown.yml", extra(cloudvip_teardown="pair")),
    ):
        refused = two.play(playbook, *variables)
        assert f"would stop vrrp_instance own: {OWN}. " in refused.output
        assert set(refused.changed.values()) == {0}
