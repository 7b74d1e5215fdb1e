# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Query Oracle Cloud's instance metadata service, and build the ``cloudvip_vnic`` fact.

The HTTP client also serves AWS and OpenStack. This runs on the nodes: Python 3.6 and the standard library only.
"""

import base64
import contextlib
import http.client
import ipaddress
import json
import re
import time
import urllib.error
import urllib.request
from types import MappingProxyType
from typing import Any, Callable, Dict, List, Mapping, Sequence

from .host import Host

# Version 2 of the service refuses requests without this header, because a forged request cannot set it.
HEADERS = MappingProxyType({"Authorization": "Bearer Oracle"})

# HTTP statuses to retry. A booting instance may briefly get 404 (not found) and 429 (too many requests).
TRANSIENT = (404, 429, 500, 502, 503, 504)
PAUSE = 1.0
TENANT = b"opc-tenant:"
PEM = re.compile(r"-----BEGIN CERTIFICATE-----(.+?)-----END CERTIFICATE-----", re.DOTALL)


class MetadataError(Exception):
    """A request to the metadata service failed, or its response is unusable. The message names the path and cause."""


class MetadataClient:
    """A client of the instance metadata service, with a timeout for each request and a limited number of retries."""

    def __init__(
        self,
        base: str,
        timeout: float = 5.0,
        retries: int = 3,
        sleep: Callable[[float], None] = time.sleep,
        headers: Mapping[str, str] = HEADERS,
    ) -> None:
        """Configure the client.

        :param base: such as http://169.254.169.254/opc/v2
        :param timeout: of one attempt, in seconds
        :param retries: attempts after the first
        :param headers: sent with each request; by default those that Oracle Cloud expects
        """
        self._base = base.rstrip("/")
        self._timeout = timeout
        self._retries = retries
        self._sleep = sleep
        self._headers = dict(headers)
        # Ignore proxies from the environment, which must never see a request for the node's identity.
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def get(self, path: str, method: str = "GET") -> str:
        """Return the body of a path below the base.

        :raises MetadataError: when the last attempt failed too
        """
        url = f"{self._base}/{path}"
        attempts = self._retries + 1
        problem = "no attempt was made"
        for left in reversed(range(attempts)):
            try:
                request = urllib.request.Request(url, headers=self._headers, method=method)
                with self._opener.open(request, timeout=self._timeout) as answer:
                    body: bytes = answer.read()
                    return body.decode("utf-8")
            except urllib.error.HTTPError as error:
                problem = f"HTTP status {error.code}"
                if error.code not in TRANSIENT:
                    break
            except OSError as error:
                problem = str(getattr(error, "reason", error))
                problem += ". Check that the node's firewall lets that connection out" * ("timed out" in problem)
            # OverflowError and MemoryError result from a response with an absurd Content-Length.
            except (http.client.HTTPException, ValueError, OverflowError, MemoryError) as error:
                problem = f"the answer is not understood: {type(error).__name__}: {error}"
            if left:
                self._sleep(PAUSE)
        raise MetadataError(f"metadata service: {method} {url}: {problem}")

    def get_json(self, path: str) -> Any:
        """Return the parsed body of a path below the base."""
        body = self.get(path)
        try:
            return json.loads(body)
        except ValueError as error:
            raise MetadataError(f"metadata service: {self._base}/{path} is not JSON: {error}") from error


def tenancy_of(certificate: str) -> str:
    """Return the tenancy from the subject of the instance's identity certificate.

    The standard library has no X.509 parser, so search the DER bytes for the prefix. Take the string's length from the
    byte before it, because the bytes that follow the string may look like part of it.

    :param certificate: PEM
    """
    found = PEM.search(certificate)
    try:
        der = base64.b64decode(found.group(1)) if found else b""
    except ValueError:
        der = b""
    start = der.find(TENANT)
    if start < 1:
        raise MetadataError("metadata service: identity/cert.pem names no tenancy")
    return der[start + len(TENANT) : start + der[start - 1]].decode("ascii")


def facts(
    instance: Mapping[str, Any], interfaces: Sequence[Mapping[str, Any]], tenancy_id: str, host: Host
) -> Dict[str, Any]:
    """Return the ``cloudvip_vnic`` fact.

    :param instance: body of ``instance/``
    :param interfaces: body of ``vnics/``; the first one is the primary
    """
    region = _needed(instance, "regionInfo", "instance/", dict)
    return {
        "instance_id": _needed(instance, "id", "instance/"),
        "tenancy_id": tenancy_id,
        "compartment_id": _needed(instance, "compartmentId", "instance/"),
        "region": _needed(region, "regionIdentifier", "instance/"),
        "realm_domain": _needed(region, "realmDomainComponent", "instance/"),
        "availability_domain": instance.get("availabilityDomain") or "",
        **({"fault_domain": instance["faultDomain"]} if instance.get("faultDomain") else {}),
        **host.node_fact(),
        "vnics": [interface_fact(entry, host) for entry in interfaces if _has_ipv4(entry)],
    }


def _needed(body: Mapping[str, Any], key: str, path: str, kind: type = str) -> Any:
    """Return a required field of the metadata response for `path`. Raises MetadataError if it is not a `kind`."""
    if body.get(key) is None:
        raise MetadataError(f"metadata service: the answer for {path} lacks {key!r}")
    if not isinstance(body[key], kind):
        raise MetadataError(f"metadata service: the answer is not understood: {key!r} of {path} has the wrong type")
    return body[key]


def _blocks(entry: Mapping[str, Any], key: str) -> List[Any]:
    """Return the networks in the field `key` of a VNIC, and in the list of all blocks that newer responses have too.

    A subnet without such a block has a placeholder, such as the text "null".
    """
    listed = entry.get(key + "s")
    found = []
    for block in (entry.get(key), *(listed if isinstance(listed, list) else ())):
        with contextlib.suppress(ValueError):
            found += [ipaddress.ip_network(block)] if isinstance(block, str) and "/" in block else []
    return sorted(set(found), key=found.index)


def _has_ipv4(entry: Mapping[str, Any]) -> bool:
    """Return whether a VNIC has or should have a private IPv4 address. VLAN and IPv6-only VNICs cannot be used."""
    in_ipv4_subnet = bool(_blocks(entry, "subnetCidrBlock"))
    return bool(entry.get("privateIp")) or (in_ipv4_subnet and not entry.get("ipv6Addresses"))


def _subnet_fact(entry: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the keys for a VNIC's subnet. Its blocks are written as `ip` prints them, because nodes compare them."""
    ipv4 = _blocks(entry, "subnetCidrBlock")
    ipv6 = _blocks(entry, "ipv6SubnetCidrBlock")
    with contextlib.suppress(ValueError):
        own = ipaddress.ip_address(entry["privateIp"])
        ipv4 = sorted(ipv4, key=lambda block: own not in block)
    further = [str(block) for block in ipv4[1:] + ipv6[1:]]
    ipv6_gateway = entry.get("ipv6VirtualRouterIp")
    return {
        "subnet_cidr": str(ipv4[0]) if ipv4 else _needed(entry, "subnetCidrBlock", "vnics/"),
        "ipv6_subnet_cidr": str(ipv6[0]) if ipv6 else None,
        **({"further_cidrs": further} if further else {}),
        "virtual_router_ip": entry["virtualRouterIp"],
        "ipv6_virtual_router_ip": ipv6_gateway if ":" in str(ipv6_gateway) else None,
    }


