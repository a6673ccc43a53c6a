"""The answer from the evidence of one device (docs/reference/formats.md, "The three questions" and "The answer")."""

import hashlib
from typing import NamedTuple

import cbor
from audits import (Around, Moment, audits_around, ends_in_lapse, failure_between, is_failed_throughout, is_unbroken,
                    lapse_during, lease_end, may_have_passed, may_lie_between, pairs_of_unit, span)
from bracket import ALTERED, IN_DOUBT, NO, NOT_SHOWN, YES, Audit, Evidence
from doubts import applies, is_wrong_clock_in_force
from statement import SECOND

SETTLED_AFTER = 2 * 86_400 * SECOND
ORDER_VALID_FOR = 600 * SECOND
PROVISIONAL, OVERDUE = "provisional", "overdue"  # an overdue answer is a provisional one that cannot just wait
COVERED = (YES, "yesWithoutInterlock", PROVISIONAL, OVERDUE)
BASES = ("unknown", "hostClock", "sampled", "sdk", "gate", "recorded")  # weakest first


class Question(NamedTuple):
    evidence: Evidence
    moment: Moment
    key: bytes | None = None  # that signed the token
    signer: str = YES
    lacks_change: bool = False
    lacks_record: bool = False  # the unit records its tokens, and no list counts
    recorded_at: int | None = None
    is_confirmed: bool = False
    doubts_since: int = 0  # seven days before the present; an older doubts file or settlement makes the answer overdue
    claimed: Moment | None = None  # the whole moment, if `moment` is the part since the gate opened
    is_token: bool = False
    may_have_moved: bool = False  # the records do not prove which units the device had
    is_widened: bool = False  # the audits leave open whether a leap second preceded the moment

    @property
    def may_be_permitted_in_part(self) -> bool:
        return self.is_confirmed and not self.is_widened


class Judged(NamedTuple):
    clock: bool
    issuing: bool
    settled: bool
    answer: str
    doubted: bool
    around: Around
    basis: str | None


def judge(question: Question) -> Judged:
    evidence, moment = question.evidence, question.moment
    key = question.key if question.signer == YES else None
    pairs = pairs_of_unit(evidence.audits, moment, key) if key else []
    around = next((pair for pair in pairs if _clock(evidence, pair, moment, key) == YES), None) or \
        next((pair for pair in pairs if not pair.roll_over), None) or audits_around(evidence.audits, moment)
    holder = around.before if evidence.by_token else around.in_force
    is_whole = audits_around(evidence.audits, moment).after is not None
    has_releases, has_passes = is_whole or _shows_no_release(evidence, moment), is_whole or _shows_no_pass(evidence, moment)
    clock, issuing = _clock(evidence, around, moment, key), _issuing(question, around, holder, has_releases, has_passes)
    clock = YES if question.is_confirmed else NOT_SHOWN if clock == NO and not has_passes else clock
    since = around.after.latest if evidence.by_token and around.after else moment.latest
    settled = issuing == YES and any(record["time"] >= since + SETTLED_AFTER and _has_restrictions(evidence, holder, record)
                                     for _, record in evidence.standings)
    relied = _relied(evidence, around, moment)
    doubts = doubts_about(question, _certificates(question, relied))
    is_stolen = question.key and any(doubt.get("key") == _hash(question.key) for doubt in doubts)
    parts = (clock, issuing, NOT_SHOWN if is_stolen else question.signer, NOT_SHOWN if question.lacks_record else YES)
    if may_be_of_unknown_device(question) or may_hide_lost_records(evidence):
        parts = tuple(NOT_SHOWN if part == NO else part for part in parts)
    current = has_current_doubts(question)
    if question.signer == ALTERED:
        answer = ALTERED
    elif NO in parts and not any(doubt["cause"] == "recovery" for doubt in doubts):
        answer = NO
    elif doubts:
        answer = IN_DOUBT
    elif NOT_SHOWN in parts or (not current and _shows_cause(evidence, around)):
        answer = NOT_SHOWN
    else:
        has_next = around.after or failure_between(evidence, around.before, None) or \
            ends_in_lapse(evidence, around, Moment(moment.earliest, _permitted_until(question)))
        has_records = has_next and settled and not question.lacks_change and not _may_hide_doubt(question, around, relied)
        answer = covered_answer([finality(question, since, bool(has_records))], evidence.by_token)
    permitted = issuing == YES and not evidence.by_token
    basis = None if answer not in COVERED else "recorded" if question.recorded_at else _basis(relied)
    return Judged(clock == YES, permitted, permitted and settled, answer, bool(doubts), around, basis)


