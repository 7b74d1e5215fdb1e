"""What the verdict, a run and a planned move know of a service's disk."""

import io
import os
import subprocess
from types import SimpleNamespace

import pytest
from cloudvip.cli import background
from cloudvip.cli.disk_users import disk_warnings
from cloudvip.engines.steering import MoveError
from cloudvip_check_trial import trial

from tests.unit.roles.vip_agent.core.test_evidence import bench, verdict, web

__all__ = ["bench", "web"]


@pytest.fixture
def disk(bench, web, tmp_path, monkeypatch):
    """A standby on which the disk starts before the service web. `configure` changes the disk."""
    del web
    disk = SimpleNamespace(directory=tmp_path / "srv", fstab=tmp_path / "fstab", mounts=tmp_path / "mounts")
    disk.directory.mkdir()
    monkeypatch.setattr("cloudvip.core.disks.FSTAB", str(disk.fstab))
    monkeypatch.setattr("cloudvip.core.disks.MOUNTS", str(disk.mounts))
    monkeypatch.setattr("cloudvip.core.disks.ENABLED_UNITS", f"{tmp_path}/*.mount")
    monkeypatch.setattr("cloudvip.report.doctor.services._AGENT", "/bin/sh")

    def configure(position=0, **options):
        disk.options = {"device": "/dev/null", "directory": str(disk.directory), **options}
        entry = {"name": "data", "essential": True, "agent": "a:b:c", "position": position, "disk": disk.options}
        bench.amend(ocf_services={"main": [entry]})

    disk.configure = configure
    configure()
    return disk


def failures(bench):
    return " ".join(each.text for each in verdict(bench.mover).failures)


@pytest.mark.parametrize(
    ("line", "fails"),
    [
        ("/dev/null /mnt ext4 defaults,nofail 0 0", True),
        ("\t/dev/zero\t{}/  xfs\r", True),
        ("/dev/null {} ext4 noauto,x-systemd.automount", True),
        ("/dev/null {} ext4 rw,noauto 0 0", False),
        ("  #/dev/null {} ext4 defaults 0 0", False),
        ("/dev/zero {}2 ext4 defaults 0 0", False),
    ],
)
def test_a_disk_that_a_boot_would_mount_fails_the_verdict_and_the_trial(bench, disk, line, fails):
    disk.fstab.write_text(line.format(disk.directory))

    assert ("mounted at boot" in failures(bench)) is fails
    assert bool(trial.try_disks({"data": disk.options})["mounted_at_boot"]["data"]) is fails


@pytest.mark.usefixtures("disk")
def test_an_enabled_mount_unit_counts_like_fstab(bench, tmp_path):
    (tmp_path / "mnt.mount").write_text("[Mount]\nWhat = /dev/null\nWhere=/mnt\n")

    assert "mnt.mount" in failures(bench)


@pytest.mark.parametrize(
    ("device", "position", "fails"),
    [("/dev/vg/lost", 0, True), ("-L no-such-label", 0, True), ("/dev/vg/lost", 1, False), ("nas:/export", 0, False)],
)
def test_a_missing_device_is_a_failure_unless_an_earlier_service_may_provide_it(bench, disk, device, position, fails):
    disk.configure(position, device=device)

    assert ("lacks the device" in failures(bench)) is fails


@pytest.mark.parametrize(("wanted", "actual", "fails"), [("", "ro", True), ("ro", "ro", False), ("", "rw", False)])
def test_a_disk_is_mounted_only_on_the_holder_and_as_wanted(bench, disk, wanted, actual, fails):
    disk.configure(options=wanted)
    disk.mounts.write_text(f"/dev/null {disk.directory} ext4 {actual},errors=remount-ro 0 0\n")
    assert "on this standby" in failures(bench)

    bench.mover.claim("main", 20)

    assert ("read-only" in failures(bench)) is fails


@pytest.mark.parametrize(
    ("key", "value", "fails"),
    [
        ("ExecStart", "{ path=DISK/bin/web ; argv[]=web ; ignore_errors=no }", False),
        ("ExecStart", "{ path=/usr/local/bin/lost ; argv[]=web ; ignore_errors=no }", True),
        ("User", "missing", True),
    ],
)
def test_a_standby_may_lack_only_what_is_on_the_disk(bench, web, disk, key, value, fails):
    web[key] = value.replace("DISK", str(disk.directory))

    assert ("lacks" in failures(bench)) is fails


def test_a_test_that_needs_the_disk_leaves_its_service_untested_and_is_not_refused(bench, disk):
    command = f"cat {disk.directory}/log"
    bench.amend(site={"tests": {"web": command}})

    assert verdict(bench.mover).exit_status == 0
    assert f"no result without {disk.directory}" in verdict(bench.mover).untested[-1].text
    tried = trial.try_tests({"web": {"command": command, "addresses": [], "disks": [disk.options]}})
    assert tried["tests"] == {"web": ""}


def test_a_move_leaves_the_directory_that_it_may_unmount(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    assert background.run(lambda _: len(os.readlink("/proc/self/cwd")), 30, io.StringIO(), io.StringIO()) == len("/")


@pytest.mark.parametrize("has_terminal", [False, True])
def test_a_move_names_the_users_of_a_disk_and_is_refused_for_a_session(bench, disk, monkeypatch, has_terminal):
    monkeypatch.setattr(os.path, "ismount", lambda _: True)
    terminal = os.openpty()
    script = f"exec 3<{os.ttyname(terminal[1]) if has_terminal else os.devnull}; echo; read line"
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(["sh", "-c", script], cwd=disk.directory, start_new_session=True, **pipes) as shell:
        shell.stdout.readline()

        (warning,) = disk_warnings(bench.mover.config(), ["main"], force=has_terminal)

        assert f"sh (PID {shell.pid})" in warning
        if has_terminal:
            with pytest.raises(MoveError, match=f"PID {shell.pid}"):
                list(disk_warnings(bench.mover.config(), ["main"]))
    for descriptor in terminal:
        os.close(descriptor)
