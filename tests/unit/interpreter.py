# SPDX-License-Identifier: GPL-3.0-or-later
"""A Python interpreter for ansible-playbook and its modules that has imported already what they import.

Starting Python and importing takes a module many times as long as its work, and a play has dozens of modules. Here one
process has imported everything and forks for each: the program that is run in place of Python only asks it to. What
is forked has the program's files, directory, environment and umask, and sees its network and its mounts.
"""

from __future__ import annotations

import ast
import atexit
import ctypes
import gc
import importlib
import os
import select
import signal
import socket
import subprocess
import sys
import traceback
import warnings
from contextlib import ExitStack
from functools import cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NoReturn

from cryptography.hazmat.primitives import serialization

ROOT = Path(__file__).parents[2]
# The settings are the repository's, whatever the machine's are; but ansible-core before 2.19 folds the lines of YAML.
# With pipelining, modules come on the standard input.
ENVIRONMENT = {
    **{name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "OCI_", "PIP_", "SSH_"))},
    "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
    "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
    "ANSIBLE_NOCOLOR": "1",
    "ANSIBLE_PIPELINING": "1",
}
# The interpreter imports an SDK only on request, because every fork takes longer with it.
OCI_SDK = (
    "oci.core.compute_client",
    "oci.core.virtual_network_client",
    "oci.identity.identity_client",
    "ansible_collections.cloudvip.ha.plugins.module_utils._oci.session",
)
OPENSTACK_SDK = ("openstack.connection",)
# Not those for variables: Ansible makes them ready only if nobody has looked for them yet.
PLUGINS = (
    "action", "become", "cache", "callback", "connection", "filter", "inventory", "lookup", "shell", "strategy", "test",
)  # fmt: skip
# The SDK has each key that it reads proved, which takes longer than most of what is done with it.
UNPROVED = partial(serialization.load_pem_private_key, unsafe_skip_rsa_key_validation=True)
LIBC = ctypes.CDLL(None, use_errno=True)
# Of Python itself it has only what costs nothing to import.
PROGRAM = """#!{python} -IS
import _socket, os, sys

if len(sys.argv) > 1:
    os.execv({python!r}, [{python!r}, *sys.argv[1:]])
umask = os.umask(0)
server = _socket.socket(_socket.AF_UNIX, _socket.SOCK_SEQPACKET)
server.connect({address!r})
request = repr((os.getcwd(), dict(os.environ), umask))
namespaces = [os.open("/proc/self/ns/" + kind, os.O_RDONLY) for kind in ("net", "mnt")]
files = b"".join(number.to_bytes(4, sys.byteorder) for number in (0, 1, 2, *namespaces))
server.sendmsg([request.encode()], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, files)])
sys.exit(server.recv(1)[0])
"""


@cache
def interpreter(*sdk: str) -> Path:
    """The program, for as long as this process is there. It runs what comes on its standard input."""
    lasting = ExitStack()
    atexit.register(lasting.close)
    # Not the directory of a test: the path of a socket must be short.
    directory = Path(lasting.enter_context(TemporaryDirectory()))
    program, address = directory / "python", str(directory / "socket")
    program.write_text(PROGRAM.format(python=sys.executable, address=address))
    program.chmod(0o755)
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
        listener.bind(address)
        listener.listen()
        number = listener.fileno()
        server = subprocess.Popen(
            [sys.executable, __file__, str(number), str(program), *sdk],
            env={**ENVIRONMENT, "ANSIBLE_HOME": str(directory)},
            stdin=subprocess.PIPE,
            pass_fds=[number],
        )
    lasting.enter_context(server)
    return program


def serve(listener: socket.socket) -> None:
    """Fork for each who asks, until the standard input ends."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    gc.disable()
    while sys.stdin not in select.select([listener, sys.stdin], [], [])[0]:
        client, _ = listener.accept()
        if os.fork() == 0:
            listener.close()
            signal.signal(signal.SIGCHLD, signal.SIG_DFL)
            request, descriptors, _, _ = socket.recv_fds(client, 2**20, 5)
            adopt(request, descriptors)
            run(client)
        client.close()


def adopt(request: bytes, descriptors: list[int]) -> None:
    """Become what the program would be."""
    *files, network, mounts = descriptors
    for kind, namespace in (("net", network), ("mnt", mounts)):
        # Only root may call setns, even for the namespace that it is in.
        is_other = not os.path.samestat(os.fstat(namespace), os.stat(f"/proc/self/ns/{kind}"))
        if is_other and LIBC.setns(namespace, 0) != 0:
            raise OSError(ctypes.get_errno(), "setns")
    for number, file in enumerate(files):
        os.dup2(file, number)
    for descriptor in descriptors:
        os.close(descriptor)
    directory, environment, umask = ast.literal_eval(request.decode())
    os.chdir(directory)
    os.environ.clear()
    os.environ.update(environment)
    os.umask(umask)


def run(client: socket.socket) -> NoReturn:
    """Run what stands on the standard input, and tell the program its exit status."""
    code = 1

    def end() -> None:
        sys.stdout.flush()
        client.send(bytes([code]))
        # The interpreter's own end would visit every object, and so copy the memory of the server.
        os._exit(0)

    # Comes after whatever is registered from here on.
    atexit.register(end)
    try:
        exec(compile(sys.stdin.read(), "<stdin>", "exec"), {"__name__": "__main__"})
        code = 0
    except SystemExit as exit_:
        code = int(exit_.code or 0)
    except Exception:
        traceback.print_exc()
    sys.exit()


def prepare(program: str, *sdk: str) -> None:
    """Import the modules that every play needs, and those of an SDK."""
    importlib.import_module("ansible.cli.playbook")
    serialization.load_pem_private_key = UNPROVED
    # A play reads the options of all plugins, and once more what Ansible calls otherwise by now.
    loader = importlib.import_module("ansible.plugins.loader")
    loader.init_plugin_loader()
    warnings.filterwarnings("ignore", "AnsibleCollectionFinder has already been configured")
    for kind in PLUGINS:
        list(getattr(loader, f"{kind}_loader").all(class_only=True))
    # One brings the others of the collection with it.
    loader.filter_loader.get("cloudvip.ha.cluster_of")
    for action in (ROOT / "plugins/action").glob("*.py"):
        importlib.import_module(f"ansible_collections.cloudvip.ha.plugins.action.{action.stem}")
    for module in sdk:
        importlib.import_module(module)
    if sdk:
        # The modules of a cloud run with Ansible's own Python, whatever the inventory says.
        sys.executable = program


if __name__ == "__main__":
    prepare(*sys.argv[2:])
    del sys.argv[2:]
    serve(socket.socket(fileno=int(sys.argv.pop())))