def may_be_of_unknown_device(question: Question) -> bool:
    """Whether a device that the records do not name may have made the token."""
    return question.may_have_moved or _may_hide_partner(question, question.evidence.standings)


def may_hide_lost_records(evidence: Evidence) -> bool:
    """Whether any file shows a recovery, and no complete doubts of the device show it too."""
    shown, doubts = max(len(evidence.recoveries), evidence.recoveries_elsewhere), evidence.doubts
    return shown > 0 and not (doubts and doubts.complete and doubts.recoveries >= shown)


def _may_hide_partner(question: Question, standings: list) -> bool:
    if not question.is_token or question.recorded_at or not standings:
        return False
    records = [record for _, record in standings]
    earlier = [at for at, record in enumerate(records) if record["time"] <= question.moment.earliest]
    if not earlier and (records[0].get("group") or records[0].get("changes", 0) >= 2):
        return True
    after = audits_around(question.evidence.audits, question.moment).after
    for at in range(max(earlier, default=0), len(records) - 1):
        if records[at + 1].get("changes", 0) - records[at].get("changes", 0) >= 2:
            return earlier != [] or records[at]["time"] < question.moment.latest
        if records[at + 1]["time"] >= question.moment.latest or (after and standings[at + 1].leaf == after.leaf):
            break
    return False


def _shows_no_release(evidence: Evidence, moment: Moment) -> bool:
    around = audits_around(evidence.audits, moment)
    first = around.in_force or around.before
    return first is not None and any(record["time"] >= moment.latest and _has_restrictions(evidence, first, record)
                                     for _, record in evidence.standings)


def _shows_no_pass(evidence: Evidence, moment: Moment) -> bool:
    newest = evidence.audits[-1].number if evidence.audits else 0
    return any(lapse["until"] >= moment.latest and lapse["certificates"] == newest for lapse in evidence.lapses)


def weakest(bases) -> str | None:
    return min(filter(None, bases), key=BASES.index, default=None)


def wrong_clock(basis: str | None, devices: list[Evidence]) -> dict | None:
    """The newest doubt in force about a wrong clock, if the answer rests on sampling."""
    doubts = [doubt for evidence in devices for doubt in (evidence.doubts.entries if evidence.doubts else [])
              if basis in ("sampled", "hostClock", "unknown") and is_wrong_clock_in_force(doubt, evidence.doubts.entries)]
    return max(doubts, key=lambda doubt: (doubt["reported"], doubt["id"]), default=None)


def _basis(relied: list[Audit]) -> str:
    if relied[0].unit:
        return "sampled"
    is_whole = is_unbroken(relied)
    if not is_whole and relied[0].record.get("session") != relied[-1].record.get("session"):
        return "unknown"
    return weakest({"token": "gate", "clock": "sdk", "hostClock": "sampled" if is_whole and report.get("probed") else "hostClock"}
                   .get(report.get("checks"), "unknown") for report in (audit.record.get("interlock", {}) for audit in relied))


def finality(question: Question, since: int, has_records: bool) -> str:
    """Yes, provisional or overdue. `has_records`: nothing is missing but for the doubts and the token's record."""
    doubts = question.evidence.doubts
    if doubts is None or (not has_records and since + SETTLED_AFTER < question.doubts_since):
        return OVERDUE
    if doubts.as_of < question.doubts_since and not (doubts.is_final and has_current_doubts(question)):
        return OVERDUE
    if doubts.is_final and question.key and not question.recorded_at:  # after the closing, nobody can report the theft of a token's key
        return OVERDUE
    return YES if has_records and _has_settled_doubts(question, since) else PROVISIONAL


def covered_answer(finalities, by_token: bool) -> str:
    weakest_answer = max(finalities, key=COVERED.index)
    if weakest_answer in (PROVISIONAL, OVERDUE):
        return weakest_answer
    return "yesWithoutInterlock" if by_token else YES


