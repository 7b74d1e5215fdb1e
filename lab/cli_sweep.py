# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `lab sweep`: break a cluster's configuration piece by piece, and check that its status stays truthful."""

from __future__ import annotations

import random
import re
import shlex
from collections import Counter
from typing import Annotated

import typer

from lab.control import Control, LabError
from lab.sweep.items import of_cib, of_node
from lab.sweep.trial import FAILED, Sweep


def register(app: typer.Typer) -> None:
    app.command()(sweep)


def sweep(
    play: Annotated[str, typer.Option(help="The arguments of ansible-playbook that built the cluster.")],
    only: Annotated[str, typer.Option(help="Sweep only the items that match this regular expression.")] = "",
    count: Annotated[int, typer.Option(min=0, help="Sweep this many items, picked at random (default: all).")] = 0,
    seed: Annotated[int, typer.Option(help="The seed for the random choice of --count.")] = 0,
) -> None:
    """Remove each file, unit or other piece of the cluster's configuration in turn, on the active node and a standby.

    The cluster has to restore the piece by itself, report it with a suggested fix that works, or fail over after a
    power cut without it.
    """
    # Imported late: the OCI SDK loads slowly, and no other command needs it.
    from lab.sweep.cloud import Tenancy

    with Control() as control:
        cluster = Sweep(control, shlex.split(play))
        status = control.status()
        cluster.gather()
        standby = next(node for node in cluster.nodes if node != cluster.holder)
        places = {cluster.holder: "holder", standby: "standby", "": "cluster"}
        found = [*of_node(standby), *of_node(cluster.holder), *of_cib(standby)]
        found += Tenancy(status).items() if status.cloud == "oci" else ()
        items = {f"{places[item.node]}: {item.kind} {item.name}": item for item in found}
        lines = [line for line in items if re.search(only, line)]
        if count:
            lines = random.Random(seed).sample(lines, min(count, len(lines)))
        ends: Counter[str] = Counter()
        for number, line in enumerate(lines, 1):
            try:
                end, detail = cluster.attempt(items[line])
                cluster.gather()
            except LabError as error:
                end = FAILED
                detail = str(error)
            ends[end] += 1
            typer.echo(f"{number}/{len(lines)} {line}: {end}" + (f" ({detail})" if detail else ""))
            if end == FAILED:
                cluster.restore(items[line])
                cluster.gather()
        if cluster.postponed:
            cluster.prove_postponed()
    typer.echo(", ".join([f"{len(lines)} things", *(f"{number} {end}" for end, number in sorted(ends.items()))]))
    if ends[FAILED]:
        raise typer.Exit(1)
