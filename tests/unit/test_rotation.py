# SPDX-License-Identifier: GPL-3.0-or-later
"""Rotation drops variants, never a whole test by accident, and consecutive seeds run every case."""

import pytest

from tests.rotation import choose, choose_every

pytest_plugins = ["pytester"]

HEAD = """
import pytest
from pytest import mark
pytestmark = [mark.thorough]
engines = mark.parametrize("engine", ["pacemaker", "keepalived"])
faults = mark.parametrize("fault", ["kill", "freeze", "hang", "link"])
"""
OPTIONS = ("--disable-plugin-autoload", "-p", "tests.rotation")


@pytest.fixture(autouse=True)
def _markers(pytester):
    pytester.makeini("[pytest]\nmarkers =\n thorough\n rotate\n release")


def by_seed(pytester, text, seeds):
    """For each seed, the names of the cases that run of a file with this text."""
    items, _ = pytester.inline_genitems(pytester.makepyfile(HEAD + text), *OPTIONS)
    return [{item.name for item in choose(items, seed)} for seed in seeds]


def test_each_fault_runs_once_and_the_engines_take_turns(pytester):
    text = "@mark.rotate('engine')\n@engines\n@faults\ndef test_a(engine, fault): pass"
    first, second = by_seed(pytester, text, (7, 8))
    assert len(first) == len({name.partition("-")[0] for name in first}) == 4
    assert sum("pacemaker" in name for name in first) == 2
    assert len(first | second) == 8


def test_a_mark_on_a_module_gives_all_its_tests_one_engine(pytester):
    text = "pytestmark += [mark.rotate('engine')]\n@engines\n@faults\ndef test_a(engine, fault): pass\n"
    runs = by_seed(pytester, text + "@engines\ndef test_b(engine): pass\ndef test_c(): pass", (1, 2))
    assert list(map(len, runs)) == [6, 6]
    assert {sum("pacemaker" in name for name in names) for names in runs} == {0, 5}


def test_consecutive_seeds_cover_all_cases_of_combined_marks(pytester):
    marks = "@mark.rotate(pool='p')\n@mark.rotate('engine')\n@mark.rotate('fault')\n@engines\n@faults\n"
    text = f"{marks}def test_a(engine, fault): pass\n{marks}def test_b(engine, fault): pass"
    runs = by_seed(pytester, text, range(16))
    assert {len(names) for names in runs} <= {1, 2}
    assert len(set().union(*runs)) == 16


def test_a_pool_on_a_module_chooses_among_its_tests(pytester):
    text = "pytestmark += [mark.rotate(pool='p')]\ndef test_a(): pass\ndef test_b(): pass"

    assert sorted(map(sorted, by_seed(pytester, text, (1, 2)))) == [["test_a"], ["test_b"]]


def test_a_test_with_a_turn_runs_only_then_and_with_each_engine_in_time(pytester):
    text = "@mark.rotate(turn=1, of=2)\n@mark.rotate('engine')\n@engines\ndef test_a(engine): pass"
    runs = by_seed(pytester, text, range(4))
    assert list(map(len, runs)) == [0, 1, 0, 1]
    assert runs[1] != runs[3]


def test_every_has_a_case_of_each_function_and_the_cases_that_are_marked_for_a_release(pytester):
    text = """
pytestmark += [mark.rotate("engine"), mark.rotate(pool="p"), mark.rotate(turn=1, of=8)]
@engines
def test_a(engine): pass
@mark.parametrize("engine", ["pacemaker"])
def test_b(engine): pass
@mark.parametrize("engine", ["keepalived"])
def test_c(engine): pass
@mark.release(engine="keepalived", fault="kill")
@mark.release(engine="pacemaker", fault="hang")
@engines
@faults
def test_d(engine, fault): pass
"""
    items, _ = pytester.inline_genitems(pytester.makepyfile(HEAD + text), *OPTIONS)
    names = sorted(item.name for item in choose_every(items))
    assert [name[:6] for name in names[:3]] == ["test_a", "test_b", "test_c"]
    assert names[3:] == ["test_d[hang-pacemaker]", "test_d[kill-keepalived]"]


def test_the_option_drops_thorough_cases_but_none_of_ci(pytester):
    test = "@mark.rotate('engine')\n@engines\ndef test_a(engine): pass"
    pytester.makepyfile(test_thorough=HEAD + test, test_ci=HEAD.replace("mark.thorough", "") + test)
    pytester.runpytest(*OPTIONS, "--rotation=1").assert_outcomes(passed=3, deselected=1)


def test_a_misspelled_parameter_is_refused(pytester):
    pytester.makepyfile(HEAD + "@mark.rotate('engines')\n@engines\ndef test_a(engine): pass")
    result = pytester.runpytest(*OPTIONS)
    assert result.ret == pytest.ExitCode.USAGE_ERROR
    assert "['engine']" in result.stderr.str()
