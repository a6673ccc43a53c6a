"""The bracket: answers for a moment, by the audits around it (docs/reference/formats.md, "Bracket")."""

from typing import NamedTuple

import cbor
from certificate import verify_certificate
from doubts import Doubts, applies
from errors import Refused
from genesis import Genesis
from receipt import ENTRY, read_receipt, verify_records
from statement import SECOND

BRACKET = {"v": int, "type": str, "checkpoint": bytes, "receipts": list, "records": list}
SETTLED_AFTER = 2 * 86_400 * SECOND
RESTRICTIONS = {"stopOrder", "stopRelease", "credential"}
YES, NO, NOT_SHOWN, NO_INTERLOCK = "yes", "no", "notShown", "noInterlock"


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
    def by_token(self) -> bool:
        return "tokenAudit" in self.record


class Record(NamedTuple):
    leaf: int
    fields: dict


class Bracket(NamedTuple):
    device: str
    audits: list[Audit]  # in their order
    records: list[Record]
    recoveries: int  # before its checkpoint
    doubts: bytes | None  # the doubts file that it carries


def read_bracket(genesis: Genesis, data: bytes) -> Bracket:
    """Verifies everything in the bracket but its doubts file."""
    fields = _read(data)
    _, recoveries = verify_records(genesis, fields, fields["records"])
    audits = sorted((_audit(genesis, receipt, fields["checkpoint"], recoveries) for receipt in fields["receipts"]),
                    key=lambda audit: audit.sequence)
    records = [Record(entry["index"], cbor.decode(entry["leaf"])) for entry in fields["records"]]
    devices = {audit.record["device"] for audit in audits} | {record.fields.get("device") for record in records}
    if len(devices) != 1:
        raise Refused("OTHER_DEVICE", "the bracket is not about one device")
    for first, second in zip(audits, audits[1:]):
        if first.recoveries == second.recoveries and second.sequence - first.sequence > second.leaf - first.leaf:
            raise Refused("SEQUENCE_GAP", "the numbers of the audits jump without a recovery")
    return Bracket(devices.pop(), audits, records, len(recoveries), fields.get("doubts"))


def audits_around(audits: list[Audit], moment: int) -> tuple[Audit | None, ...]:
    """The audits P, A and B."""
    before = next((audit for audit in reversed(audits) if audit.earliest <= moment), None)
    in_force = next((audit for audit in reversed(audits) if audit.issued <= moment), None)
    after = next((audit for audit in audits if audit.latest >= moment
                  and (before is None or audit.sequence > before.sequence)), None)
    return in_force, before, after


def judge(bracket: Bracket, doubts: Doubts | None, moment: int) -> dict:
    """Whether the clock was vouched for at `moment` (TAI ns), whether issuing was permitted, and the answer."""
    audits, records = bracket.audits, bracket.records
    in_force, before, after = audits_around(audits, moment)
    measured = [audit.record for audit in audits] + [
        record.fields for record in records if record.fields["type"] == "measurement"]
    clock = _clock(before, after, measured, moment)
    by_token = any(audit.by_token for audit in audits)
    holder = before if by_token else in_force
    issuing = NOT_SHOWN if holder is None else _issuing(audits, holder, before, after, measured, records, moment)
    since = after.latest if by_token and after else moment
    settled = issuing in (YES, NO_INTERLOCK) and any(
        record["time"] >= since + SETTLED_AFTER and _is_told(holder, record, records) for record in measured)
    certificates = [(audit.record["node"], audit.earliest, audit.latest, audit.by_token)
                    for audit in (in_force, before, after) if audit]
    causes = {doubt["cause"] for doubt in (doubts.entries if doubts else []) if applies(doubt, certificates, moment)}
    has_next = after is not None or bool(_failure(before, after, measured))
    current = _is_current(doubts, bracket, moment)
    if "recovery" in causes:
        answer = "inDoubt"
    elif NO in (clock, issuing):
        answer = NO
    elif causes:
        answer = "inDoubt"
    elif NOT_SHOWN in (clock, issuing) or (not current and _shows_cause(bracket, before, after)):
        answer = NOT_SHOWN
    elif has_next and settled and current:
        answer = "yesWithoutInterlock" if by_token else YES
    else:
        answer = "provisional"
    return {"clock": clock == YES, "issuing": issuing == YES, "settled": issuing == YES and settled, "answer": answer}


