"""The nodes compute fingerprints of a service's files, and the controller reports the differences."""

import json
import shutil
import subprocess

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import judge
from cloudvip.report.doctor.service_files import MAX_MEGABYTES, listed_fingerprints, unit_fingerprints

from tests.unit.plugins.plugin_utils._reports.test_verdict import cluster, node

SETUP = "mkdir certs conf.d empty; echo secret | tee web.cfg certs/a.pem conf.d/a.conf >real; ln -s ../real certs/b.pem"


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        ("cp web.cfg web.cfg.bak; cp conf.d/a.conf conf.d/a.conf.bak; touch web.cfg; mkfifo certs/pipe", ""),
        ("echo ' secret' >web.cfg", "web.cfg differs between n1 and n2"),
        ("echo renewed >certs/a.pem", "certs/a.pem differs between n1 and n2"),
        ("echo renewed >real", "certs/b.pem differs between n1 and n2"),
        ("touch conf.d/b.conf", "conf.d/b.conf is missing on n2"),
        ("rmdir empty", "empty is missing on n1"),
    ],
)
def test_a_service_s_configuration_file_that_differs_between_nodes_is_reported(tmp_path, change, problem):
    def status(script, holds):
        (tmp_path / "etc").mkdir()
        subprocess.run(["sh", "-ec", script], cwd=tmp_path / "etc", check=True)
        listed = listed_fingerprints(f"{tmp_path}/etc/{p}" for p in ("web.cfg", "certs", "conf.d/*.conf", "empty"))
        shutil.rmtree(tmp_path / "etc")
        assert "secret" not in json.dumps(listed)
        return node(holds, units={"web": {"listed_files": listed}})

    verdict = judge(cluster(status(f"{SETUP}; {change}", holds=True), status(SETUP, holds=False)))

    assert verdict.lines()[:1] == ([f"service web: {tmp_path}/etc/{problem}"] if problem else [])
    assert not verdict.is_critical


@pytest.mark.parametrize("script", [f"truncate --size {MAX_MEGABYTES + 1}M big", "ln -s . a; ln -s . b"])
def test_a_service_s_files_are_not_hashed_if_they_are_too_many_or_too_large(tmp_path, script):
    subprocess.run(["sh", "-ec", script], cwd=tmp_path, check=True)

    assert listed_fingerprints([str(tmp_path)]) is None


def test_by_default_nodes_compare_only_a_service_s_unit_file_and_the_paths_in_it_or_in_its_test_command(tmp_path):
    unit = tmp_path / "web.service"
    unit.write_text("# /etc/hosts\nEnvironmentFile=/etc/profile\n")

    assert set(unit_fingerprints([str(unit)], "web -c /etc/passwd")) == {str(unit), "/etc/profile", "/etc/passwd"}
