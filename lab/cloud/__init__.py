# SPDX-License-Identifier: GPL-3.0-or-later
"""The emulated cloud: a small OCI that the unmodified SDK and CLI accept.

`state.Cloud` stores and changes the cloud's objects. `api.create_api` and `imds.create_imds` create the ASGI
applications that serve them, `http.server` creates a uvicorn server, and `pki.ensure` creates the keys. `faults`
injects faults. The caller provides the sockets and an implementation of `state.Effects`; `testing.running` does so for
tests.
"""
