# SPDX-License-Identifier: GPL-3.0-or-later
"""A fork server that replaces the Python interpreter of ansible-playbook and its modules.

Starting Python and importing take a module much longer than its work, and a play has dozens of modules. The server
imports everything once. A small client program runs in place of Python and asks the server to fork. The child takes
over the client's standard streams, working directory, environment, umask, and network and mount namespaces.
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
# Use the repository's Ansible settings instead of the machine's. Results are printed as JSON, because ansible-core
# before 2.19 folds long lines of YAML. With pipelining, modules arrive on the standard input.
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
# Vars plugins are omitted: Ansible initializes them only if they have not been looked up before.
PLUGINS = (
    "action", "become", "cache", "callback", "connection", "filter", "inventory", "lookup", "shell", "strategy", "test",
)  # fmt: skip
# The OCI SDK validates each RSA key that it loads, which takes longer than most calls. Skip that validation.
UNPROVED = partial(serialization.load_pem_private_key, unsafe_skip_rsa_key_validation=True)
LIBC = ctypes.CDLL(None, use_errno=True)
# The client program. It imports only built-in modules, so that it starts quickly.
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
    """Start the fork server, and return the path of the client program, which runs the code on its standard input."""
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
    """Fork a child for each client that connects, until the standard input is closed."""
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
    """Take over the client's namespaces, standard streams, working directory, environment and umask."""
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
    """Run the code on the standard input, and send its exit status to the client."""
    code = 1

    def end() -> None:
        sys.stdout.flush()
        client.send(bytes([code]))
        # A normal shutdown of Python would touch every object, and so copy the server's memory pages.
        os._exit(0)

    # Handlers run in reverse order, so this one runs after those that the code registers.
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
    # Preload all plugins, because every play reads their options and resolves their redirected names.
    loader = importlib.import_module("ansible.plugins.loader")
    loader.init_plugin_loader()
    warnings.filterwarnings("ignore", "AnsibleCollectionFinder has already been configured")
    for kind in PLUGINS:
        list(getattr(loader, f"{kind}_loader").all(class_only=True))
    # Loading one filter also loads the collection's other filters.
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
