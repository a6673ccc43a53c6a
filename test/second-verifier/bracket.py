"""Verifies brackets and supplements, and sorts their contents by device (docs/reference/formats.md, "Bracket")."""

import hashlib
from typing import NamedTuple

import cbor
import keys
from certificate import TAI_MINUS_UTC, verify_certificate
from doubts import Doubts, newest_doubts, read_doubts
from errors import Refused
from genesis import Genesis
from receipt import ENTRY, read_receipt, verify_records
from statement import SECOND
from tokens import readable_certificates
from x509 import Certificate

EXCERPT = {"v": int, "type": str, "checkpoint": bytes, "receipts": list, "records": list}
RECORD_TYPES = {"measurement", "standing", "stopOrder", "stopRelease", "stopAcknowledgement"}
YES, NO, NOT_SHOWN, IN_DOUBT, ALTERED = "yes", "no", "notShown", "inDoubt", "altered"


class Audit(NamedTuple):
    sequence: int
    leaf: int
    earliest: int
    latest: int
    issued: int
    lease_end: int
    valid_to: int
    recoveries: int  # before its measurement
    record: dict
    issuance: dict  # the `certificate` record and its position

    @property
    def number(self) -> int | None:
        return cbor.decode(self.issuance["leaf"]).get("number")

    @property
    def end(self) -> int:
        """Until when it speaks for the time before it."""
        return self.latest if self.number is None else min(self.latest, self.record["time"])

    @property
    def unit(self) -> bytes | None:
        return self.record.get("tokenAudit", {}).get("unitKey")

    @property
    def reach(self) -> int:
        """How long after an audit by token the next one may come."""
        return 3 * self.record["policy"]["interval"]

    def is_signed_with(self, key: bytes) -> bool:
        return keys.verify(key, keys.own_algorithm(key), self.record["clientStatement"], self.record["clientSignature"])


class Record(NamedTuple):
    leaf: int
    fields: dict


class Evidence(NamedTuple):
    device: str | None  # None in a file without receipts and records
    audits: list[Audit]  # in their order
    records: list[Record]  # in their order, with those of the audits
    recoveries: list[int]  # before its checkpoint
    units: dict[bytes, list[Certificate]]  # by the hash of the list
    checkpoints: list[tuple[int, int]]  # for each file, its date and its last leaf
    doubts: Doubts | None = None
    recoveries_elsewhere: int = 0  # the most that any doubts file shows

    def of_type(self, *types: str) -> list[Record]:
        return [record for record in self.records if record.fields["type"] in types]

    @property
    def by_token(self) -> bool:
        return any(audit.unit for audit in self.audits)

    @property
    def standings(self) -> list[Record]:
        return [record for record in self.of_type("measurement", "standing") if "restrictions" in record.fields]

    @property
    def lapses(self) -> list[dict]:
        return [record["lapse"] | {"until": record["time"]} for _, record in self.records if "lapse" in record]


def read_files(genesis: Genesis, files: list[bytes]) -> tuple[list[Evidence], list[Doubts]]:
    """The evidence of each device in these brackets, supplements and doubts files, and the doubts of every device."""
    contents = list(map(_read, files))
    parts = [_verify(genesis, fields) for fields in contents if "receipts" in fields]
    devices = sorted({part.device for part in parts} - {None})
    if not devices:
        raise Refused("EVIDENCE_MISSING", "the files hold no audit and no record")
    doubts = {fields["doubts"]: read_doubts(genesis, fields["doubts"]).device for fields in contents if "doubts" in fields}
    newest = {device: newest_doubts(genesis, [file for file in doubts if doubts[file] == device], device) for device in doubts.values()}
    named = {record.fields.get("units") for part in parts for record in part.records}
    units = {name: certificates for part in parts for name, certificates in part.units.items() if name in named}
    shown = max((one.recoveries for one in newest.values()), default=0)
    joined = [_join([part for part in parts if part.device == device]) for device in devices]
    return [one._replace(units=units, doubts=newest.get(one.device), recoveries_elsewhere=shown) for one in joined], list(newest.values())