def doubts_about(question: Question, certificates: list[tuple]) -> list[dict]:
    doubts = question.evidence.doubts
    key = b"" if question.recorded_at else _hash(question.key)  # a record lifts the theft of the unit's key
    return [doubt for doubt in (doubts.entries if doubts else [])
            if applies(doubt, certificates, question.claimed or question.moment, key, question.is_confirmed)]


def has_current_doubts(question: Question) -> bool:
    evidence, doubts = question.evidence, question.evidence.doubts
    compromise = max((leaf for leaf, record in evidence.records if record.get("change") == "compromised"), default=-1)
    return doubts is not None and doubts.complete and doubts.as_of >= max(question.moment.latest, question.recorded_at or 0) and \
        (doubts.recoveries, doubts.leaf) >= (len(evidence.recoveries), compromise)


def _has_settled_doubts(question: Question, since: int) -> bool:
    """`since`: from when the two days until the settlement count."""
    doubts = question.evidence.doubts
    return has_current_doubts(question) and doubts.as_of >= since + SETTLED_AFTER


def _certificates(question: Question, relied: list[Audit]) -> list[tuple]:
    if question.is_confirmed:
        return [(audit.record["node"], audit.earliest, question.moment.latest, None)
                for audit in relied if audit.issued <= question.moment.latest]
    return [(audit.record["node"], audit.earliest, audit.latest, _hash(audit.unit)) for audit in relied]


def _hash(key: bytes | None) -> bytes | None:
    return key and hashlib.sha256(key).digest()


def _relied(evidence: Evidence, around: Around, moment: Moment) -> list[Audit]:
    if evidence.by_token and around.before:
        return [audit for audit in (around.before, around.after) if audit]
    audits = span(evidence, around.in_force or around.before, around.after)
    return [audit for audit in audits if audit is not around.after] if ends_in_lapse(evidence, around, moment) else audits


def _may_hide_doubt(question: Question, around: Around, relied: list[Audit]) -> bool:
    first, is_open = relied[0], around.roll_over == "from"
    if first.number is None or (not is_open and is_unbroken(span(question.evidence, first, relied[-1]))):
        return False
    latest = first.latest + first.reach if is_open else question.moment.latest if question.is_confirmed else relied[-1].latest
    doubts = question.evidence.doubts
    nodes = {doubt.get("node") for doubt in (doubts.entries if doubts else [])}
    return bool(doubts_about(question, [(node, first.earliest, latest, _hash(first.unit)) for node in nodes]))


def _shows_cause(evidence: Evidence, around: Around) -> bool:
    return any(record["change"] == "compromised" and audit.is_signed_with(record["spki"])
               for _, record in evidence.of_type("credential") for audit in around[:3] if audit) or \
        (around.after.recoveries if around.after else len(evidence.recoveries)) > around.before.recoveries


def _clock(evidence: Evidence, around: Around, moment: Moment, key: bytes | None) -> str:
    _, before, after, roll_over = around
    failure = failure_between(evidence, before, None if roll_over == "from" else after)
    if failure and is_failed_throughout(failure, evidence, around, moment):
        return NO
    if before is None or moment.latest >= before.valid_to:
        return NOT_SHOWN
    end = lease_end([audit for audit in span(evidence, before, after) if audit is not after])
    leased = not evidence.by_token and moment.latest <= end
    if failure:
        is_later = failure.record and failure.record["time"] > end and (before.number is None or ends_in_lapse(evidence, around, moment))
        return YES if leased and is_later else NOT_SHOWN
    bracketed = after is not None and before.recoveries == after.recoveries and "restrictions" in before.record and all(
        before.record.get(name) == after.record.get(name) for name in ("restrictions", "lastWrongSigner"))
    if bracketed and evidence.by_token:
        bracketed = after.earliest - before.latest <= before.reach and (roll_over or not key or before.unit == after.unit == key) \
            and not any(record["tokenAudit"].get("failure") == "TSA_WRONG_SIGNER" and may_lie_between(record, before, after)
                        for _, record in evidence.of_type("measurement"))
    return YES if bracketed or leased else NOT_SHOWN


def _permitted_until(question: Question) -> int:
    """A lease must last until then without a failed audit."""
    return question.moment.earliest if question.may_be_permitted_in_part else question.moment.latest


