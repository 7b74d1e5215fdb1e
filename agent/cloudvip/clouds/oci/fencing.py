# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing in Oracle Cloud, on a cloudvip node or on an instance that has only the fence agent."""

import ssl
from typing import Dict, Optional

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config, Reader
from cloudvip.base.errors import CloudError, MissingFieldError, required
from cloudvip.base.log import Log
from cloudvip.base.state import State
from cloudvip.clouds.fencing import ANSWER_SECONDS, FenceDriver
from cloudvip.clouds.oci.driver import OciDriver
from cloudvip.clouds.oci.metadata import OciMetadata
from cloudvip.clouds.oci.power import OciInstances, names
from cloudvip.clouds.oci.tie_breaker import OciTieBreaker

METADATA_URL = "http://169.254.169.254/opc/v2"
# Name of the state file that caches the instance metadata, on an instance without a configuration.
_FILE = "instance"
# The prefix of the tenancy's OCID in the subject of an instance's certificate.
_TENANT = b"opc-tenant:"


class OciFenceDriver(FenceDriver):
    """Fences nodes through the OCI API, authenticated as the local instance (instance principal)."""

    def __init__(
        self, config: Optional[Config], state: State, clock: Clock, log: Log, metadata_url: str = METADATA_URL
    ) -> None:
        self._config = config
        self._state = state
        self._log = log
        self._metadata_url = metadata_url
        self._client = OciDriver(config or self._config_from_metadata(), state, clock)
        own = self._client.settings.instance_id
        # Without a list of nodes, as in a cluster that cloudvip did not build, monitor() queries only this instance.
        super().__init__(OciInstances(self._client), own, self._client.instances or {"this instance": own})

    def tie_breaker(self) -> Optional[OciTieBreaker]:
        """Return a tie-breaker for a two-node cluster with VIPs. In larger ones, only the side with quorum fences."""
        groups = self._config.groups.values() if self._config else ()
        vips = [vip for group in groups for vip in group.vips]
        if len(self._client.instances) != 2 or not vips:
            return None
        return OciTieBreaker(self._client, vips, lambda text: self._log.warning(f"fencing: {text}"))

    def instances(self) -> Dict[str, str]:
        """Return the OCIDs of the cluster's nodes by name, or without a node list, of the compartment's instances."""
        if self._client.instances:
            return self._client.instances
        compartment_id = self._fetch_settings().text("compartment_id", bool, "an OCID")
        return names(self._client, compartment_id, Deadline(self._client.clock, ANSWER_SECONDS))

    def prepare(self) -> None:
        """Renew the token if it is due, so that fencing needs neither the metadata service nor DNS."""
        try:
            if self._client.is_renewal_due():
                self._client.renew((), ANSWER_SECONDS / 2)
        except CloudError as error:
            # Only warn: the old token may still be valid, as the next calls will show.
            self._log.warning(f"fencing: the token cannot be renewed: {error}")

    def _config_from_metadata(self) -> Config:
        """Build a Config from cached or fresh instance metadata, for an instance that has no configuration file."""
        known = self._state.read(_FILE)
        place = Reader(known, _FILE) if known else self._fetch_settings()
        return Config("oci", True, Reader({"oci": place.values()}, _FILE), {}, {}, False)

    def _fetch_settings(self) -> Reader:
        """Derive the OCI settings from the instance metadata, cache them and return them."""
        service = OciMetadata(self._metadata_url)
        instance = service.json("instance/")
        call = "metadata instance/"
        region = required(instance, call, "regionInfo.regionIdentifier")
        domain = required(instance, call, "regionInfo.realmDomainComponent")
        try:
            tenancy_id = instance.get("tenantId") or _tenancy(service.get("identity/cert.pem"))
        except ValueError:
            raise MissingFieldError(call, "tenantId, and the instance's certificate names no tenancy") from None
        settings = {
            "tenancy_id": tenancy_id,
            "compartment_id": required(instance, call, "compartmentId"),
            "instance_id": required(instance, call, "id"),
            "endpoint": f"https://iaas.{region}.{domain}",
            "federation_endpoint": f"https://auth.{region}.{domain}/v1/x509",
            "metadata_url": self._metadata_url,
        }
        self._state.write(_FILE, settings)
        return Reader(settings, _FILE)


def _tenancy(certificate: str) -> str:
    """Return the tenancy's OCID from an instance's certificate in PEM format. Raises ValueError."""
    der = ssl.PEM_cert_to_DER_cert(certificate.strip())
    start = der.index(_TENANT)
    # The standard library has no X.509 parser. In DER, the byte before a string is its length.
    return der[start + len(_TENANT) : start + der[start - 1]].decode("ascii")