def _join(parts: list[Evidence]) -> Evidence:
    if any(part.recoveries != parts[0].recoveries for part in parts):
        raise Refused("NOT_ONE_CHECKPOINT", "a recovery lies between the files of one device")
    audits = sorted({audit.leaf: audit for part in parts for audit in part.audits}.values())
    for first, second in zip(audits, audits[1:]):
        if first.recoveries == second.recoveries and second.sequence - first.sequence > second.leaf - first.leaf:
            raise Refused("SEQUENCE_GAP", "the numbers of the audits jump without a recovery")
    records = sorted({one.leaf: one for part in parts for one in part.records}.values())
    return parts[0]._replace(audits=audits, records=records, checkpoints=[one for part in parts for one in part.checkpoints])


def _verify(genesis: Genesis, fields: dict) -> Evidence:
    lines, recoveries = verify_records(genesis, fields, fields["records"])
    audits = [_audit(genesis, receipt, fields["checkpoint"], recoveries) for receipt in fields["receipts"]]
    records = [Record(entry["index"], cbor.decode(entry["leaf"])) for entry in fields["records"]]
    if not all(record["type"] in RECORD_TYPES or record.get("change") in ("suspended", "compromised") for _, record in records):
        raise Refused("OTHER_RECORDS", "a record is no evidence about a moment")
    last_leaf = max((one.leaf for one in audits + records), default=-1)
    date = (min(lines.stamps.values()) + TAI_MINUS_UTC) * SECOND
    for audit in audits:
        records += [Record(audit.leaf, audit.record), Record(audit.issuance["index"], cbor.decode(audit.issuance["leaf"]))]
    devices = {record["device"] for _, record in records}
    if len(devices) > 1:
        raise Refused("OTHER_DEVICE", "the file is not about one device")
    units = {hashlib.sha256(one["salt"] + one["body"]).digest(): readable_certificates(cbor.decode(one["body"])["certificates"])
             for one in fields["units"]}
    return Evidence(min(devices, default=None), audits, records, recoveries, units, [(date, last_leaf)])


def _read(data: bytes) -> dict:
    try:
        fields = cbor.decode(data)
        kind = fields.get("type") if isinstance(fields, dict) else None
        if kind == "doubts":
            return {"doubts": data}
        if kind == "supplement":
            cbor.record(fields, EXCERPT | {"units": list}, {"members": list})
        else:
            cbor.record(fields, EXCERPT, {"members": list, "units": dict, "doubts": bytes})
            fields["units"] = [fields["units"]] if "units" in fields else []
        if fields["v"] != (2 if "doubts" in fields else 1) or len(fields["receipts"]) > {"bracket": 3, "supplement": 64}.get(kind, -1):
            raise ValueError("no bracket or supplement of this version")
        for entry in fields["records"]:
            cbor.record(entry, ENTRY)
    except ValueError as error:
        raise Refused("RECEIPT_UNREADABLE", str(error)) from None
    return fields


def _audit(genesis: Genesis, data: bytes, checkpoint: bytes, recoveries: list[int]) -> Audit:
    statement = verify_certificate(genesis, data, None)
    receipt = read_receipt(data)
    if receipt.checkpoint != checkpoint:
        raise Refused("NOT_ONE_CHECKPOINT", "a receipt is under another checkpoint")
    measured_at, record = statement["measuredAt"], cbor.decode(receipt.measurement["leaf"])
    return Audit(statement["sequence"], receipt.measurement["index"], measured_at["earliest"], measured_at["latest"],
                 cbor.decode(receipt.issuance["leaf"])["time"], measured_at["earliest"] + statement["lease"],
                 statement["validity"]["to"]["tai"], sum(last < record["index"] for last in recoveries), record,
                 receipt.issuance)
