# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Pack a Python program into one archive, and find out what an archive contains.

This runs on the nodes: Python 3.6 and the standard library only.
"""

import errno
import hashlib
import io
import json
import os
import subprocess
import sys
import tempfile
import zipfile
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Dict, Iterable, Mapping, NamedTuple, Optional, Sequence

_SOURCE = "src/"
# The highest compression level, which Python 3.6 cannot set.
_SMALLEST = (9,) if sys.version_info >= (3, 7) else ()
_TIMEOUT = 60.0


class Program(NamedTuple):
    """A Python program: its sources by path, the interpreter that runs it, and the sources that are not compiled."""

    sources: Dict[str, str]
    python: str
    uncompiled: Sequence[str] = ()

    def parts(self) -> Dict[str, str]:
        """Return what `packed` would read from an up-to-date archive of this program. Raises OSError."""
        tag = _cache_tag(self.python)
        compiled = (f"{name}c" for name in self.sources if self.is_compiled(name))
        return {**{_SOURCE + name: text for name, text in self.sources.items()}, f"{tag}/": _bytecode(tag, compiled)}

    def is_compiled(self, source: str) -> bool:
        """Return whether the archive includes the bytecode of this source file."""
        return not any(fnmatchcase(source, pattern) for pattern in self.uncompiled)


def _cache_tag(python: str) -> str:
    return _run(python, "-ISc", "import sys; print(sys.implementation.cache_tag)").strip()


def _bytecode(tag: str, names: Iterable[str]) -> str:
    return "".join(f"{line}\n" for line in (f"bytecode for {tag}:", *sorted(names)))


def _run(*argv: str) -> str:
    try:
        done = subprocess.run(
            argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
            env={**os.environ, "LC_ALL": "C"}, timeout=_TIMEOUT,
        )  # fmt: skip
    except subprocess.TimeoutExpired:
        raise OSError(errno.ETIMEDOUT, f"did not finish within {_TIMEOUT:g} s", argv[0]) from None
    output = done.stdout.decode("utf-8", "replace")
    if done.returncode:
        raise OSError(done.returncode, output.strip() or f"status {done.returncode}", argv[0])
    return output


def packed(path: Path) -> Dict[str, str]:
    """Read a program's zip archive: the text of each source, and a listing of the bytecode for each Python version.

    The result is empty if the archive is missing or unreadable.
    """
    try:
        with zipfile.ZipFile(path) as archive:
            names = archive.namelist()
            parts = {n: archive.read(n).decode("utf-8") for n in names if n.startswith(_SOURCE)}
    except (OSError, ValueError, zipfile.BadZipFile):
        return {}
    compiled = [n.partition("/") for n in names if not n.startswith(_SOURCE)]
    tags = {tag for tag, _slash, _name in compiled}
    return {**parts, **{f"{t}/": _bytecode(t, (name for tag, _slash, name in compiled if tag == t)) for t in tags}}


def pack(path: Path, program: Program) -> bytes:
    """Compile a program, and return the zip archive to install at `path`. Raises OSError, also for a syntax error."""
    tag = next(part for part in program.parts() if not part.startswith(_SOURCE))
    content = io.BytesIO()
    with tempfile.TemporaryDirectory() as directory, zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in program.sources.items():
            file = Path(directory, name)
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text, encoding="utf-8")
        # -d makes tracebacks show paths inside the archive. Docstrings and column numbers are stripped to save space.
        options = ("-ISOO", "-X", "no_debug_ranges", "-m", "compileall", "-q", "-b", "-d", f"{path}/{_SOURCE}")
        _run(program.python, *options, directory)
        for file in sorted(f for f in Path(directory).rglob("*") if f.is_file()):
            name = file.relative_to(directory).as_posix()
            # compileall has checked the syntax of all sources, but the archive omits the bytecode of `uncompiled` ones.
            if file.suffix == ".pyc" and not program.is_compiled(name[:-1]):
                continue
            entry = zipfile.ZipInfo((tag if file.suffix == ".pyc" else _SOURCE) + name)
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, file.read_bytes(), zipfile.ZIP_DEFLATED, *_SMALLEST)
    return content.getvalue()


def fingerprint(sources: Mapping[str, str]) -> str:
    """Return a SHA-256 checksum of a program's sources."""
    return hashlib.sha256(json.dumps(sources, sort_keys=True).encode()).hexdigest()


def installed(path: Path, python: str) -> Optional[str]:
    """Return the fingerprint of the sources in an archive. None unless all of them are compiled for that Python."""
    parts = packed(path)
    sources = {name[len(_SOURCE) :]: text for name, text in parts.items() if name.startswith(_SOURCE)}
    try:
        return fingerprint(sources) if parts == Program(sources, python).parts() else None
    except OSError:
        return None
