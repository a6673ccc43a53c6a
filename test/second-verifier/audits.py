"""Which audits answer for a moment, and what lies between them (docs/reference/formats.md, "The audits around a moment")."""

from typing import NamedTuple

from bracket import Audit, Evidence


class Moment(NamedTuple):
    earliest: int
    latest: int


class Around(NamedTuple):
    in_force: Audit | None  # P
    before: Audit | None  # A
    after: Audit | None  # B
    roll_over: str | None = None  # "to" or "from" the token's unit


class Failure(NamedTuple):
    sequence: int
    record: dict | None  # None if only a later record names it


def last(items):
    return next(reversed(list(items)), None)


def audits_around(audits: list[Audit], moment: Moment) -> Around:
    before = last(audit for audit in audits if audit.earliest <= moment.earliest)
    after = next((audit for audit in audits
                  if audit.end >= moment.latest and (before is None or audit.sequence > before.sequence)), None)
    return Around(last(audit for audit in audits if audit.issued <= moment.earliest), before, after)


def pairs_of_unit(audits: list[Audit], moment: Moment, key: bytes) -> list[Around]:
    of_unit = [audit for audit in audits if audit.unit == key]
    own = audits_around(of_unit, moment)
    pairs = [own]
    if own.before is None and of_unit and of_unit[0].record.get("newUnit"):
        pairs.append(audits_around(audits, moment)._replace(after=own.after, roll_over="to"))
    successor = next((audit.unit for audit in audits
                      if audit.record.get("newUnit") and audit.unit != key and audit.earliest > moment.earliest), None)
    if successor:
        after = audits_around([audit for audit in audits if audit.unit == successor], moment).after
        pairs.append(own._replace(after=after, roll_over="from"))
    return [pair for pair in pairs if pair.before and pair.after and pair.before.sequence < pair.after.sequence]


def span(evidence: Evidence, first: Audit | None, end: Audit | None) -> list[Audit]:
    return [audit for audit in evidence.audits if (first or audit).sequence <= audit.sequence <= (end or audit).sequence]


def is_unbroken(audits: list[Audit]) -> bool:
    return any(None not in numbers and max(numbers) - min(numbers) < len(numbers)
               for numbers in ([audit.sequence for audit in audits], [audit.number for audit in audits]))


def lease_end(audits: list[Audit]) -> int:
    end = audits[0].lease_end
    for audit in audits[1:]:
        if audit.issued <= end:
            end = max(end, audit.lease_end)
    return end


def lapse_during(evidence: Evidence, moment: Moment) -> dict | None:
    return next((lapse for lapse in evidence.lapses if lapse["since"] < moment.earliest and moment.latest <= lapse["until"]), None)


def ends_in_lapse(evidence: Evidence, around: Around, moment: Moment) -> bool:
    audits = [audit for audit in span(evidence, around.before, around.after) if audit is not around.after]
    newest = max((audit.number or 0 for audit in audits), default=None)
    return any(lapse["since"] >= moment.latest and lapse["certificates"] == newest for lapse in evidence.lapses) and is_unbroken(audits)


def may_lie_between(record: dict, first: Audit | None, end: Audit | None) -> bool:
    """An audit by token may have begun before `end` was recorded, although it has a higher number."""
    return record["sequence"] > (first.sequence if first else 0) and (
        end is None or record["sequence"] < end.sequence or ("tokenAudit" in record and record["request"] < end.sequence))


def failure_between(evidence: Evidence, first: Audit | None, end: Audit | None) -> Failure | None:
    named = (standing.fields.get("lastFailure", 0) for standing in evidence.standings)
    failures = {sequence: None for sequence in named if may_lie_between({"sequence": sequence}, first, end)}
    failures |= {record["sequence"]: record for _, record in evidence.of_type("measurement")
                 if record["judgement"]["verdict"] == "fail" and may_lie_between(record, first, end)}
    return Failure(min(failures), failures[min(failures)]) if failures else None


def gate_opening(evidence: Evidence, moment: Moment) -> int | None:
    """When the first certificate within the moment gave a lease, if the evidence proves that nothing permitted the time before it."""
    within = sorted((audit for audit in evidence.audits if moment.earliest < audit.issued <= moment.latest), key=lambda audit: audit.number or 0)
    opening = next((audit for audit in within if audit.issued <= audit.lease_end), None)
    in_force = audits_around(evidence.audits, moment).in_force
    if opening is None or opening.recoveries != (in_force.recoveries if in_force else 0):
        return None
    by_number, number = {audit.number: audit for audit in within}, opening.number
    while number is not None and number in by_number:
        if _was_closed_until(by_number[number], in_force, evidence, moment):
            return opening.issued
        number -= 1
    return None


def _was_closed_until(audit: Audit, in_force: Audit | None, evidence: Evidence, moment: Moment) -> bool:
    if any(lapse["since"] < moment.earliest and lapse["certificates"] == audit.number - 1 for lapse in evidence.lapses):
        return True
    failure = in_force and in_force.number == audit.number - 1 and failure_between(evidence, in_force, audit)
    has_failed = failure and failure.record and failure.record["time"] <= moment.earliest
    return bool(has_failed) and in_force.record.get("restrictions") == audit.record.get("restrictions")


def may_have_passed(later: list[Audit], evidence: Evidence, around: Around, moment: Moment) -> bool:
    """Whether one of the `later` audits, or one that is left out, may have been passed before the moment ended."""
    _, before, after, _ = around
    if any(min(audit.earliest, audit.end) <= moment.latest for audit in later):
        return True
    if after is None or (is_unbroken(span(evidence, before, after)) if before else after.number == 1):
        return False
    return (before or after).number is not None or (
        moment.earliest < moment.latest and after.record.get("lastFailure") != after.sequence - 1)


def is_failed_throughout(failure: Failure, evidence: Evidence, around: Around, moment: Moment) -> bool:
    if failure.record is None:
        return False
    began = failure.record["samples"][0][0] - failure.record["taaHigh"]
    if failure.record["time"] > moment.earliest and not began <= moment.earliest == moment.latest:
        return False
    known = failure.record["request"] if "tokenAudit" in failure.record else failure.sequence
    return not may_have_passed([audit for audit in evidence.audits if audit.sequence > known], evidence, around, moment)
