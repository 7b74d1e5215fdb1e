# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Build OCI API clients from a module's options, which the doc fragment `cloudvip.ha.oci` describes."""

from __future__ import annotations

import os
import traceback
from collections.abc import Mapping
from functools import cached_property
from typing import Any

from ansible.module_utils.basic import AnsibleModule, env_fallback, missing_required_lib

from .._authorities import disable_strict_x509
from .._garbage import collect_rarely
from .._retry import RetryPolicy
from .._secrets.masking import without_lines
from .compute import ComputeApi
from .errors import ModuleError
from .identity import Clients, IdentityApi
from .network import NetworkApi
from .routing import RouteTableApi
from .security import SecurityApi

collect_rarely()
try:
    import oci
except ImportError:
    _IMPORT_ERROR: str | None = traceback.format_exc()
else:
    _IMPORT_ERROR = None

_CONNECT_AND_READ_SECONDS = (10, 30)


def argument_spec(**options: Any) -> dict[str, Any]:
    """Return the argument spec that all OCI modules share, extended by `options`."""
    return {
        "config_file_location": {
            "type": "path",
            "fallback": (env_fallback, ["OCI_CLI_CONFIG_FILE", "OCI_CONFIG_FILE"]),
        },
        "config_profile_name": {"type": "str", "fallback": (env_fallback, ["OCI_CLI_PROFILE", "OCI_CONFIG_PROFILE"])},
        "auth_type": {
            "type": "str",
            "choices": ["api_key", "instance_principal", "security_token", "instance_obo_user"],
            "default": "api_key",
            "fallback": (env_fallback, ["OCI_CLI_AUTH", "OCI_ANSIBLE_AUTH_TYPE"]),
        },
        "region": {"type": "str", "fallback": (env_fallback, ["OCI_CLI_REGION", "OCI_REGION"])},
        "endpoint": {"type": "str", "fallback": (env_fallback, ["OCI_CLI_ENDPOINT"])},
        "identity_endpoint": {"type": "str"},
        "ca_bundle": {"type": "path", "fallback": (env_fallback, ["OCI_CLI_CERT_BUNDLE"])},
        "timeout": {"type": "int", "default": 120},
        **options,
    }


def connect(module: AnsibleModule) -> OciSession:
    """Return an `OciSession` for the module's options. Fails the module if the SDK is missing. Raises ModuleError."""
    if _IMPORT_ERROR is not None:
        module.fail_json(msg=missing_required_lib("oci"), exception=_IMPORT_ERROR)
    return OciSession(oci, module.params, RetryPolicy(module.params["timeout"]))


def _token(profile: Mapping[str, str], key: str, hint: str) -> str:
    if key not in profile:
        raise ValueError(f"the profile has no {key}; {hint}")
    with open(os.path.expanduser(profile[key]), encoding="utf-8") as file:
        return file.read().strip()


class OciSession:
    """The API clients for one OCI tenancy. Each is created on first use, because each needs a slow import.

    :param params: the module's parameters, as `argument_spec` defines them
    :raises ModuleError: when the configuration or the principal cannot be used
    """

    def __init__(self, oci: Any, params: Mapping[str, Any], retry: RetryPolicy) -> None:
        self._oci = oci
        self._params = params
        self.retry = retry
        if params["ca_bundle"]:
            if not os.path.isfile(params["ca_bundle"]):
                raise ModuleError(f"ca_bundle = {params['ca_bundle']!r}: expected a file with certificates")
            # The SDK's HTTP library lets this environment variable override a client's setting, and the federation
            # client for instance principals reads only the variable.
            os.environ["REQUESTS_CA_BUNDLE"] = params["ca_bundle"]
            disable_strict_x509()
        try:
            self._config, self._signer = self._principal()
        except Exception as error:  # The SDK raises a dozen unrelated types here, including ValueError and OSError.
            reason = f"{type(error).__name__}: {without_lines(str(error))}"
            raise ModuleError(f"Cannot authenticate with auth_type {params['auth_type']!r}: {reason}") from error

    def _principal(self) -> tuple[dict[str, Any], Any]:
        oci = self._oci
        params = self._params
        region = {"region": params["region"]} if params["region"] else {}
        if params["auth_type"] == "instance_principal":
            signer = oci.auth.signers.InstancePrincipalsSecurityTokenSigner()
            return {"region": signer.region, "tenancy": signer.tenancy_id, **region}, signer
        given = {"file_location": params["config_file_location"], "profile_name": params["config_profile_name"]}
        config = {**oci.config.from_file(**{k: v for k, v in given.items() if v}), **region}
        if params["auth_type"] == "instance_obo_user":
            token = _token(config, "delegation_token_file", "Cloud Shell has one")
            return config, oci.auth.signers.InstancePrincipalsDelegationTokenSigner(delegation_token=token)
        # `oci session authenticate` writes a profile without a user, which works only with a security token.
        if params["auth_type"] == "security_token" or ("security_token_file" in config and "user" not in config):
            token = _token(config, "security_token_file", "`oci session authenticate` writes one")
            key = oci.signer.load_private_key_from_file(config["key_file"], config.get("pass_phrase"))
            return config, oci.auth.signers.SecurityTokenSigner(token, key)
        oci.config.validate_config(config)
        # Share one signer, or each client loads and validates the key again. Cloud Shell's profiles have no key.
        return config, None if "authentication_type" in config else oci.signer.Signer.from_config(config)

    def _client(self, factory: Any, endpoint: str | None, **config: str) -> Any:
        optional = {"signer": self._signer, "service_endpoint": endpoint}
        return factory(
            {**self._config, **config},
            retry_strategy=self._oci.retry.NoneRetryStrategy(),
            # Disable the SDK's process-wide circuit breaker, which would fail calls without sending them.
            circuit_breaker_strategy=self._oci.circuit_breaker.NoCircuitBreakerStrategy(),
            timeout=_CONNECT_AND_READ_SECONDS,
            **{k: v for k, v in optional.items() if v},
        )

    @property
    def tenancy_id(self) -> str:
        """Return the OCID of the tenancy, which is also the OCID of its root compartment."""
        return str(self._config["tenancy"])

    @cached_property
    def _of_network(self) -> Any:
        return self._client(self._oci.core.VirtualNetworkClient, self._params["endpoint"])

    @cached_property
    def network(self) -> NetworkApi:
        return NetworkApi(self._oci, self._of_network, self.retry)

    @cached_property
    def compute(self) -> ComputeApi:
        client = self._client(self._oci.core.ComputeClient, self._params["endpoint"])
        return ComputeApi(self._oci, client, self.network, self.retry)

    @cached_property
    def routing(self) -> RouteTableApi:
        return RouteTableApi(self._oci, self._of_network, self.retry)

    @cached_property
    def security(self) -> SecurityApi:
        return SecurityApi(self._oci, self._of_network, self.retry)

    @cached_property
    def identity(self) -> IdentityApi:
        oci = self._oci
        endpoint = self._params["identity_endpoint"] or self._params["endpoint"]
        clients = Clients(
            None if endpoint else lambda region: self._client(oci.identity.IdentityClient, None, region=region),
            lambda url: self._client(oci.identity_domains.IdentityDomainsClient, url),
        )
        client = self._client(oci.identity.IdentityClient, endpoint)
        return IdentityApi(oci, client, self.retry, self.tenancy_id, clients)
