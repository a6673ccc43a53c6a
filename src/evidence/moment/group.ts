/**
 * Combines the answers of devices that share a time-stamping unit, such as a pair of hosts, into one answer about a token. This file judges
 * each member, gathers the facts for `interlockRules`, `memberRules` and `groupRules` in ./rules, and writes their decision as an answer.
 *
 * A device is *open* unless its interlock is shown to be closed. Invariant: the basis of a yes (./basis.ts) holds for every device that was
 * open in any part of the moment.
 *
 *   leases of A      [──────────────── gate ────────────────]
 *   leases of B                [── hostClock ──]
 *   basis            [─ gate ─][── hostClock ──][─── gate ──]
 */

import { isCovered } from './rules/answer.js';
import { max, min } from '#base/time/arithmetic.js';
import { taiNs, type TaiInterval } from '#base/time/types.js';
import { missingByDoubts, type Missing } from './rules/answer.js';
import { weakestBasis, wrongClockBeside, type Basis } from './basis.js';
import type { DeviceCase } from './cases/device-case.js';
import { doubtsOfDevice, findingsAbout, isOlderThan, judgeDevice } from './device.js';
import type { JudgedMoment } from './index.js';
import { settlesAt } from './issuing.js';
import { evidenceNeededForNo, mayBeOfUnknownDevice } from './objections/premature-no.js';
import type { GivenMember, GroupDecision, GroupFacts } from './rules/group.js';
import { groupRules, interlockRules, memberRules } from './rules/index.js';
import type { Clearance, MemberFacts } from './rules/member.js';
import { applyRules } from './rules/rule.js';

/** What is known of one of the devices that share a time-stamping unit, any of which may have made a token. */
export interface GroupMember {
  readonly device: string;
  readonly state:
    /** Whenever its interlock was open during the moment, it was vouched for and permitted. */
    | 'vouched'
    /** Its interlock was closed throughout the moment. */
    | 'closed'
    /** It may have made the token without being vouched for or permitted. */
    | 'notCleared'
    /** Its evidence is not given. */
    | 'notGiven';
  /** The answer from its evidence alone. */
  readonly judged: JudgedMoment | null;
  /** What its evidence lacks to make `vouched` or `closed` final. */
  readonly missing: readonly Missing[];
  /** Null unless it is `vouched`. */
  readonly basis: Basis | null;
}

/** @param cases at least one of the devices @returns the answer for all, with the parts of the member that decides it */
export function judgeGroup(devices: readonly string[], cases: readonly DeviceCase[]): JudgedMoment {
  const given = cases.filter(({ evidence }) => devices.includes(evidence.device));
  const facts = gatherGroupFacts(devices, given);
  const decision = applyRules(groupRules, facts);
  const judged = isCovered(decision.answer)
    ? withCoveredAnswer(decision, facts, given)
    : withOtherAnswer(decision, facts);
  return { ...judged, group: devices.map((device) => shownMember(device, facts)) };
}

/** @param given the cases of those devices whose evidence is given */
export function gatherGroupFacts(devices: readonly string[], given: readonly DeviceCase[]): GroupFacts {
  const answers = given.map((asked) => ({ asked, judged: judgeDevice(asked) }));
  const isSettled = answers.some(({ judged }) => judged.issuing.settled === true);
  const members = answers
    .map(({ asked, judged }, position): GivenMember => ({
      device: judged.device,
      judged,
      ...applyRules(memberRules, gatherMemberFacts(asked, judged, isSettled)),
      neededForNo: () => evidenceNeededForNo(asked),
      mayBeOfUnknownDevice: mayBeOfUnknownDevice(asked),
      position,
    }))
    .sort((a, b) => devices.indexOf(a.device) - devices.indexOf(b.device));
  return {
    members,
    areAllGiven: devices.every((device) => members.some((member) => member.device === device)),
    missing: [...new Set(members.flatMap(({ missing }) => missing))],
    withoutInterlock: members.some(({ judged }) => judged.withoutInterlock),
  };
}

/** @param isSettled the evidence of the group is from after the settlement, so the member's doubts file must be too */
export function gatherMemberFacts(asked: DeviceCase, judged: JudgedMoment, isSettled: boolean): MemberFacts {
  const doubts = findingsAbout(asked, []);
  const missingDoubts = [...missingByDoubts(doubts)];
  if (isSettled && isOlderThan(doubts, settlesAt(asked.moment, null))) missingDoubts.push('doubts');
  const periods = judged.covered ? [] : divideMoment(asked).map((period) => judgePeriod(asked, period));
  return { judged, doubts, missingDoubts, periods };
}

function judgePeriod(asked: DeviceCase, period: TaiInterval): Clearance {
  const interlock = applyRules(interlockRules, { evidence: asked.evidence, period });
  if (interlock === 'closed') return { state: 'closed', missing: [], basis: null };
  if (interlock === 'closedSoFar') return { state: 'closed', missing: ['nextAudit'], basis: null };
  const { covered, missing, basis } = judgeDevice({ ...asked, moment: period, signer: null });
  return { state: covered ? 'vouched' : 'notCleared', missing, basis };
}

/** The moment, divided where the interlock may have opened or closed, so that a host that starts or ends does not spoil the others' tokens. */
export function divideMoment({ evidence, moment: { earliest, latest } }: DeviceCase): readonly TaiInterval[] {
  const edges = evidence.passes.flatMap(({ issued, leaseEnd, tokenAudit }) =>
    tokenAudit === null ? [issued, leaseEnd + 1n] : [],
  );
  const inside = [...new Set(edges)].filter((edge) => earliest < edge && edge <= latest);
  const starts = [earliest, ...inside.sort((a, b) => Number(a - b))];
  return starts.map((start, i) => ({
    earliest: taiNs(start),
    latest: taiNs((starts[i + 1] ?? latest + 1n) - 1n),
  }));
}

/** A yes needs every member, so it is as weak as the weakest basis, and as old as the oldest doubts file. */
function withCoveredAnswer(
  { answer, decider }: GroupDecision,
  { members, missing, withoutInterlock }: GroupFacts,
  given: readonly DeviceCase[],
): JudgedMoment {
  const basis = weakestBasis(members.map((member) => member.basis));
  return {
    ...decider.judged,
    answer,
    withoutInterlock,
    basis,
    ...wrongClockBeside(basis, given.flatMap(doubtsOfDevice)),
    missing,
    knownAt: members.map(({ judged }) => judged.doubts.asOf ?? judged.knownAt).reduce(min),
  };
}

function withOtherAnswer({ decider, ...decision }: GroupDecision, { members }: GroupFacts): JudgedMoment {
  return {
    ...withoutAdvice(decider.judged),
    ...decision,
    covered: false,
    basis: null,
    ...(decider.judged.wrongClock && { wrongClock: undefined }),
    missing: [],
    knownAt: members.map(({ judged }) => judged.knownAt).reduce(max),
  };
}

/** Which further evidence could change the answer is a question about the whole group, and not about the member that gives the reason. */
const withoutAdvice = ({
  askAgainAt: _at,
  isOfAnotherMoment: _other,
  mayBeForbidden: _forbidden,
  ...grounds
}: JudgedMoment): JudgedMoment => grounds;

function shownMember(device: string, { members }: GroupFacts): GroupMember {
  const member = members.find((one) => one.device === device);
  if (member === undefined) return { device, state: 'notGiven', judged: null, missing: [], basis: null };
  const { judged, state, missing, basis } = member;
  return { device, judged, state, missing, basis };
}
