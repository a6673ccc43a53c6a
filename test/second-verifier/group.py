"""The answer about a token: from the device that recorded it, or else from all that share its unit (docs/reference/formats.md, "Groups")."""

from answer import COVERED, PROVISIONAL, Question, covered_answer, doubts_about, finality, judge, reaches_past, weakest
from audits import Moment, audits_around, gate_opening, is_unbroken, lapse_during, last, span
from bracket import ALTERED, IN_DOUBT, NO, NOT_SHOWN, YES, Evidence
from errors import Refused
from signer import Claim, changes_during, judge_signer, moment_of, signing_key
from token_lists import counting_list, is_confirmed, is_recording

CLOSED, VOUCHED, NOT_CLEARED = "closed", "vouched", "notCleared"
BEST_FIRST = (ALTERED, *COVERED, IN_DOUBT, NOT_SHOWN, NO)
# The answer, its basis, and whether the list that counts is confirmed.
Verdict = tuple[str, str | None, bool]


def judge_token(claim: Claim, devices: list[Evidence], lists: list[dict], doubts_since: int) -> Verdict:
    moment = moment_of(claim, [audit for evidence in devices for audit in evidence.audits])
    is_widened = moment.latest - moment.earliest > claim.made.latest - claim.made.earliest
    changes = {evidence.device: changes_during(evidence, moment) for evidence in devices}
    questions = [Question(evidence, moment, signing_key(claim, evidence), judge_signer(claim, evidence, own, moment), own.lacks_record,
                          doubts_since=doubts_since, is_token=True, is_widened=is_widened)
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

    def judge_among(group: set[str]) -> Verdict:
        members = [one for one in questions if one.evidence.device in group]
        among = [one.evidence for one in members]
        asked = [with_record(one, among) for one in members] if needs_record else members
        return *_judge_group(group, asked), any(one.is_confirmed for one in asked)

    groups = _groups({device: own.group for device, own in changes.items()})
    if whole := [group for group in groups if group >= changes.keys()]:
        return judge_among(whole[0])
    ever = {evidence.device: {other for _, record in evidence.standings for other in record.get("group", [])} for evidence in devices}
    if not any(group >= changes.keys() for group in _groups(ever)):
        raise Refused("OTHER_DEVICE", "the files are of devices that are not one group")
    return _best(map(judge_among, groups))


def _since_gate_opened(claim: Claim, question: Question) -> list[Question]:
    opened = gate_opening(question.evidence, question.moment)
    if opened is None:
        return []
    moment = Moment(opened, question.moment.latest)
    changes = changes_during(question.evidence, moment)
    return [question._replace(moment=moment, claimed=question.moment, lacks_change=changes.lacks_record,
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


def _groups(links: dict[str, set[str]]) -> list[set[str]]:
    """For each device, those that its links lead to."""
    groups = [{first} for first in links]
    for _ in links:
        groups = [group.union(*(links.get(device, ()) for device in group)) for group in groups]
    return groups


def _periods(question: Question) -> list[Moment]:
    evidence, (earliest, latest) = question.evidence, question.moment
    edges = {edge for audit in evidence.audits if not evidence.by_token for edge in (audit.issued, audit.lease_end + 1)}
    starts = [earliest, *sorted(edge for edge in edges if earliest < edge <= latest)]
    return list(map(Moment, starts, [start - 1 for start in starts[1:]] + [latest]))


def _stays_closed(question: Question) -> bool:
    """Whether a device that is closed as far as its evidence goes cannot have been certified again."""
    return reaches_past(question) or all(_closed(question.evidence, part) == YES for part in _periods(question))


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


def _closed(evidence: Evidence, moment: Moment) -> str:
    if lapse_during(evidence, moment):
        return YES
    earlier = [audit for audit in evidence.audits if audit.issued <= moment.latest]
    newest, after = last(earlier), audits_around(evidence.audits, moment).after
    if evidence.by_token or not (newest or evidence.lapses):
        return NOT_SHOWN
    if newest and any(record["order"] > newest.leaf and record["time"] <= moment.earliest
                      for _, record in evidence.of_type("stopAcknowledgement")):
        if any(lapse["until"] >= moment.latest and lapse["certificates"] == newest.number for lapse in evidence.lapses):
            return YES
        return "provisional" if after is None else YES if is_unbroken(span(evidence, newest, after)) else NOT_SHOWN
    has_ended = all(audit.lease_end < moment.earliest for audit in earlier)
    return "provisional" if has_ended and all(record["time"] < moment.latest for _, record in evidence.standings) else NOT_SHOWN
