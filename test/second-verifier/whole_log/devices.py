"""The state of each device, and what a device or its time-stamping unit must have signed ("Devices", "Measurements")."""

from dataclasses import dataclass, field
from hashlib import sha256

import cbor
import keys
from errors import require
from statement import SECOND
from tokens import read_token

MAX_PROBES = 64
TOKEN_MAX_DELAY = 400_000_000


@dataclass
class Device:
    subscriber: str
    overrides: dict
    keys: set[bytes]
    by_token: bool
    is_stopped: bool = False
    sequence: int = 0
    state: dict = field(default_factory=lambda: {"restrictions": 0})  # the fields that its next measurement repeats

    def audit_policy(self, policy: dict) -> dict:
        if not self.by_token:
            return policy["audit"] | self.overrides
        max_delay = policy.get("tokenAudit", {}).get("maxDelay", TOKEN_MAX_DELAY)
        return policy["audit"] | {"maxDelay": max_delay} | self.overrides | {"lease": 0}

    def require_signed(self, cluster: str, data: bytes, signature: bytes, expected: dict) -> dict:
        """Returns the statement, which must have the expected fields."""
        require(any(keys.verify(key, keys.own_algorithm(key), data, signature) for key in self.keys),
                "no valid key of the device signed its statement")
        statement = cbor.decode(data)
        for name, value in (expected | {"v": 1, "cluster": cluster}).items():
            require(statement.get(name) == value, f"the device signed another {name}")
        return statement


def require_readings(cluster: str, device: Device, record: dict) -> None:
    """The device signed these readings, for this run of this node."""
    readings = device.require_signed(cluster, record["clientStatement"], record["clientSignature"],
                                     _fields(record, "device", "session", "request", "timescale"))["readings"]
    require([times for _, *times in readings] == [[t2, t3] for _, t2, t3, _ in record["samples"]],
            "the device signed other readings")
    prefix, node = b"taa probe v1\0" + record["seed"] + record["run"], record["node"].encode()
    nonces = (sha256(prefix + bytes([number]) + node).digest()[:16] for number in range(MAX_PROBES))
    # Each search goes on where the last one ended, so the numbers must ascend.
    require(all(nonce in nonces for nonce, _, _ in readings), "the readings answer the probes of another audit")


def require_tokens(cluster: str, record: dict) -> None:
    """Each sample is the time in a token that `unitKey` signed in answer to a request of this audit."""
    audit, last = record["tokenAudit"], -1
    require(len(audit["tokens"]) == len(record["samples"]), "there is not one token for each sample")
    request = {"cluster": cluster, "checkpoint": audit["checkpoint"]} | \
        _fields(record, "node", "run", "device", "session", "request", "seed")
    for token, (_, t2, t3, _) in zip(map(read_token, audit["tokens"]), record["samples"]):
        number = token.nonce & 255
        imprint = sha256(b"taa token audit v1\0" + cbor.encode(request | {"number": number})).digest()
        require(last < number < audit["requests"] and token.imprint == ("sha256", imprint) and
                token.nonce >> 8 == int.from_bytes(imprint[:7], "big"), "a token answers another request")
        require(token.is_signed_by(audit["unitKey"]), "a token is not signed with the unit's key")
        require((t3, t2) == (token.time + record["taiMinusUtc"] * SECOND, t3 + token.resolution),
                "a sample is not the time in its token")
        last = number


def _fields(record: dict, *names: str) -> dict:
    return {name: record[name] for name in names}
