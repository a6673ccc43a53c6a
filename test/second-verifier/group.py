"""The answer about a token: from the device that recorded it, or else from all that share its unit (docs/reference/formats.md, "Groups")."""

import hashlib

import cbor
from answer import (COVERED, PROVISIONAL, Question, covered_answer, doubts_about, finality, judge, may_be_of_unknown_device,
                    may_hide_lost_records, weakest)
from audits import Moment, audits_around, gate_opening, is_unbroken, lapse_during, last, span
from bracket import ALTERED, IN_DOUBT, NO, NOT_SHOWN, YES, Evidence
from doubts import Doubts
from signer import Claim, changes_during, judge_signer, lists_with_key, moment_of, signing_key
from token_lists import counting_list, is_confirmed, is_recording

CLOSED, VOUCHED, NOT_CLEARED = "closed", "vouched", "notCleared"
BEST_FIRST = (ALTERED, *COVERED, IN_DOUBT, NOT_SHOWN, NO)
# The answer, its basis, and whether the list that counts is confirmed.
Verdict = tuple[str, str | None, bool]


def devices_that_count(claim: Claim, devices: list[Evidence], moment: Moment) -> list[Evidence]:
    """The holder of the token's key with the newest record, and its group. Empty if no device is shown to have had the key."""
    changes = {one.device: changes_during(one, moment) for one in devices}
    holders = [one.device for one in devices if any(lists_with_key(signing_key(claim, one), one, changes[one.device]))]
    if not holders:
        return []
    group = _linked(max(holders, key=lambda device: changes[device].during[-1]["time"]), changes)
    return [one for one in devices if one.device in group]


def judge_token(claim: Claim, given: list[Evidence], reports: list[Doubts], lists: list[dict],
                doubts_since: int) -> tuple[Verdict, list[Evidence]]:
    """`reports`: the doubts of every device. Also returns the evidence that has counted."""
    moment = moment_of(claim, [audit for evidence in given for audit in evidence.audits])
    key = next(filter(None, (signing_key(claim, evidence) for evidence in given)), None)
    if devices := devices_that_count(claim, given, moment):
        devices = [_with_thefts(evidence, key, reports) for evidence in devices]
        return _judge_by_holders(claim, moment, devices, lists, doubts_since), devices
    if any(judge_signer(claim, one, changes_during(one, moment), moment) == ALTERED for one in given):
        return (ALTERED, None, False), []
    return (IN_DOUBT if any(_thefts_of(key, doubts) for doubts in reports) else NOT_SHOWN, None, False), []


def _thefts_of(key: bytes | None, doubts: Doubts) -> list[dict]:
    return [doubt for doubt in doubts.entries if key and doubt["cause"] == "unitKey" and doubt.get("key") == hashlib.sha256(key).digest()
            and doubt.get("amendment", {}).get("kind") != "withdrawn"]


def _with_thefts(evidence: Evidence, key: bytes | None, reports: list[Doubts]) -> Evidence:
    """Adds a theft of the key that only another device's doubts report: in a newer file, or in one of another history."""
    def in_force(report: Doubts) -> list[dict]:
        withdrawals = [doubt for later in reports if later.as_of > report.as_of
                       for doubt in later.entries if doubt.get("amendment", {}).get("kind") == "withdrawn"]
        return [theft for theft in _thefts_of(key, report)
                if not any(one.get("key") == theft["key"] and one["amendment"]["time"] >= theft["reported"] for one in withdrawals)]

    own = evidence.doubts
    newer = [one for one in reports if (own is None or one.as_of > own.as_of or one.recoveries != own.recoveries) and in_force(one)]
    if not newer:
        return evidence
    thefts = in_force(newer[0])
    return evidence._replace(doubts=own._replace(entries=own.entries + thefts) if own else newer[0]._replace(entries=thefts))


def _may_have_moved(claim: Claim, evidence: Evidence, moment: Moment) -> bool:
    changes = changes_during(evidence, moment)
    return not changes.proven or len(set(lists_with_key(signing_key(claim, evidence), evidence, changes))) > 1


def _judge_by_holders(claim: Claim, moment: Moment, devices: list[Evidence], lists: list[dict], doubts_since: int) -> Verdict:
    is_widened = moment.latest - moment.earliest > claim.made.latest - claim.made.earliest
    changes = {evidence.device: changes_during(evidence, moment) for evidence in devices}
    questions = [Question(evidence, moment, signing_key(claim, evidence), judge_signer(claim, evidence, own, moment), own.lacks_record,
                          doubts_since=doubts_since, is_token=True, is_widened=is_widened,
                          may_have_moved=_may_have_moved(claim, evidence, moment))
                 for evidence, own in zip(devices, changes.values())]
    if needs_record := any(is_recording(question.key, question.evidence) for question in questions):
        def with_record(question: Question, among: list[Evidence]) -> Question:
            record = counting_list(claim.hash, moment.earliest + claim.token.time - claim.made.earliest, lists, among)
            if record is None:
                return question._replace(lacks_record=True)
            return question._replace(recorded_at=record["time"], is_confirmed=is_confirmed(record))

        def may_have_unit(question: Question) -> bool:
            known = changes[question.evidence.device]
            hashes = filter(None, (fields.get("units") for fields in known.during))
            is_proven = known.proven and audits_around(question.evidence.audits, moment).before is not None
            return question.signer == YES or not is_proven or any(one not in question.evidence.units for one in hashes)

        own = [with_record(question, [question.evidence]) for question in questions if may_have_unit(question)]
        own += [part for question in own if question.may_be_permitted_in_part for part in _since_gate_opened(claim, question)]
        if holders := [(judge(question), question.is_confirmed) for question in own if not question.lacks_record]:
            return _best((one.answer, one.basis, confirmed) for one, confirmed in holders)

    group = set().union(*(_linked(device, changes) for device in changes))
    asked = [with_record(one, devices) for one in questions] if needs_record else questions
    return *_judge_group(group, asked), any(one.is_confirmed for one in asked)


