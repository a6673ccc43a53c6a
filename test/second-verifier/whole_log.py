"""What the records of a whole log must satisfy ("Verifying a whole log"), checked leaf by leaf in order."""

from typing import Callable

import cbor
import keys
from certificate import _read_certificate, _require_issuance, _require_measurement
from errors import Malformed
from genesis import Genesis
from receipt import Receipt

BODY_FIELDS = ("details", "statementHash", "evidence", "lists")


class WholeLog:
    def __init__(self, genesis: Genesis, genesis_hash: bytes, read_body: Callable[[bytes], bytes | None]):
        self.genesis = genesis
        self.genesis_hash = genesis_hash
        self.read_body = read_body
        self.bodies: dict[bytes, int] = {}  # those that must be there, with the first record that names each
        self.erasable: set[bytes] = set()
        self.keys = {name: person["spki"] for name, person in genesis.people.items()}
        self.last_audit: dict[str, int] = {}
        self.first_audit = 1  # the lowest number of an audit since the last recovery
        self.passed: dict[tuple[str, int], dict] = {}  # audits without an outcome so far
        self.certificates = self.orders = 0

    def note_bodies(self, index: int, record: dict) -> None:
        for digest in (record.get(field) for field in BODY_FIELDS):
            if isinstance(digest, bytes) and len(digest) == 32:
                self.bodies.setdefault(digest, index)
                if record["type"] == "subscriber":
                    self.erasable.add(digest)
        if record["type"] == "subscriberErased":
            for digest in self.erasable.intersection(record["bodies"]):
                self.erasable.remove(digest)
                del self.bodies[digest]

    def check(self, index: int, leaf: bytes, record: dict) -> None:
        """Call it only while no leaf is missing."""
        kind = record["type"]
        if (kind == "genesis") != (index == 0) or index == 0 and record["genesis"] != self.genesis_hash:
            raise Malformed("the log does not begin with the trusted genesis, or begins twice")
        if "signer" in record:
            self._check_order(record)
        if kind == "recovery":
            self.first_audit = record.get("firstAudit", self.first_audit)
        elif kind == "measurement":
            self._check_measurement(index, leaf, record)
        elif kind == "certificate":
            self._check_certificate(index, leaf, record)
        elif kind == "voided":
            self._end_audit(record)

    def _check_order(self, record: dict) -> None:
        statement = record["statement"] if "statement" in record else self.read_body(record["statementHash"])
        if statement is None:
            return  # the missing body is reported
        key = self.keys.get(record["signer"])
        if key is None or not keys.verify(key, record["algorithm"], b"taa command v1\0" + statement, record["signature"]):
            raise Malformed(f"{record['signer']} did not sign this order")
        order = cbor.decode(statement)
        if order["cluster"] != self.genesis.cluster:
            raise Malformed("the order is for another cluster")
        if record["type"] == "person" and "spki" in order["body"]:
            self.keys[order["body"]["name"]] = order["body"]["spki"]
        self.orders += 1

    def _check_measurement(self, index: int, leaf: bytes, record: dict) -> None:
        device, sequence = record["device"], record["sequence"]
        last = self.last_audit.get(device, 0)
        self.last_audit[device] = sequence
        if record["judgement"]["verdict"] == "pass":
            self.passed[device, sequence] = {"leaf": leaf, "index": index, "record": record}
        if sequence != max(last + 1, self.first_audit):
            raise Malformed(f"audit {sequence} of {device} follows audit {last}")

    def _end_audit(self, record: dict) -> dict:
        measurement = self.passed.pop((record["device"], record["sequence"]), None)
        if measurement is None:
            raise Malformed(f"audit {record['sequence']} of {record['device']} did not pass, or had ended already")
        return measurement

    def _check_certificate(self, index: int, leaf: bytes, record: dict) -> None:
        measurement = self._end_audit(record)
        statement, _ = _read_certificate(self.genesis, record["der"])
        # The two records as a receipt would hold them. The tree has proven them already, so it needs no checkpoint.
        receipt = Receipt({"leaf": leaf, "index": index}, measurement, b"", record["der"], [], 0, None)
        _require_measurement(statement, receipt, measurement["record"])
        _require_issuance(statement, receipt)
        self.certificates += 1
