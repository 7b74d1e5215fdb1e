"""The checks of a service's shared disk in the verdict, in a run's trial and before a planned move."""

import contextlib
import fcntl
import io
import os
import subprocess
import sys
from fnmatch import fnmatch
from types import SimpleNamespace

import pytest
from cloudvip.base import process
from cloudvip.cli import background
from cloudvip.engines.steering import MoveError
from cloudvip.policy.disk_users import disk_warnings
from cloudvip_check_trial import trial

from tests.unit.agent.core.test_evidence import bench, verdict, web

__all__ = ["bench", "web"]


@pytest.fixture
def disk(bench, web, tmp_path, monkeypatch):
    """A standby on which the disk starts before the service web. `configure` changes the disk.

    `loaded` and `unloaded` map the names of units to their dependencies, as `systemctl show` prints them.
    """
    del web
    disk = SimpleNamespace(directory=tmp_path / "srv", fstab=tmp_path / "fstab", mounts=tmp_path / "mounts")
    disk.directory.mkdir()
    disk.units, disk.loaded, disk.unloaded, run = tmp_path / "units", {}, {}, process.run
    disk.units.mkdir()

    def systemctl(argv, *arguments, **options):
        if "--all" not in argv:
            return run(argv, *arguments, **options)
        units = {name: shown for name, shown in disk.loaded.items() if any(fnmatch(name, each) for each in argv)}
        units |= {name: shown for name, shown in disk.unloaded.items() if name in argv}
        asked = next(each for each in argv if each.startswith("--property=")).partition("=")[2].split(",")
        blocks = (f"{shown}\n" * (shown.partition("=")[0] in asked) + f"Id={name}\n" for name, shown in units.items())
        return "\n".join(blocks).encode()

    monkeypatch.setattr(process, "run", systemctl)
    monkeypatch.setattr("cloudvip.core.automounts.FSTAB", str(disk.fstab))
    monkeypatch.setattr("cloudvip.core.automounts.AUTOFS_MAPS", f"{tmp_path}/auto.*")
    monkeypatch.setattr("cloudvip.core.automounts.UNIT_DIRECTORIES", [str(disk.units)])
    monkeypatch.setattr("cloudvip.core.disks.MOUNTS", str(disk.mounts))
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


def refused(disk):
    """Return the files and units that would mount the disk, according to a run's trial."""
    return trial.try_disks({"data": disk.options}, [{"unit": "web"}])["mounted_by"].get("data", [])


def hold(bench, disk, options="rw"):
    disk.mounts.write_text(f"/dev/null {disk.directory} xfs {options} 0 0\n")
    bench.mover.claim("main", 20)


@contextlib.contextmanager
def shell_in(directory, has_terminal):
    terminal = os.openpty()
    script = f"exec 3<{os.ttyname(terminal[1]) if has_terminal else os.devnull}; echo; read line"
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(["sh", "-c", script], cwd=directory, start_new_session=True, **pipes) as shell:
        shell.stdout.readline()
        yield shell
    for descriptor in terminal:
        os.close(descriptor)


@pytest.mark.parametrize(
    ("line", "fails"),
    [
        ("/dev/null /mnt ext4 defaults,nofail 0 0", True),
        ("\t/dev/zero\t{}/  xfs\r", True),
        ("/dev/null {} ext4 noauto,x-systemd.automount", True),
        ("/dev/null {} ext4 noauto,comment=systemd.automount", True),
        ("/dev/null {} ext4 noauto,x-systemd.wanted-by=multi-user.target", True),
        ("/dev/null {} ext4 noauto,x-systemd.required-by=web.service", True),
        ("/dev/null {} ext4 noauto,auto", True),
        ("/dev/null {0} ext4 noauto\n{0}/export /export none bind", True),
        ("/dev/null {0} ext4 noauto\ntmpfs {0}/cache tmpfs defaults", True),
        ("/dev/null {0} ext4 noauto\n{0}/swapfile none swap sw", True),
        ("/dev/null /mnt ext4 noauto\n/dev/zero /a xfs x-systemd.requires=mnt.mount", True),
        ("/dev/null /mnt ext4 noauto\n/dev/zero /a xfs x-systemd.requires-mounts-for=/mnt/b", True),
        ("/dev/null /mnt ext4 noauto\n/dev/zero /a xfs x-systemd.after=/mnt", False),
        ("/dev/null {0} ext4 noauto\n/dev/zero {0}/log xfs noauto", False),
        ("/dev/null {} ext4 rw,noauto 0 0", False),
        ("  #/dev/null {} ext4 defaults 0 0", False),
        ("/dev/zero {}2 ext4 defaults 0 0", False),
    ],
)
def test_a_shared_disk_that_fstab_mounts_at_boot_is_reported_as_a_failure_and_refused(bench, disk, line, fails):
    disk.fstab.write_text(line.format(disk.directory))

    assert (f"would be mounted by {disk.fstab}" in failures(bench)) is fails
    assert bool(refused(disk)) is fails


