# SPDX-License-Identifier: GPL-3.0-or-later
"""An unexpected exception is reported with its type, message and location, and without secrets."""

import io
import json
import os
import re
import threading
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import trial
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.history import cluster_history
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import agent_proofs
from cloudvip import cli
from cloudvip.base import crash, process
from cloudvip.base.model import Outcome
from cloudvip.base.state import State
from cloudvip.cli import background, commands, handlers
from cloudvip.engines.external.elector import _ElectorPoller
from cloudvip.engines.services import ServiceRunner
from cloudvip.report.notify import Hook, Notifier

from tests.unit.agent.fakes import POD1, TRANSIT, FakeClock, FakeLog, until
from tests.unit.agent.fresh_process import PACKAGE

REPORT = re.compile(r"unexpected LookupError: a bug \(at \S+test_crash.py:\d+ in bug, from cloudvip/[\w/]+\.py:\d+ in")


def bug(*_, **__):
    raise LookupError("a bug")


@pytest.fixture(autouse=True)
def journal(monkeypatch, tmp_path):
    """Redirect syslog to a file, which child processes can also write to."""
    file, owner = tmp_path / "journal", os.getuid()
    file.touch()

    def write(_, text):
        # The health checks' child process has dropped root, and cannot enter the directory.
        if os.getuid() == owner:
            with file.open("a") as stream:
                print(text, file=stream)

    monkeypatch.setattr("syslog.syslog", write)
    monkeypatch.setattr(crash, "_logged", {})
    monkeypatch.setattr(crash, "_secrets", set())
    return file


def command_lines(parser, words=()):
    actions = vars(parser)["_actions"]
    below = next((action.choices for action in actions if isinstance(action.choices, dict)), {})
    for name, command in below.items():
        yield from command_lines(command, (*words, name))
    required = ["1" for action in actions if not action.option_strings and action.nargs is None]
    if not below:
        yield [*words, *required]
    if any("--json" in action.option_strings for action in actions):
        yield [*words, *required, "--json"]


def crashed(monkeypatch, arguments):
    for module in (commands, handlers):
        for name in [name for name in vars(module) if name.startswith("run_")]:
            monkeypatch.setattr(module, name, bug)
    monkeypatch.setattr("cloudvip.cli.check.load", bug)
    monkeypatch.setattr("os.geteuid", lambda: 0)
    output, errors = io.StringIO(), io.StringIO()
    status = cli.main(["cloudvip", *arguments], output, errors, object)
    return {"rc": status, "stdout": output.getvalue(), "stderr": errors.getvalue()}


@pytest.mark.parametrize("arguments", list(command_lines(commands.make_parser())), ids=" ".join)
def test_every_command_reports_an_exception_and_fails(monkeypatch, journal, arguments):
    answer = crashed(monkeypatch, arguments)

    assert (answer["rc"], answer["stdout"]) == (1, "")
    assert REPORT.search(answer["stderr"])
    assert REPORT.search(journal.read_text())


def test_the_controller_shows_the_agent_s_crash_report(monkeypatch):
    answer = crashed(monkeypatch, ["status", "--json"])
    task = SimpleNamespace(command=lambda _: answer, check_mode=False, wait=lambda awaited, *_: awaited(), node="n1")

    assert REPORT.search(ClusterStatuses.of({"n1": answer}).errors["n1"])
    assert REPORT.search(trial.failures(answer)[0]["text"])
    assert REPORT.search(cluster_history(["n1"], {"n1": {"cloudvip_cluster": "c", "asked": answer}}, "asked")[-1])
    with pytest.raises(RefusalError, match=REPORT):
        agent_proofs.run_doctor(task, cluster=True, timeout=0)
    with pytest.raises(RefusalError, match=REPORT):
        agent_proofs.verify_node(task, model={}, node="n1", fact={}, timeout=0)


def test_threads_and_child_processes_start_only_where_their_exceptions_are_reported():
    def having(pattern):
        files = PACKAGE.parent.rglob("*.py")
        return {file.name for file in files if re.search(pattern, file.read_text())}

    assert having(r"\b(Thread|Timer)\(") == {"crash.py"}
    # The caller of this one waits for each result, which raises the thread's exception.
    assert having(r"\bThreadPoolExecutor\(") == {"snapshot.py"}
    assert having(r"\bos\.fork\(") == {"background.py", "checks.py", "process.py"}


def test_a_crash_in_a_background_move_is_printed_by_the_command():
    errors = io.StringIO()

    assert background.run(bug, None, io.StringIO(), errors) == 1
    assert REPORT.search(errors.getvalue())


def test_a_crash_in_a_detached_process_is_logged_to_the_journal(journal):
    process.detach(bug)

    until(lambda: REPORT.search(journal.read_text()))


