# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdicts of `make sanity`, and its exemptions."""

import configparser

import pytest

from tools import sanity


def test_the_ansible_sanity_ignore_file_is_short_and_each_entry_has_a_reason():
    lines = (sanity.SETTINGS / "ignore.txt").read_text().splitlines()

    assert len(lines) <= 30
    assert [line for line in lines if not line.partition(" # ")[2]] == []


@pytest.mark.parametrize(
    ("name", "content", "result"),
    [
        ("pylint", "", "passed"),
        ("pylint", "<failure>a finding</failure>", "FAILED"),
        ("pylint", "<skipped>No tests applicable.</skipped>", "SKIPPED: No tests applicable."),
        ("yamllint", "<skipped>no libyaml</skipped>", "SKIPPED: no libyaml"),
        ("changelog", "<skipped>No tests applicable.</skipped>", "not applicable"),
        ("pslint-python-3.11", "<skipped>No tests applicable.</skipped>", "not applicable"),
        ("pslint-python-3.11", "<skipped>no pwsh</skipped>", "SKIPPED: no pwsh"),
    ],
)
def test_a_skipped_sanity_test_is_not_reported_as_passed(tmp_path, name, content, result):
    (tmp_path / "report.xml").write_text(f'<testsuite><testcase name="{name}">{content}</testcase></testsuite>')

    assert sanity.read_reports(tmp_path) == {name: result}


@pytest.mark.parametrize(
    ("succeeded", "log", "result"),
    [
        (True, "Loading content\n", "passed"),
        (False, "Loading content\n", "FAILED"),
        (True, "Loading content\nWARNING: No changelog found.\n", "FAILED"),
        (True, "Loading content\nERROR: Error running ansible-doc\n", "FAILED"),
    ],
)
def test_a_warning_or_error_of_the_galaxy_importer_fails_even_if_it_accepts_the_package(
    monkeypatch, tmp_path, succeeded, log, result
):
    monkeypatch.setattr(sanity, "run", lambda *_: (succeeded, log))

    assert sanity.galaxy_importer(tmp_path / "package.tar.gz") == result


def test_a_pip_index_url_set_in_the_environment_is_written_to_the_pip_conf_for_ansible_test(tmp_path):
    listing = ":env:.index-url='https://example.org/a%20b'\nglobal.index-url='https://example.com'\ninstall.pre='1'\n"
    sanity.write_pip_settings(listing, tmp_path / "pip.conf")

    settings = configparser.RawConfigParser()
    settings.read(tmp_path / "pip.conf")
    assert settings.items("global") == [("index-url", "https://example.org/a%20b")]
    assert settings.items("install") == [("pre", "1")]