@pytest.mark.parametrize("is_in_fstab", [True, False])
@pytest.mark.parametrize(
    ("shown", "fails"),
    [
        ("RequiresMountsFor=/etc/db /mnt/my-data/17/main", True),
        ('WantsMountsFor="/mnt/my-data/a b"', True),
        *((rf'{key}=a.target "mnt-my\\x2ddata.mount"', True) for key in ("Requires", "Wants", "BindsTo", "Triggers")),
        (r"Requires=mnt-my\x2ddata.mount", True),
        (r"After=mnt-my\x2ddata.mount", False),
        ("RequiresMountsFor=/mnt /mnt/my-data2", False),
    ],
)
def test_a_systemd_service_that_would_mount_the_shared_disk_as_a_dependency_is_reported_and_refused(
    bench, disk, is_in_fstab, shown, fails
):
    disk.unloaded["web.service"] = shown
    # Without a definition of the mount, systemd has nothing to start.
    assert not failures(bench)

    if is_in_fstab:
        disk.fstab.write_text("/dev/null /mnt/my-data xfs noauto")
    else:
        (disk.units / r"mnt-my\x2ddata.mount").write_text("[Mount]\nWhat = /dev/null\nWhere=/mnt/my-data\n")

    assert ("would be mounted by web.service" in failures(bench)) is fails
    assert refused(disk) == ["web.service"] * fails


def test_a_service_that_requires_the_shared_disk_s_mount_is_refused_but_an_unused_mount_unit_is_not(disk):
    disk.fstab.write_text("/dev/null /mnt xfs noauto")
    (disk.units / "export.mount").touch()
    disk.loaded["export.mount"] = disk.unloaded["backup.service"] = "RequiresMountsFor=/mnt/a"
    assert refused(disk) == []

    (disk.units / "backup.service").touch()
    disk.loaded["nfs@1.service"] = "Requires=export.mount"

    assert refused(disk) == ["backup.service", "nfs@1.service"]


def test_an_enabled_mount_unit_for_the_shared_disk_is_reported_as_a_failure(bench, disk):
    (disk.units / "mnt.mount").write_text("[Mount]\nWhat = /dev/null\nWhere=/mnt\n")
    (disk.units / "local-fs.target.wants").mkdir()
    (disk.units / "local-fs.target.wants/mnt.mount").symlink_to("../mnt.mount")

    assert "local-fs.target.wants/mnt.mount" in failures(bench)


@pytest.mark.parametrize(("entry", "fails"), [("data -fstype=xfs :/dev/null", True), ("#cd :/dev/null", False)])
def test_an_autofs_map_that_lists_the_shared_disk_is_reported_as_a_failure(bench, disk, tmp_path, entry, fails):
    del disk
    (tmp_path / "auto.misc").write_text(f"home nas:/dev/null\n{entry}\n")

    assert ("auto.misc" in failures(bench)) is fails


def test_an_fstab_entry_is_found_through_symlinks_to_the_device_or_the_directory(bench, disk, tmp_path):
    (tmp_path / "device").symlink_to("/dev/null")
    (tmp_path / "link").symlink_to("srv")
    disk.configure(directory=f"{tmp_path}/link/")

    for line in (f"{tmp_path}/device /mnt xfs defaults", f"/dev/zero {disk.directory} xfs defaults"):
        disk.fstab.write_text(line)
        assert "would be mounted" in failures(bench)


def test_for_an_already_configured_shared_disk_only_a_new_service_that_would_mount_it_is_refused(
    disk, tmp_path, monkeypatch
):
    monkeypatch.setattr(trial, "_content", lambda _: {"ocf_services": {"main": [{"name": "data"}]}})
    monkeypatch.setattr(trial, "_DROP_IN", f"{tmp_path}/{{}}.conf")
    disk.fstab.write_text("/dev/null /mnt xfs noauto")
    disk.loaded["web.service"] = disk.loaded["backup@1.service"] = "Requires=mnt.mount"
    assert refused(disk) == ["web.service"]

    (tmp_path / "web.conf").touch()

    assert refused(disk) == []


def test_checking_a_standby_does_not_trigger_an_automount_of_the_shared_disk(bench, disk):
    disk.mounts.write_text(f"systemd-1 {disk.directory} autofs rw,direct 0 0\n")
    bench.amend(site={"tests": {"web": f"touch {disk.directory}/triggered"}})

    assert "on this standby" in failures(bench)
    assert not list(disk.directory.iterdir())