def _issuing(question: Question, around: Around, holder: Audit | None, has_releases: bool, has_passes: bool) -> str:
    """For a TSA without interlock, YES says only that nothing forbade it to issue."""
    evidence, moment, after = question.evidence, question.moment, around.after
    lapse = lapse_during(evidence, moment)
    if holder is None:
        return NO if lapse and lapse["since"] > 0 else NOT_SHOWN
    is_told = after is None or "restrictions" not in holder.record or _has_restrictions(evidence, holder, after.record)
    objections = []  # for each, whether it holds for the whole moment
    for leaf, record in _restrictions_at(evidence, holder, moment.latest):
        later = [audit for audit in evidence.audits if audit.leaf > (leaf if record["type"] == "stopRelease" else holder.leaf)]
        lasts = is_told and has_releases if record["type"] == "stopOrder" else \
            has_passes and not may_have_passed(later, evidence, around, moment)
        objections.append(lasts and _has_begun(evidence, leaf, moment.earliest))
    failure = failure_between(evidence, holder, after)
    if failure and (failure.record is None or failure.record["time"] <= _permitted_until(question)):
        objections.append(has_passes and is_failed_throughout(failure, evidence, around, moment))
    audits = span(evidence, holder, after)
    if not evidence.by_token and _permitted_until(question) > lease_end(audits):
        objections.append(lapse or (holder.number is None and after and is_unbroken(audits) and all(
            audit.lease_end < moment.earliest or audit.issued > moment.latest for audit in audits)))
    if question.key and around.before and _restrictions_at(evidence, holder, moment.latest + around.before.record["policy"]["limit"]):
        objections.append(False)
    return NO if any(objections) else YES if not objections and (is_told or evidence.by_token) else NOT_SHOWN


def _restrictions_at(evidence: Evidence, holder: Audit, time: int) -> list:
    in_effect = sorted((one for one in evidence.of_type("stopOrder", "stopRelease", "credential")
                        if one.fields.get("extends", one.leaf) > holder.leaf and _took_effect(one.fields).earliest <= time
                        and ("spki" not in one.fields or holder.is_signed_with(one.fields["spki"]))),
                       key=lambda one: _took_effect(one.fields).earliest)
    released = max((at for at, one in enumerate(in_effect) if one.fields["type"] == "stopRelease"), default=-1)
    return in_effect[released + 1:] or in_effect[-1:]


def _took_effect(record: dict) -> Moment:
    """A stop that could not be recorded at once took effect before its record."""
    time = record["time"]
    happened = record.get("happened", {"earliest": time, "latest": time})
    earliest = happened["earliest"] if happened["earliest"] > 0 else time - SETTLED_AFTER
    return Moment(earliest, max(earliest, min(happened["latest"], time)))


def _has_begun(evidence: Evidence, leaf: int, time: int) -> bool:
    """Whether the restriction certainly forbade issuing by then. For a release it is enough that its stop had begun."""
    records = dict(evidence.records)
    record = records[leaf]
    leaves = [leaf, record["order"]] if record["type"] == "stopRelease" else [leaf]
    return _took_effect(record).latest <= time and \
        any(one in records and _latest_beginning(evidence, one, records[one]) <= time for one in leaves)


def _latest_beginning(evidence: Evidence, leaf: int, record: dict) -> int:
    """Cluster time may have stood still, so the time of a record is only a lower bound."""
    recorded, happened = _took_effect(record).latest, record.get("happened")
    if happened and happened["earliest"] > 0:
        return max(recorded, happened["latest"])
    if not happened and "statement" in record and cbor.decode(record["statement"])["expires"] - ORDER_VALID_FOR < record["time"]:
        return recorded
    later = [fields["time"] for index, fields in evidence.records if index > leaf and fields["time"] > record["time"]]
    return max(recorded, min(later + [date + SECOND for date, last_leaf in evidence.checkpoints if last_leaf >= leaf]))


def _has_restrictions(evidence: Evidence, first: Audit, record: dict) -> bool:
    """Whether each restriction that was counted between the two is there."""
    if "restrictions" not in first.record or "restrictions" not in record:
        return False
    numbers = {fields.get("restriction") for _, fields in evidence.records}
    return numbers.issuperset(range(first.record["restrictions"] + 1, record["restrictions"] + 1))