def _shows_cause(bracket: Bracket, before: Audit, after: Audit | None) -> bool:
    """This verifier does not check which key signed the readings, so any compromised key of the device counts."""
    return any(record.fields.get("change") == "compromised" for record in bracket.records) or \
        (after.recoveries if after else bracket.recoveries) > before.recoveries


def _is_current(doubts: Doubts | None, bracket: Bracket, moment: int) -> bool:
    compromise = max((record.leaf for record in bracket.records if record.fields.get("change") == "compromised"),
                     default=-1)
    return doubts is not None and doubts.complete and doubts.as_of >= moment and \
        (doubts.recoveries, doubts.leaf) >= (bracket.recoveries, compromise)


def _clock(before: Audit | None, after: Audit | None, measured: list[dict], moment: int) -> str:
    failure = _failure(before, after, measured)
    if before is None:
        return NO if failure and failure <= moment else NOT_SHOWN
    valid = moment < before.valid_to
    leased = valid and not before.by_token and moment <= before.lease_end
    if failure is not None:
        return YES if leased and failure > before.lease_end else NO if failure else NOT_SHOWN
    bracketed = valid and after is not None and before.recoveries == after.recoveries and \
        "restrictions" in before.record and all(
            before.record.get(name) == after.record.get(name) for name in ("restrictions", "units", "lastWrongSigner"))
    if bracketed and before.by_token:
        bracketed = after.earliest - before.latest <= 3 * before.record["policy"]["interval"] and not any(
            record["tokenAudit"].get("failure") == "TSA_WRONG_SIGNER" for record in measured if _is_late(record, after))
    return YES if bracketed or leased else NOT_SHOWN


def _issuing(audits: list[Audit], in_force: Audit, before: Audit | None, after: Audit | None, measured: list[dict],
             records: list[Record], moment: int) -> str:
    if any(record.leaf > in_force.leaf and _since(record.fields) <= moment
           and record.fields.get("extends", record.leaf) > in_force.leaf
           for record in records if record.fields["type"] in RESTRICTIONS):
        return NO
    failure = _failure(in_force, after, measured)
    if failure is not None and failure <= moment:
        return NO if failure else NOT_SHOWN
    if in_force.by_token:
        return NO_INTERLOCK
    lease_end = in_force.lease_end
    for audit in audits:
        if in_force.sequence < audit.sequence <= (after or audit).sequence and audit.issued <= lease_end:
            lease_end = max(lease_end, audit.lease_end)
    if moment > lease_end:
        numbers = {audit.sequence for audit in (in_force, before, after) if audit}
        return NO if after and len(numbers) == after.sequence - in_force.sequence + 1 else NOT_SHOWN
    told = after is None or "restrictions" not in in_force.record or _is_told(in_force, after.record, records)
    return YES if told else NOT_SHOWN


def _failure(first: Audit | None, last: Audit | None, measured: list[dict]) -> int | None:
    """When the first audit between the two failed: 0 if only a later measurement names it, None if none did."""
    def is_between(sequence: int) -> bool:
        return (first.sequence if first else 0) < sequence and (last is None or sequence < last.sequence)

    times = {record["lastFailure"]: 0 for record in measured if is_between(record.get("lastFailure", 0))}
    times |= {record["sequence"]: record["time"] for record in measured
              if record["judgement"]["verdict"] == "fail" and (is_between(record["sequence"]) or _is_late(record, last))}
    return times[min(times)] if times else None


def _is_late(record: dict, last: Audit | None) -> bool:
    """Whether this audit by token began before `last` was recorded, although it has a higher number."""
    return last is not None and "tokenAudit" in record and record["request"] < last.sequence < record["sequence"]


def _is_told(first: Audit, record: dict, records: list[Record]) -> bool:
    """Whether each restriction that was counted between the two is there."""
    if "restrictions" not in first.record or "restrictions" not in record:
        return False
    told = {each.fields.get("restriction") for each in records}
    return told.issuperset(range(first.record["restrictions"] + 1, record["restrictions"] + 1))


def _read(data: bytes) -> dict:
    try:
        fields = cbor.record(cbor.decode(data), BRACKET, {"members": list, "units": dict, "doubts": bytes})
        if (fields["v"], fields["type"]) != (2 if "doubts" in fields else 1, "bracket") or len(fields["receipts"]) > 3:
            raise ValueError("no bracket of this version")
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


def _since(record: dict) -> int:
    """A stop that could not be recorded at once took effect before its record."""
    earliest = record.get("happened", {}).get("earliest", record["time"])
    return earliest if earliest > 0 else record["time"] - SETTLED_AFTER