def test_a_writable_disk_passes_the_write_test_which_leaves_no_file(bench, disk):
    hold(bench, disk)

    assert (failures(bench), verdict(bench.mover).untested, list(disk.directory.iterdir())) == ("", [], [])


@pytest.mark.parametrize(
    ("call", "error", "options", "failure"),
    [
        ("stat", "EIO", "ro", "cannot read"),
        ("statvfs", "ESTALE", "", "Stale file handle"),
        ("fsync", "EIO", "", "Input/output error"),
        ("open", "ENOSPC", "", "No space left"),
        ("open", "EACCES", "", ""),
        ("open", "EROFS", "ro", ""),
        ("statvfs", "", "", "except for root"),
        ("statvfs", "", "ro", ""),
    ],
)
def test_an_io_error_on_the_shared_disk_is_reported_as_a_failure_whatever_the_mount_options(
    bench, disk, monkeypatch, call, error, options, failure
):
    fault = f"import errno, os\ndef fail(*_, **__): raise OSError(errno.{error}, os.strerror(errno.{error}))\n"
    # Without an error, only the blocks that ext4 reserves are free.
    only_reserved = "import os\ndef fail(_): return os.statvfs_result((9, 9, 9, 1, 0, 9, 9, 9, 0, 9))\n"
    fault = f"import tempfile\n{fault if error else only_reserved}os.{call} = fail\n"
    run = process.run

    def with_fault(argv, *arguments, **options):
        return run(
            [*argv[:2], fault + argv[2], *argv[3:]] if argv[0] == sys.executable else argv, *arguments, **options
        )

    monkeypatch.setattr(process, "run", with_fault)
    disk.configure(options=options)
    hold(bench, disk)

    assert failure in failures(bench) if failure else not failures(bench)


def test_a_hanging_shared_disk_is_reported_as_a_failure_and_services_that_use_it_are_not_tested(
    bench, disk, monkeypatch
):
    monkeypatch.setattr("cloudvip.report.doctor.disks._SECONDS", 0.2)
    bench.amend(site={"tests": {"web": f"touch {disk.directory}/hangs"}})
    hold(bench, disk)

    # An earlier probe that hangs in the kernel still has the lock.
    with open(bench.state.path("probe-data"), "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert f"cannot write to {disk.directory}: no answer" in failures(bench)

    assert not list(disk.directory.iterdir())


@pytest.mark.parametrize(
    ("device", "position", "fails"),
    [("/dev/vg/lost", 0, True), ("-L no-such-label", 0, True), ("/dev/vg/lost", 1, False), ("nas:/export", 0, False)],
)
def test_a_missing_block_device_is_a_failure_unless_a_service_that_starts_earlier_may_provide_it(
    bench, disk, device, position, fails
):
    disk.configure(position, device=device)

    assert ("lacks the device" in failures(bench)) is fails


@pytest.mark.parametrize(("wanted", "actual", "fails"), [("", "ro", True), ("ro", "ro", False), ("", "rw", False)])
def test_a_shared_disk_mounted_on_a_standby_or_unexpectedly_read_only_is_reported_as_a_failure(
    bench, disk, wanted, actual, fails
):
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
def test_a_service_s_missing_user_or_executable_fails_a_standby_unless_the_file_is_on_the_shared_disk(
    bench, web, disk, key, value, fails
):
    web[key] = value.replace("DISK", str(disk.directory))

    assert ("lacks" in failures(bench)) is fails


def test_a_service_whose_test_command_needs_the_unmounted_shared_disk_is_reported_as_untested(bench, disk):
    command = f"cat {disk.directory}/log"
    bench.amend(site={"tests": {"web": command}})

    assert verdict(bench.mover).exit_status == 0
    assert f"no result without {disk.directory}" in verdict(bench.mover).untested[-1].text
    tried = trial.try_tests({"web": {"command": command, "addresses": [], "disks": [disk.options]}})
    assert tried["tests"] == {"web": ""}


def test_a_move_runs_in_the_root_directory_so_that_it_keeps_no_disk_busy(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    assert background.run(lambda _: len(os.readlink("/proc/self/cwd")), 30, io.StringIO(), io.StringIO()) == len("/")


@pytest.mark.parametrize("has_terminal", [False, True])
def test_a_move_names_the_processes_that_use_a_disk_and_is_refused_if_one_has_a_terminal(bench, disk, has_terminal):
    with shell_in(disk.directory, has_terminal) as shell:
        assert not list(disk_warnings(bench.mover.config(), ["main"]))
        hold(bench, disk)

        (warning,) = disk_warnings(bench.mover.config(), ["main"], force=has_terminal)

        assert f"sh (PID {shell.pid})" in warning
        if has_terminal:
            with pytest.raises(MoveError, match=f"PID {shell.pid}"):
                list(disk_warnings(bench.mover.config(), ["main"]))
