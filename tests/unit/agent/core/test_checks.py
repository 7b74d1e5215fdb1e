# SPDX-License-Identifier: GPL-3.0-or-later
"""Health checks on a node: when each type passes, and the reason that it gives when it fails."""

from __future__ import annotations

import os
import select
import shutil
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import Problems
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.checks import parse_checks
from cloudvip.base.config import ConfigError
from cloudvip.core.checks import Check, load, run_checks

from tests.unit.agent.health_checks import http, process, script, tcp, write

Answer = Callable[[socket.socket], None]


@pytest.fixture(autouse=True)
def patient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Lengthen the grace period, since a busy machine may report a timeout late. Tests of the grace override it."""
    monkeypatch.setattr("cloudvip.core.checks._GRACE", 5.0)


@pytest.fixture
def serve() -> Iterator[Callable[[Answer], int]]:
    """Listens on loopback and answers each connection; returns the port."""
    with socket.create_server(("127.0.0.1", 0)) as listener:

        def start(answer: Answer) -> int:
            def accept() -> None:
                while True:
                    try:
                        connection, _ = listener.accept()
                    except OSError:
                        return
                    with connection:
                        answer(connection)

            threading.Thread(target=accept, daemon=True).start()
            return int(listener.getsockname()[1])

        yield start
        listener.shutdown(socket.SHUT_RDWR)


@pytest.fixture
def deaf() -> Iterator[int]:
    """A port whose listen queue is full, so that connections to it hang."""
    with socket.create_server(("127.0.0.1", 0), backlog=0) as listener, socket.socket() as last:
        last.connect(listener.getsockname())
        yield listener.getsockname()[1]


@pytest.fixture
def closed() -> int:
    """A port on which nothing listens."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def run(directory: Path, *checks: dict[str, Any], seconds: float = 30.0) -> dict[str, str]:
    file = directory / "checks.json"
    write(file, *checks)
    return run_checks(load(str(file)), seconds)


def answering(answer: bytes, heard: list[bytes] | None = None) -> Answer:
    def talk(connection: socket.socket) -> None:
        request = connection.recv(4096)
        if heard is not None:
            heard.append(request)
        connection.sendall(answer)

    return talk


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"type": "icmp"}, "checks[0].type: 'icmp': expected one of: tcp, http, process, script"),
        ({"name": "a b"}, "checks[0].name: 'a b': expected letters"),
        ({"timeout": 0}, "checks[0].timeout: 0: expected a whole number from 1 to 3600"),
        ({"fall": True}, "checks[0].fall: True: expected a whole number from 1 to 255"),
        ({"port": 65536}, "checks[0].port: 65536: expected a whole number from 1 to 65535"),
        ({"host": ""}, "checks[0].host: '': expected a host name or an IP address"),
        ({"type": "http", "url": "https://x/"}, "checks[0].url: 'https://x/': expected a URL such as http://"),
        ({"type": "http", "url": "http://x:0/"}, "checks[0].url: 'http://x:0/': expected a URL"),
        ({"type": "http", "url": "http://x/ a"}, "checks[0].url: 'http://x/ a': expected a URL"),
        ({"type": "http", "url": "http://x/", "status": "200"}, "checks[0].status: '200': expected a whole number"),
        ({"type": "process"}, "checks[0].process: missing; expected the name of an executable"),
        ({"type": "script", "command": "true"}, "checks[0].command: 'true': expected an absolute path"),
        ({"type": "script", "command": "/bin/echo '"}, 'checks[0].command: "/bin/echo \'": expected an absolute path'),
    ],
)
def test_a_bad_health_check_is_named_with_its_file_key_and_value(
    tmp_path: Path, change: dict[str, Any], message: str
) -> None:
    file = tmp_path / "checks.json"
    write(file, {**tcp("web", 80), **change})

    with pytest.raises(ConfigError) as error:
        load(str(file))

    assert f"{file}.{message}" in str(error.value)


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"checks": {}}', '{"checks": [1]}'])
def test_a_health_checks_file_without_a_list_of_checks_is_refused(tmp_path: Path, text: str) -> None:
    file = tmp_path / "checks.json"
    file.write_text(text)

    with pytest.raises(ConfigError, match=r"checks\.json"):
        load(str(file))


def test_every_health_check_that_the_inventory_accepts_loads_on_the_node(tmp_path: Path) -> None:
    problems = Problems()
    checks = parse_checks(
        [
            {"name": "a", "type": "tcp", "port": 1},
            {"name": "b", "type": "tcp", "host": "::1", "port": 65535, "timeout": 3600, "interval": 3600},
            *(
                {"name": f"c{number}", "type": "http", "url": url}
                for number, url in enumerate(
                    ("http://127.0.0.1:8080/health?a=b#c", "http://[::1]", "HTTP://a-b.c_d:/", "http://a?b")
                )
            ),
            {"name": "d", "type": "process", "process": "haproxy", "fall": 255},
            {"name": "e", "type": "script", "command": "/bin/sh -c 'exit 0'"},
        ],
        None,
        problems,
    )
    file = tmp_path / "checks.json"
    write(file, *checks)

    assert problems.messages == []
    assert [check.name for check in load(str(file))] == ["a", "b", "c0", "c1", "c2", "c3", "d", "e"]