def _since_gate_opened(claim: Claim, question: Question) -> list[Question]:
    opened = gate_opening(question.evidence, question.moment)
    if opened is None:
        return []
    moment = Moment(opened, question.moment.latest)
    changes = changes_during(question.evidence, moment)
    return [question._replace(moment=moment, claimed=question.moment, lacks_change=changes.lacks_record,
                              may_have_moved=_may_have_moved(claim, question.evidence, moment),
                              signer=judge_signer(claim, question.evidence, changes, moment))]


def _best(verdicts) -> Verdict:
    return min(verdicts, key=lambda verdict: (BEST_FIRST.index(verdict[0]), not verdict[2]))


def _judge_group(group: set[str], questions: list[Question]) -> tuple[str, str | None]:
    devices = [question.evidence for question in questions]
    judged = list(map(judge, questions))
    answers = [one.answer for one in judged]
    if len(group) == 1:
        return answers[0], judged[0].basis
    states, finals, bases = zip(*((VOUCHED, one.answer, one.basis) if one.answer in COVERED else _clearance(question)
                                  for question, one in zip(questions, judged)))
    is_complete = len(group) == len(devices)
    if is_complete and NOT_CLEARED not in states and any(answer in COVERED for answer in answers):
        return covered_answer(finals, any(evidence.by_token for evidence in devices)), weakest(bases)
    not_closed = [one for one, state in zip(judged, states) if state != CLOSED]
    if ALTERED in answers:
        return ALTERED, None
    if is_complete and NO in answers and all(answer == NO or (state == CLOSED and _stays_closed(question))
                                             for answer, state, question in zip(answers, states, questions)):
        return NO, None
    return IN_DOUBT if any(one.doubted for one in not_closed) else NOT_SHOWN, None


def _linked(device: str, changes: dict) -> set[str]:
    """The device, and those that the `group` fields lead to."""
    group = {device}
    for _ in changes:
        group = group.union(*(changes[member].group for member in group if member in changes))
    return group


def _periods(question: Question) -> list[Moment]:
    evidence, (earliest, latest) = question.evidence, question.moment
    edges = {edge for audit in evidence.audits if not evidence.by_token for edge in (audit.issued, audit.lease_end + 1)}
    starts = [earliest, *sorted(edge for edge in edges if earliest < edge <= latest)]
    return list(map(Moment, starts, [start - 1 for start in starts[1:]] + [latest]))


def _stays_closed(question: Question) -> bool:
    """Whether a device that is closed as far as its evidence goes cannot have been certified again, or have handed on its key."""
    if may_be_of_unknown_device(question) or may_hide_lost_records(question.evidence):
        return False
    has_later_audit = audits_around(question.evidence.audits, question.moment).after is not None
    return has_later_audit or all(_closed(question.evidence, part) == YES for part in _periods(question))


def _clearance(question: Question) -> tuple[str, str, str | None]:
    """The state of a device that has no yes of its own, its finality, and its basis."""
    evidence = question.evidence
    state, finalities, basis = CLOSED, [finality(question, question.moment.latest, True)], None
    for part in _periods(question):
        answer = _closed(evidence, part)
        if answer == PROVISIONAL:
            answer = finality(question, question.moment.latest, False)
        if answer == NOT_SHOWN:
            judged = judge(Question(evidence, part, question.key, recorded_at=question.recorded_at, is_confirmed=question.is_confirmed,
                                    is_widened=question.is_widened, doubts_since=question.doubts_since))
            state, answer, basis = VOUCHED, judged.answer, weakest([basis, judged.basis])
        if answer not in COVERED or doubts_about(question, []):
            return NOT_CLEARED, PROVISIONAL, None
        finalities.append(answer)
    return state, max(finalities, key=COVERED.index), basis


def _closed_since(acknowledgement: dict) -> int:
    """Its record may bear a frozen time."""
    signed = cbor.decode(acknowledgement["statement"]).get("stoppedAt")
    return max(acknowledgement["time"], signed if type(signed) is int else 0)


def _closed(evidence: Evidence, moment: Moment) -> str:
    if lapse_during(evidence, moment):
        return YES
    earlier = [audit for audit in evidence.audits if audit.issued <= moment.latest]
    newest, after = last(earlier), audits_around(evidence.audits, moment).after
    if evidence.by_token or not (newest or evidence.lapses):
        return NOT_SHOWN
    if newest and any(record["order"] > newest.leaf and _closed_since(record) <= moment.earliest
                      for _, record in evidence.of_type("stopAcknowledgement")):
        if any(lapse["until"] >= moment.latest and lapse["certificates"] == newest.number for lapse in evidence.lapses):
            return YES
        return "provisional" if after is None else YES if is_unbroken(span(evidence, newest, after)) else NOT_SHOWN
    has_ended = all(audit.lease_end < moment.earliest for audit in earlier)
    return "provisional" if has_ended and all(record["time"] < moment.latest for _, record in evidence.standings) else NOT_SHOWN
