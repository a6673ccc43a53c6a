"""The bracket: answers for a moment, by the audits around it (docs/formats.md, "Bracket")."""

from typing import NamedTuple

import cbor
from certificate import verify_certificate
from checkpoint import read_checkpoint
from errors import Refused
from genesis import Genesis
from membership_chain import MembershipChain
from receipt import ENTRY, MAX_LEAF, read_receipt, root_from_path
from statement import SECOND

BRACKET = {"v": int, "type": str, "checkpoint": bytes, "receipts": list, "records": list}
SETTLED_AFTER = 2 * 86_400 * SECOND
RESTRICTIONS = {"stopOrder", "stopRelease", "credential"}


class Audit(NamedTuple):
    sequence: int
    leaf: int
    earliest: int
    latest: int
    issued: int
    lease_end: int
    valid_to: int
    record: dict


class Record(NamedTuple):
    leaf: int
    fields: dict


def read_bracket(genesis: Genesis, data: bytes) -> tuple[list[Audit], list[Record]]:
    """Verifies everything in the bracket; returns its audits in their order, and its further records."""
    fields = _read(data)
    audits = sorted((_audit(genesis, receipt, fields["checkpoint"]) for receipt in fields["receipts"]),
                    key=lambda audit: audit.sequence)
    return audits, _records(genesis, fields)


def judge(audits: list[Audit], records: list[Record], moment: int) -> dict:
    """Whether the clock was vouched for at `moment` (TAI ns), and whether issuing was permitted."""
    before = next((audit for audit in reversed(audits) if audit.earliest <= moment), None)
    in_force = next((audit for audit in reversed(audits) if audit.issued <= moment), None)
    after = next((audit for audit in audits if audit.latest >= moment
                  and (before is None or audit.sequence > before.sequence)), None)
    measured = [audit.record for audit in audits] + [
        record.fields for record in records if record.fields["type"] == "measurement"]
    permitted = in_force is not None and _is_permitted(audits, in_force, after, measured, records, moment)
    settled = permitted and any(record["time"] >= moment + SETTLED_AFTER and _is_told(in_force, record, records)
                                for record in measured)
    return {"clock": before is not None and _is_vouched_for(before, after, measured, moment),
            "issuing": permitted, "settled": settled}


def _is_vouched_for(before: Audit, after: Audit | None, measured: list[dict], moment: int) -> bool:
    if moment >= before.valid_to:
        return False
    leased = moment <= before.lease_end
    failure = _failure(before, after, measured)
    if failure is not None:
        return leased and failure > before.lease_end
    bracketed = after is not None and "restrictions" in before.record and all(
        before.record.get(name) == after.record.get(name) for name in ("restrictions", "units"))
    return bracketed or leased


def _is_permitted(audits: list[Audit], in_force: Audit, after: Audit | None, measured: list[dict],
                  records: list[Record], moment: int) -> bool:
    if any(record.leaf > in_force.leaf and _since(record.fields) <= moment
           and record.fields.get("extends", record.leaf) > in_force.leaf
           for record in records if record.fields["type"] in RESTRICTIONS):
        return False
    failure = _failure(in_force, after, measured)
    if failure is not None and failure <= moment:
        return False
    lease_end = in_force.lease_end
    for audit in audits:
        if in_force.sequence < audit.sequence <= (after or audit).sequence and audit.issued <= lease_end:
            lease_end = max(lease_end, audit.lease_end)
    return moment <= lease_end and (
        after is None or "restrictions" not in in_force.record or _is_told(in_force, after.record, records))


def _failure(first: Audit, last: Audit | None, measured: list[dict]) -> int | None:
    """When the first audit between the two failed: 0 if only a later measurement names it, None if none did."""
    def is_between(sequence: int) -> bool:
        return first.sequence < sequence and (last is None or sequence < last.sequence)

    times = {record["lastFailure"]: 0 for record in measured if is_between(record.get("lastFailure", 0))}
    times |= {record["sequence"]: record["time"] for record in measured
              if record["judgement"]["verdict"] == "fail" and is_between(record["sequence"])}
    return times[min(times)] if times else None


def _is_told(first: Audit, record: dict, records: list[Record]) -> bool:
    """Whether each restriction that was counted between the two is there."""
    if "restrictions" not in first.record or "restrictions" not in record:
        return False
    told = {each.fields.get("restriction") for each in records}
    return told.issuperset(range(first.record["restrictions"] + 1, record["restrictions"] + 1))


def _read(data: bytes) -> dict:
    try:
        fields = cbor.record(cbor.decode(data), BRACKET, {"members": list, "units": dict})
        if (fields["v"], fields["type"]) != (1, "bracket") or len(fields["receipts"]) > 3:
            raise ValueError("no bracket of this version")
        for entry in fields["records"]:
            cbor.record(entry, ENTRY)
    except ValueError as error:
        raise Refused("RECEIPT_UNREADABLE", str(error)) from None
    return fields


def _audit(genesis: Genesis, data: bytes, checkpoint: bytes) -> Audit:
    statement = verify_certificate(genesis, data, None)
    receipt = read_receipt(data)
    if receipt.checkpoint != checkpoint:
        raise Refused("NOT_ONE_CHECKPOINT", "a receipt is under another checkpoint")
    measured_at = statement["measuredAt"]
    return Audit(statement["sequence"], receipt.measurement["index"], measured_at["earliest"], measured_at["latest"],
                 cbor.decode(receipt.issuance["leaf"])["time"], measured_at["earliest"] + statement["lease"],
                 statement["validity"]["to"]["tai"], cbor.decode(receipt.measurement["leaf"]))


def _records(genesis: Genesis, fields: dict) -> list[Record]:
    chain = MembershipChain(genesis)
    if "members" in fields:
        chain.follow(fields["members"])
    checkpoint = read_checkpoint(fields["checkpoint"], genesis.cluster)
    chain.require_published(checkpoint)
    for entry in fields["records"]:
        if len(entry["leaf"]) > MAX_LEAF or root_from_path(entry, checkpoint.size) != checkpoint.root:
            raise Refused("NOT_IN_LOG", f"record {entry['index']} is not proven to be in the log")
    return [Record(entry["index"], cbor.decode(entry["leaf"])) for entry in fields["records"]]


def _since(record: dict) -> int:
    """A stop that could not be recorded at once took effect before its record."""
    earliest = record.get("happened", {}).get("earliest", record["time"])
    return earliest if earliest > 0 else record["time"] - SETTLED_AFTER
