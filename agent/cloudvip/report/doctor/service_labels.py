# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files that SELinux would deny to a service because of a wrong label, as after `mv` from a home directory.

The service's `test` passes all the same, because it does not run in the service's domain.
"""

import itertools
import os
from typing import Iterable, Iterator, List, NamedTuple, Optional

from cloudvip.base import selinux
from cloudvip.report.doctor.service_files import MAX_FILES
from cloudvip.report.doctor.unit_file import UnitFile

_ETC = "/etc"


class LabelProblem(NamedTuple):
    """is_certain: the unit or the inventory names the file. Any other file may be a copy that nothing reads."""

    text: str
    remedy: str
    is_certain: bool


def label_problem(name: str, unit: UnitFile, files: Iterable[str]) -> Optional[LabelProblem]:
    """Check the unit's program, its `files`, and its namesakes in /etc. Raises OSError and ProcessError."""
    program = unit.program if selinux.is_enforcing() else ""
    if not program:
        return None
    systemd = selinux.process_context("1")
    wrong = selinux.wrong_labels(systemd, [program], "execute")
    if wrong:
        return _problem(systemd, wrong, is_certain=True)
    domain = unit.selinux_context or selinux.context_after_exec(systemd, program)
    named = set(map(os.path.realpath, files)).difference(map(os.path.realpath, unit.paths))
    wrong = selinux.wrong_labels(domain, named)
    if wrong:
        return _problem(domain, wrong, is_certain=True)
    namesakes = _namesakes(name.partition("@")[0], os.path.basename(program))
    wrong = selinux.wrong_labels(domain, itertools.islice(namesakes, MAX_FILES))
    return _problem(domain, wrong, is_certain=False) if wrong else None


def _namesakes(*names: str) -> Iterator[str]:
    """Yield the files in /etc/NAME, and /etc/NAME.conf. `nginx -t`, for one, reads them without naming them."""
    for name in sorted(set(names)):
        yield f"{_ETC}/{name}.conf"
        for directory, _directories, files in os.walk(f"{_ETC}/{name}"):
            yield from (os.path.join(directory, file) for file in files)


def _problem(subject: str, wrong: List[selinux.WrongLabel], is_certain: bool) -> LabelProblem:
    more = f", and {len(wrong) - 1} more" if len(wrong) > 1 else ""
    text = f"has a file that SELinux denies to {selinux.type_of(subject)}: {wrong[0]}{more}"
    return LabelProblem(text, selinux.relabel_command(wrong), is_certain)
