# SPDX-License-Identifier: GPL-3.0-or-later
"""A suite passes only if every job has, resumes where it ended, and runs nothing beside a timed job."""

import re
import sys

import pytest

from tools.source_state import ROOT, digest, product
from tools.suite import __main__ as suite
from tools.suite import inputs, workers
from tools.suite.jobs import Job
from tools.suite.results import Tests as Counts


@pytest.fixture
def job(tmp_path):
    """Makes a job of a shell script, which runs in the temporary directory."""
    return lambda name, script, **how: Job(name, ("sh", "-c", f"cd {tmp_path} && {script}"), **how)


def run(jobs, directory):
    return suite.run(jobs, directory, root=directory / "checkout")


def write(file, text):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def outcomes(capsys):
    return dict(re.findall(r"^ +([a-z]+) +(passed|failed|not run|no tests) ", capsys.readouterr().out, re.MULTILINE))


def test_a_second_run_repeats_only_the_jobs_that_have_not_passed(job, tmp_path, capsys):
    jobs = [job("flawed", "test -e mended"), job("good", "echo ran >> good"), job("last", "true")]
    assert not run(jobs, tmp_path)
    assert outcomes(capsys) == {"flawed": "failed", "good": "passed", "last": "passed"}
    (tmp_path / "mended").touch()
    assert run(jobs, tmp_path)
    assert set(outcomes(capsys).values()) == {"passed"}
    assert (tmp_path / "good").read_text() == "ran\n"


def test_an_interrupted_run_keeps_its_results_and_lists_the_rest_as_not_run(job, tmp_path, capsys):
    jobs = [
        job("good", "true"),
        job("stopped", "kill $PPID; exec sleep 60", timed=True),
        job("late", "true", timed=True),
    ]
    assert not run(jobs, tmp_path)
    assert outcomes(capsys) == {"good": "passed", "stopped": "not run", "late": "not run"}
    assert run(jobs[:1], tmp_path)
    assert "1 of 1 jobs have passed already" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("edited", "repeated"),
    [
        ("roles/node/tasks/main.yml", "ab"), ("tests/conftest.py", "ab"), ("tests/test_a.py", "a"),
        ("tests/inner.py", "a"), ("docs/example.md", "b"), ("docs/other.md", ""), ("roles/node/README.md", ""),
        ("bench/budgets.py", ""),
    ],
)  # fmt: skip
def test_an_edit_repeats_only_the_jobs_that_depend_on_the_file(job, tmp_path, edited, repeated):
    root = tmp_path / "checkout"
    write(root / edited, "")
    write(root / "tests/test_a.py", "from tests import helper")
    write(root / "tests/helper.py", "from tests.inner import name")
    write(root / "tests/test_b.py", "PAGE = 'docs/example.md'")
    jobs = [job(n, f"printf {n} >> ran", inputs=inputs.of([root / f"tests/test_{n}.py"], root)) for n in "ab"]
    assert run(jobs, tmp_path)
    write(tmp_path / "ran", "")
    write(root / edited, "# mended")
    assert run(jobs, tmp_path)
    assert sorted((tmp_path / "ran").read_text()) == list(repeated)


@pytest.mark.parametrize("file", ["test_release.py", "test_life.py"])
def test_the_longest_lab_jobs_depend_on_no_page_and_no_unit_test(file):
    found = inputs.of([ROOT / "tests/lab" / file])

    assert [path for path in found if path.endswith(".md") or path.startswith("tests/unit/")] == []


def test_a_job_during_which_the_product_was_edited_has_to_run_again(job, tmp_path):
    jobs = [job("edits", "test ! -e once && touch once checkout/site.yml")]
    (tmp_path / "checkout").mkdir()
    assert not run(jobs, tmp_path)
    (tmp_path / "checkout/site.yml").unlink()
    assert not run(jobs, tmp_path)


def test_two_jobs_run_side_by_side_and_a_timed_one_after_them(job, tmp_path, monkeypatch):
    monkeypatch.setattr(workers, "JOB_SECONDS", 20)
    meet = "touch {0}; until [ -e {1} ]; do sleep 0.01; done; touch {0}.done"
    timed = job("timed", "test -e a.done -a -e b.done", timed=True)
    assert run([timed, job("a", meet.format("a", "b")), job("b", meet.format("b", "a"))], tmp_path)


def test_a_job_that_ran_no_test_is_not_shown_as_passed(tmp_path, capsys):
    assert run([Job("empty", ("pytest", str(tmp_path)))], tmp_path)
    assert outcomes(capsys) == {"empty": "no tests"}


def test_a_job_that_hangs_fails(job, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(workers, "JOB_SECONDS", 0.1)
    assert not run([job("hangs", "exec sleep 60")], tmp_path)
    assert outcomes(capsys) == {"hangs": "failed"}


def test_the_warnings_of_a_job_and_the_log_of_a_failure_are_shown(job, tmp_path, capsys):
    noisy = Job("noisy", (sys.executable, "-c", "import warnings; print('chatter'); warnings.warn('outdated')"))
    run([noisy, job("flawed", "echo the cause; false")], tmp_path)
    output = capsys.readouterr().out
    assert "outdated" in output
    assert "the cause" in output
    assert "chatter" not in output


def test_the_tests_of_a_job_are_counted(tmp_path):
    cases = ("", "", "<failure/>", "<error/>", "<skipped/>")
    report = tmp_path / "junit.xml"
    report.write_text(f"<testsuite>{''.join(f'<testcase>{case}</testcase>' for case in cases)}</testsuite>")
    assert Counts.read(report) == (2, 2, 1)


def test_the_state_of_the_source_follows_names_and_contents_but_not_caches(tmp_path):
    states = set()
    for name, content in (("a.py", "1"), ("a.py", "2"), ("b.py", "2"), ("__pycache__/a.pyc", ""), (".cache/log", "")):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(content)
        states.add(digest(root=tmp_path))
    assert len(states) == 3


@pytest.mark.parametrize("inventory", ["first", "tutorial"])
def test_an_inventory_that_one_job_writes_does_not_void_the_results_of_the_others(tmp_path, inventory):
    before = product(tmp_path)
    write(tmp_path / "inventory" / inventory / "hosts.yml", "cloudvip:")
    assert product(tmp_path) == before