def interface_fact(entry: Mapping[str, Any], host: Host) -> Dict[str, Any]:
    """Return an entry of the fact's `vnics`, from a VNIC in the format of Oracle's metadata service."""
    for key in ("vnicId", "macAddr", "privateIp", "virtualRouterIp"):
        _needed(entry, key, "vnics/")
    mac = entry["macAddr"].lower()
    interface = host.interfaces.get(mac)
    # Fall back to the routing rule: an interrupted run may have removed the interface from config.json, but not yet
    # removed the interface's settings.
    table = host.tables.get(mac, host.rules.get(entry["privateIp"]))
    addressed = interface is not None and entry["privateIp"] in host.addresses.get(interface, ())
    needs_ocid = addressed and interface in host.left_to_ocid and interface != host.default_route_interface
    persistence = host.persistence_fact(interface or "", mac, entry["privateIp"])
    # Taking the default route's interface from NetworkManager would cut off SSH and an iSCSI boot volume.
    is_temporary = interface in host.auto_profile_interfaces or persistence.get("has_profile")
    is_automatic = is_temporary and interface != host.default_route_interface
    # NetworkManager removes all addresses from an interface that is taken from it, and ocid may have to restore some.
    is_in_use = mac in host.served or "further_addresses" in persistence
    return {
        "vnic_id": entry["vnicId"],
        "mac": mac,
        "private_ip": entry["privateIp"],
        **_subnet_fact(entry),
        "interface": interface,
        "addressed": addressed and (is_in_use or not (needs_ocid or is_automatic)),
        **persistence,
        **({"needs_ocid": True} if needs_ocid else {}),
        "network_file": None if interface is None else host.network_files.get(interface),
        "permanent": interface in host.original_mac_interfaces,
        "owned": table is not None,
        "table": host.shared.get(mac) if table is None else table,
        "way_out": interface is not None and host.default_route_interface in (None, interface),
    }


def gather(metadata: MetadataClient, host: Host) -> Dict[str, Any]:
    """Query the metadata service and return the ``cloudvip_vnic`` fact."""
    instance: Dict[str, Any] = metadata.get_json("instance/")
    interfaces: List[Dict[str, Any]] = metadata.get_json("vnics/")
    try:
        tenancy_id = instance.get("tenantId") or tenancy_of(metadata.get("identity/cert.pem"))
        return facts(instance, interfaces, tenancy_id, host)
    except (ValueError, TypeError, AttributeError) as error:
        raise MetadataError(f"metadata service: the answer is not understood: {error}") from error
