# SPDX-License-Identifier: GPL-3.0-or-later
"""Doctor names the line of another file that overrides a kernel setting of the playbook."""

import pytest
from cloudvip.base.findings import DEFECT
from cloudvip.base.netdev import swap_dots_and_slashes
from cloudvip.report.doctor import kernel_settings
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

FORWARD, ALL, OWN = "net.ipv4.ip_forward", "net.ipv4.conf.all.rp_filter", "net.ipv4.conf.ens5/9.rp_filter"
OURS = {FORWARD: "1", OWN: "2"}


@pytest.fixture
def examine(tmp_path, monkeypatch):
    """A function that returns the findings, given the node's other files and the kernel's deviating values."""
    for name, path in {"_KERNEL": "proc/", "_LAST": "sysctl.conf", "_TUNED": "tuned"}.items():
        monkeypatch.setattr(kernel_settings, name, f"{tmp_path}/{path}")
    monkeypatch.setattr(kernel_settings, "_DIRECTORIES", (f"{tmp_path}/etc", f"{tmp_path}/lib"))

    def examine(files, kernel=None):
        values = {"proc/" + swap_dots_and_slashes(key): value for key, value in (OURS | (kernel or {})).items()}
        for name, text in (values | files).items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text + "\n")
        ours = "".join(f"{key} = {value}\n" for key, value in OURS.items()) + "net.ipv4.conf.gone.rp_filter = 2\n"
        found = kernel_settings.differences("/etc/sysctl.d/zz-cloudvip.conf", ours)
        return [(each.subject, each.kind, each.text.replace(f"{tmp_path}/", "")) for each in found]

    return examine


def test_a_strict_rp_filter_for_all_interfaces_is_the_owners_choice(examine):
    assert examine({"sysctl.conf": f"# CIS\n{ALL}=1"}, {ALL: "1"}) == []


@pytest.mark.parametrize(
    ("line", "key"),
    [
        (f"{FORWARD} = 0", FORWARD),
        ("  -net/ipv4/ip_forward=0\r", FORWARD),
        ("net.ipv4.conf.all.forwarding = 0", FORWARD),
        ("net/ipv4/conf/ens5.9/rp_filter = 1", OWN),
        ("net.ipv4.conf.*.rp_filter = 1", OWN),
    ],
)
@pytest.mark.parametrize(("tuned", "kind"), [({}, ""), ({"tuned": ""}, DEFECT)])
def test_a_conflicting_sysctl_line_is_a_defect_if_the_next_boot_applies_it(examine, line, key, tuned, kind):
    ((subject, found, text),) = examine({"sysctl.conf": line, **tuned})

    assert (subject, found, "line 1 of sysctl.conf" in text) == (key, kind, True)


def test_a_conflicting_sysctl_file_that_sorts_after_ours_is_reported(examine):
    ((_subject, kind, text),) = examine({"lib/zzz.conf": f"{FORWARD} = 0"})

    assert (kind, "line 1 of lib/zzz.conf" in text) == (DEFECT, True)


@pytest.mark.parametrize(
    "files",
    [
        {},
        {"etc/99-cis.conf": f"{FORWARD} = 0"},
        {"sysctl.conf": f"#{FORWARD} = 0\n; {FORWARD} = 0\n{FORWARD}_use_pmtu = 0"},
        {"sysctl.conf": f"{FORWARD} = 0\n{FORWARD} = 1"},
        {"lib/zzz.conf": f"{FORWARD} = 0", "etc/zzz.conf": ""},
        {"etc/zzz.conf": "net.ipv4.conf.*.rp_filter = 1"},
    ],
)
def test_a_sysctl_line_that_is_overridden_or_agrees_with_ours_is_not_reported(examine, files):
    assert examine({**files, "tuned": ""}) == []
    assert examine({}, {FORWARD: "0"}) == [(FORWARD, DEFECT, "is 0 in the kernel, and the playbook has set 1")]


@settings(suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(text=st.text("net./*[]-= \n#1"))
def test_a_malformed_sysctl_conf_does_not_crash_doctor(examine, text):
    assert {subject for subject, _kind, _text in examine({"sysctl.conf": text})} <= {FORWARD, OWN}