def test_a_tcp_check_passes_only_if_the_port_is_listening(
    tmp_path: Path, serve: Callable[[Answer], int], closed: int
) -> None:
    assert run(tmp_path, tcp("db", serve(lambda _: None))) == {}
    assert run(tmp_path, tcp("db", closed)) == {"db": f"port {closed} of 127.0.0.1: Connection refused"}


def test_a_tcp_check_times_out_on_a_stuck_listener(tmp_path: Path, deaf: int) -> None:
    assert run(tmp_path, tcp("db", deaf), seconds=0.1) == {"db": f"port {deaf} of 127.0.0.1: timed out"}


@pytest.mark.parametrize("host", ["a..b", "a" * 64])
def test_an_invalid_host_name_fails_the_health_check_with_a_reason(tmp_path: Path, host: str) -> None:
    assert "label" in run(tmp_path, tcp("db", 80, host=host))["db"]


def test_a_name_that_takes_too_long_to_resolve_fails_in_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    answered = threading.Event()
    monkeypatch.setattr("cloudvip.core.checks._GRACE", 0.0)
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: answered.wait(30) and [])

    reasons = run(tmp_path, tcp("db", 80, host="db.example"), seconds=0.1)
    answered.set()

    assert reasons == {"db": "no result within 0.1 s"}


def test_an_http_check_compares_the_status_code(tmp_path: Path, serve: Callable[[Answer], int]) -> None:
    port = serve(answering(b"HTTP/1.1 503 Service Unavailable\r\n\r\n"))
    url = f"http://127.0.0.1:{port}/health"

    assert run(tmp_path, http("web", url)) == {"web": f"{url}: status 503, expected 200"}
    assert run(tmp_path, http("web", url, status=503)) == {}
    assert run(tmp_path, http("web", f"{url}?key=secret")) == {"web": f"{url}: status 503, expected 200"}