@pytest.mark.parametrize("place", ["assign", "_update"])
def test_a_crash_fails_the_claim_with_a_report_and_leaves_no_address(bench, monkeypatch, place):
    monkeypatch.setattr("cloudvip.clouds.oci.driver.OciDriver." + place, bug)
    bench.meet_a_better_peer()

    result = bench.mover.claim("main", 50)

    assert result.outcome is Outcome.FAILED
    assert REPORT.search(result.reason)
    assert not bench.has(POD1["address"])


@pytest.mark.parametrize(
    "place", [*(f"clouds.oci.driver.OciDriver.{name}" for name in ("locate", "find", "get")), "core.audit._decide"]
)
def test_an_exception_in_the_periodic_cloud_audit_causes_no_failover(bench, monkeypatch, journal, place):
    bench.mover.claim("main", 50)
    bench.lose(TRANSIT, POD1)
    monkeypatch.setattr("cloudvip." + place, bug)

    assert bench.audits(2) == [Outcome.SUCCESS] * 2

    assert bench.has(POD1["address"])
    assert len(REPORT.findall(journal.read_text())) == 1


@pytest.mark.parametrize("place", ["client.OciClient.find", "token.Federation.fetch", "examine.ocid"])
@pytest.mark.usefixtures("root")
def test_a_crash_in_doctor_becomes_a_failure_finding(node, monkeypatch, place):
    monkeypatch.setattr("cloudvip.clouds.oci." + place, bug)

    status, output, _ = node.run("doctor", "--json")

    assert status == 1
    assert any(REPORT.search(finding["text"]) for finding in json.loads(output) if finding["level"] == "failure")


def test_an_exception_while_asking_an_external_leader_election_counts_as_no_answer(monkeypatch, journal):
    monkeypatch.setattr("cloudvip.engines.external.elector.query_elector", bug)
    asker, answers = _ElectorPoller(), []

    until(lambda: answers.append(asker.poll(None)) or answers[-1])

    assert answers[-1].result == "silent"
    assert "unexpected LookupError: a bug" in journal.read_text()


def test_services_can_still_be_stopped_after_an_exception_in_the_thread_that_starts_them(bench, monkeypatch, journal):
    runner, stopped = ServiceRunner(bench.mover, "main"), threading.Event()
    monkeypatch.setattr(runner, "_services", lambda: ["web"])
    monkeypatch.setattr(runner, "converge", lambda wanted: bug() if wanted else stopped.set() or True)
    runner.want(True)
    until(lambda: "unexpected LookupError: a bug" in journal.read_text())

    runner.want(False)

    assert stopped.wait(10)


def test_a_crashing_hook_leaks_no_secret_and_does_not_block_other_hooks(tmp_path, journal):
    hooks = [Hook("url", f"https://{name}.example.com/services/xyzzy-1", ("moved",)) for name in "ab"]
    spool, log, sent = State(str(tmp_path / "spool")), FakeLog(), []
    spool.write("1", {"event": "moved", "id": "1"})

    def send(hook, _):
        sent.append(hook) if hook is hooks[1] else int("POST /services/xyzzy-1")

    Notifier(hooks, spool, FakeClock(), log, send, State(str(tmp_path / "results"))).run()

    assert sent == hooks[1:]
    assert "unexpected ValueError" in log.lines[0]
    assert "xyzzy" not in journal.read_text() + "".join(log.lines)


def test_no_part_of_a_real_token_or_key_is_shown(bench):
    credential = bench.mover.cloud(bench.mover.config()).session.credential()
    secrets = [*credential.token.split("."), *credential.key.splitlines()[1:-2]]

    for value in (credential, credential.key, credential.key_id, credential.key.encode()[100:], secrets[1]):
        text = crash.describe(KeyError(value))
        assert not [secret for secret in secrets if secret[:12] in text]


@pytest.mark.parametrize(
    "message",
    [
        "https://hooks.example.com/hunter2",
        "http://user:hunter2@proxy.example.com:3128",
        "{'authorization': 'Basic hunter2'}",
        '{"SecretAccessKey": "hunter2"}',
        "x-auth-token: hunter2",
        "password=hunter2",
        repr("registered'\\\"hunter2"),
    ],
)
def test_secrets_are_masked(message):
    crash.register_secrets("registered'\\\"hunter2")

    assert "hunter2" not in crash.describe(ValueError(message))


def test_resource_ids_are_not_masked_as_secrets():
    ids = f"{POD1['private_ip_id']}{'a1' * 30} eni-0123456789abcdef0 {'4C1F' * 8}/{'77A0' * 8}"

    assert ids in crash.describe(KeyError(ids))
