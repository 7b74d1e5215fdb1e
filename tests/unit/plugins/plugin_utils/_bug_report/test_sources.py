# SPDX-License-Identifier: GPL-3.0-or-later
"""The denials that a bug report takes from the audit log."""

import subprocess

from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report.pseudonyms import Pseudonyms
from ansible_collections.cloudvip.ha.plugins.plugin_utils._bug_report.sources import DENIALS

CONTEXTS = "scontext=system_u:system_r:httpd_t:s0-s0:c0.c1023 tcontext=system_u:object_r:node_t:s0"
AVC = (
    f"type=AVC msg=audit(1798950000.123:7): avc:  denied  {{ node_bind }} for  saddr=10.20.30.50 {CONTEXTS} permissive="
)
FAPOLICYD = [
    "type=FANOTIFY msg=audit(1798950001.000:8): resp=2",
    'type=PATH msg=audit(1798950001.000:8): item=0 name="/usr/sbin/cloudvip"',
]
OTHERS = [
    "type=PROCTITLE msg=audit(1798950001.000:8): proctitle=63346E347279",
    'type=PATH msg=audit(1798950002.000:9): item=0 name="/etc/shadow"',
    'type=EXECVE msg=audit(1798950002.000:9): argc=2 a0="echo" a1="FANOTIFY c4n4ry"',
]


def denials(tmp_path, *lines):
    (tmp_path / "audit.log").write_text("".join(f"{line}\n" for line in lines))
    return subprocess.check_output([*DENIALS.argv, tmp_path / "audit.log"], text=True).splitlines()


def test_denials_of_a_permissive_selinux_domain_do_not_crowd_out_enforced_ones(tmp_path):
    (tmp_path / "audit.log.1").write_text(f"node=n1 {AVC}0\x1dUID=root\n")

    assert denials(tmp_path, *FAPOLICYD, *OTHERS, *[AVC + "1"] * 500) == [AVC + "0", *FAPOLICYD, *[AVC + "1"] * 10]


def test_a_reported_denial_has_no_command_line_and_no_real_ip_address(tmp_path):
    of_systemd = f"type=USER_AVC msg='avc:  denied  {{ status }} for cmdline=\"ask -p c4n4ry\" {CONTEXTS}'"

    shown = Pseudonyms().replace("\n".join(denials(tmp_path, AVC + "0", of_systemd))).splitlines()

    assert shown == [AVC.replace("10.20.30", "net1") + "0", of_systemd.replace(' cmdline="ask -p c4n4ry"', "")]