def test_an_http_check_requests_the_url_directly_and_ignores_proxies(
    tmp_path: Path, serve: Callable[[Answer], int], closed: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{closed}")
    heard: list[bytes] = []
    port = serve(answering(b"HTTP/1.0 200 OK\r\n\r\n", heard))

    assert run(tmp_path, http("a", f"HTTP://127.0.0.1:{port}?q=1#top")) == {}
    assert run(tmp_path, http("b", f"http://localhost:{port}/health")) == {}

    assert heard[0].startswith(b"GET /?q=1 HTTP/1.1\r\nHost: 127.0.0.1:%d\r\n" % port)
    assert heard[1].startswith(b"GET /health HTTP/1.1\r\nHost: localhost:%d\r\n" % port)
    assert all(b"\r\nConnection: close\r\n" in request for request in heard)


@pytest.mark.parametrize("answer", [b"", b"SSH-2.0-OpenSSH_9.2\r\n", b"HTTP/1.1 2000\r\n", b"x" * 5000])
def test_an_http_check_fails_if_the_server_does_not_speak_http(
    tmp_path: Path, serve: Callable[[Answer], int], answer: bytes
) -> None:
    url = f"http://127.0.0.1:{serve(answering(answer))}/"

    assert run(tmp_path, http("web", url)) == {"web": f"{url}: no answer in HTTP"}


def test_an_http_check_fails_if_the_server_hangs_or_refuses_the_connection(
    tmp_path: Path, serve: Callable[[Answer], int], closed: int
) -> None:
    over = threading.Event()

    def say_nothing(connection: socket.socket) -> None:
        del connection
        over.wait(30)

    stuck, gone = f"http://127.0.0.1:{serve(say_nothing)}/", f"http://127.0.0.1:{closed}/"

    assert run(tmp_path, http("web", stuck), seconds=0.1) == {"web": f"{stuck}: timed out"}
    over.set()
    assert run(tmp_path, http("web", gone)) == {"web": f"{gone}: Connection refused"}


def test_an_http_check_times_out_if_the_response_trickles_in(
    tmp_path: Path, serve: Callable[[Answer], int], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cloudvip.core.checks._GRACE", 0.0)
    over = threading.Event()

    def trickle(connection: socket.socket) -> None:
        while not over.wait(0.02):
            connection.sendall(b"H")

    began = time.monotonic()
    reasons = run(tmp_path, http("web", f"http://127.0.0.1:{serve(trickle)}/"), seconds=0.2)
    took = time.monotonic() - began
    over.set()

    assert reasons == {"web": "no result within 0.2 s"}
    assert took < 5


@pytest.fixture
def proc(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[int, str, bytes], None]:
    """Replace /proc by a directory, and return a function that adds a process with its comm and command line."""
    directory = tmp_path / "proc"
    (directory / "sys").mkdir(parents=True)
    monkeypatch.setattr("cloudvip.core.checks._PROC", str(directory))

    def add(pid: int, comm: str, cmdline: bytes) -> None:
        (directory / str(pid)).mkdir()
        (directory / str(pid) / "comm").write_text(comm + "\n")
        (directory / str(pid) / "cmdline").write_bytes(cmdline)

    return add


@pytest.mark.parametrize(
    ("name", "comm", "cmdline"),
    [
        ("haproxy", "haproxy", b"/usr/sbin/haproxy\0-Ws\0"),
        ("haproxy", "worker", b"/usr/sbin/haproxy\0-Ws\0"),
        ("check.py", "check.py", b"/usr/bin/python3\0/opt/check.py\0"),
        ("a-name-of-twenty-four-xx", "a-name-of-twent", b"/opt/other\0"),
    ],
)
def test_a_process_is_found_by_its_name_or_its_program(
    tmp_path: Path, proc: Callable[[int, str, bytes], None], name: str, comm: str, cmdline: bytes
) -> None:
    proc(1, "systemd", b"/sbin/init\0")
    assert run(tmp_path, process("lb", name)) == {"lb": f"no process is called {name}"}

    proc(77, comm, cmdline)
    assert run(tmp_path, process("lb", name)) == {}


@pytest.mark.parametrize(
    ("comm", "cmdline"),
    [
        ("haproxy-exporte", b"/usr/bin/haproxy-exporter\0"),
        ("tail", b"tail\0/var/log/haproxy\0"),
        # A zombie has an empty command line.
        ("haproxy", b""),
    ],
)
def test_a_process_check_ignores_similar_names_and_zombies(
    tmp_path: Path, proc: Callable[[int, str, bytes], None], comm: str, cmdline: bytes
) -> None:
    proc(77, comm, cmdline)

    assert "lb" in run(tmp_path, process("lb", "haproxy"))


def test_a_process_check_passes_until_the_real_process_exits(tmp_path: Path) -> None:
    program = tmp_path / "a-program-with-a-long-name"
    shutil.copy("/bin/sleep", program)
    with subprocess.Popen([program, "60"]) as child:
        assert run(tmp_path, process("lb", program.name)) == {}
        child.kill()
        os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
        assert "lb" in run(tmp_path, process("lb", program.name))


def test_a_script_passes_with_status_0_and_says_why_otherwise(tmp_path: Path) -> None:
    assert run(tmp_path, script("own", "/bin/true")) == {}
    for command, reason in (
        ("/bin/false", "/bin/false failed with status 1"),
        ("/bin/sh -c 'echo disk full; exit 3'", "/bin/sh failed with status 3: disk full"),
        ("/bin/sh -c 'echo no; printf \"gr\\303\\266\\n\\nx\" >&2; exit 3'", r"status 3: gr\xc3\xb6 x"),
        ("/bin/sh -c 'yes | head -n 9999; exit 3'", "/bin/sh failed with status 3: y y y"),
        ("/nonexistent", "/nonexistent cannot be run: No such file or directory"),
    ):
        found = run(tmp_path, script("own", command))["own"]
        assert found.endswith(reason) or (found.startswith(reason) and len(found) == 300)


def test_a_script_check_runs_without_a_shell_and_with_a_clean_environment(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SECRET", "x")
    said = tmp_path / "said"
    program = tmp_path / "program"
    program.write_text(f'#!/bin/sh\nprintf "%s|" "$@" "$SECRET" "$PATH" > {said}\n')
    program.chmod(0o755)

    assert run(tmp_path, script("own", f"{program} 'a b' $HOME;c")) == {}

    assert said.read_text() == "a b|$HOME;c||/usr/sbin:/usr/bin:/sbin:/bin|"


def test_a_script_that_times_out_is_killed_with_its_children(tmp_path: Path) -> None:
    fifo = tmp_path / "fifo"
    os.mkfifo(fifo)
    reader = os.open(fifo, os.O_RDONLY | os.O_NONBLOCK)

    reasons = run(tmp_path, script("own", f"/bin/sh -c 'sleep 60 > {fifo} & wait'"), seconds=0.5)

    assert reasons == {"own": "/bin/sh did not finish within 0.5 s"}
    # The FIFO reaches end of file only when its last writer has exited.
    assert select.select([reader], [], [], 20)[0]
    os.close(reader)


def test_all_health_checks_run_at_the_same_time() -> None:
    together = threading.Barrier(3)

    def wait(seconds: float) -> str:
        together.wait(seconds)
        return "seen"

    assert run_checks([Check(name, 20, 2, wait) for name in "abc"]) == dict.fromkeys("abc", "seen")


def test_a_health_check_gets_the_smaller_of_its_own_timeout_and_the_caller_s() -> None:
    given: list[float] = []

    def note(seconds: float) -> str:
        given.append(seconds)
        return ""

    run_checks([Check("a", 5, 2, note)])
    run_checks([Check("a", 5, 2, note)], 3.0)
    run_checks([Check("a", 5, 2, note)], 16.0)

    assert given == [5, 3.0, 5]
