/**
 * Combines the answers of devices that share a time-stamping unit, such as a pair of hosts, into one answer about a token. Without a record,
 * a token does not say which device made it. So a yes needs a yes of one device, and every other device must have been vouched for and
 * permitted too, or closed by its interlock. A no must hold for all.
 *
 * A device is *open* unless its interlock is shown to be closed. Invariant: the basis of a yes (./basis.ts) holds for every device that was
 * open in any part of the moment.
 *
 *   leases of A      [──────────────── gate ────────────────]
 *   leases of B                [── hostClock ──]
 *   basis            [─ gate ─][── hostClock ──][─── gate ──]
 */

import { taiNs, type TaiInterval } from '#base/time/types.js';
import { coveredAnswer, missingByDoubts, type Answer, type Missing } from '../answer/answer.js';
import { auditsAround, isUnbroken, passesBetween } from './audits.js';
import { weakestBasis, wrongClockBeside, type Basis } from './basis.js';
import {
  doubtsOfDevice,
  evidenceNeededForNo,
  findingsAbout,
  isOlderThan,
  judgeDevice,
  type DeviceCase,
} from './device.js';
import type { Evidence } from './evidence.js';
import type { JudgedMoment } from './index.js';
import { settlesAt } from './issuing.js';
import { lapseDuring } from './device-state.js';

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

type Clearance = Pick<GroupMember, 'state' | 'missing' | 'basis'>;
type JudgedMember = GroupMember & { readonly judged: JudgedMoment };

/**
 * The devices whose evidence the answer needs if one begins with this device, sorted.
 * @param partnersOf by default those during the moment
 */
export function devicesLinkedTo(
  device: string,
  cases: readonly DeviceCase[],
  partnersOf = ({ standings }: DeviceCase): readonly string[] => standings.group,
): readonly string[] {
  const linked = new Set([device]);
  for (const id of linked)
    for (const other of cases.filter(({ evidence }) => evidence.device === id).flatMap(partnersOf))
      linked.add(other);
  return [...linked].sort();
}

/** @param cases at least one @returns the answer for all, with the parts of the device that decides it */
export function judgeGroup(devices: readonly string[], cases: readonly DeviceCase[]): JudgedMoment {
  const given = cases
    .filter(({ evidence }) => devices.includes(evidence.device))
    .map((asked) => ({ asked, judged: judgeDevice(asked) }));
  const isSettled = given.some(({ judged }) => judged.issuing.settled === true);
  const group = devices.map((device): GroupMember => {
    const own = given.find(({ judged }) => judged.device === device);
    if (own === undefined) return { device, state: 'notGiven', judged: null, missing: [], basis: null };
    const { asked, judged } = own;
    return {
      device,
      judged,
      ...(judged.covered
        ? { state: 'vouched', missing: judged.missing, basis: judged.basis }
        : clearanceOf(asked, isSettled)),
    };
  });
  const members = group.filter((member): member is JudgedMember => member.judged !== null);
  const dates = members.map(({ judged }) => judged.knownAt).sort((a, b) => Number(a - b));
  // A device without interlock comes first, because the answer is then without interlock.
  const [maker] = members
    .filter(({ judged }) => judged.covered)
    .sort((a, b) => Number(b.judged.withoutInterlock) - Number(a.judged.withoutInterlock));
  if (maker === undefined || group.some(({ state }) => state === 'notCleared' || state === 'notGiven')) {
    const { answer, judged, ...advice } = objectionOf(members, members.length === group.length, cases);
    return {
      ...withoutAdvice(judged),
      answer,
      ...advice,
      covered: false,
      basis: null,
      ...(judged.wrongClock && { wrongClock: undefined }),
      missing: [],
      knownAt: dates.at(-1) ?? judged.knownAt,
      group,
    };
  }
  const missing = [...new Set(group.flatMap((member) => member.missing))];
  const knownAt = members
    .map(({ judged }) => judged.doubts.asOf ?? judged.knownAt)
    .reduce((a, b) => (a < b ? a : b));
  const withoutInterlock = members.some(({ judged }) => judged.withoutInterlock);
  const basis = weakestBasis(group.map((member) => member.basis));
  return {
    ...maker.judged,
    answer: coveredAnswer(missing, withoutInterlock),
    withoutInterlock,
    basis,
    ...wrongClockBeside(
      basis,
      given.flatMap(({ asked }) => doubtsOfDevice(asked)),
    ),
    missing,
    knownAt,
    group,
  };
}

/** Which further evidence could change the answer is a question about the whole group, and not about the device that gives the reason. */
const withoutAdvice = ({
  askAgainAt: _at,
  isOfAnotherMoment: _other,
  assumesOwnBracket: _own,
  ...parts
}: JudgedMoment): JudgedMoment => parts;

/** Whether the device counts as closed only because its evidence shows no later audit certificate. */
const isClosedSoFar = ({ state, missing }: GroupMember): boolean =>
  state === 'closed' && missing.includes('nextAudit');

/** The answer if it is not a yes, and the answer of the device whose evidence gives the reason. */
function objectionOf(
  members: readonly JudgedMember[],
  isComplete: boolean,
  cases: readonly DeviceCase[],
): Pick<JudgedMoment, 'answer' | 'askAgainAt' | 'isOfAnotherMoment' | 'assumesOwnBracket'> &
  Pick<JudgedMember, 'judged'> {
  const open = members.filter(({ state }) => state !== 'closed');
  const answering = (answer: Answer) => [...open, ...members].find(({ judged }) => judged.answer === answer);
  const altered = answering('altered');
  if (altered !== undefined) return { answer: 'altered', judged: altered.judged };
  const objects = ({ judged }: JudgedMember): boolean =>
    judged.answer === 'no' || judged.askAgainAt !== undefined;
  const objector = isComplete && open.every(objects) ? [...open, ...members].find(objects) : undefined;
  // A device that is closed only as far as its evidence goes may have been certified again, just as one that is stopped.
  const withoutNo = members.filter(({ judged }) => judged.answer !== 'no');
  const unproven =
    withoutNo.length === members.length
      ? members
      : withoutNo.filter((member) => member.state !== 'closed' || isClosedSoFar(member));
  const [awaited] = cases.flatMap((asked) => {
    const member = unproven.find(({ device }) => device === asked.evidence.device);
    if (objector === undefined || member === undefined) return [];
    const needed = evidenceNeededForNo(asked);
    return needed.askAgainAt === undefined ? [] : { judged: member.judged, ...needed };
  });
  if (objector !== undefined && awaited === undefined) {
    const isAssumed = unproven.length > 0 || open.some(({ judged }) => judged.assumesOwnBracket === true);
    return { answer: 'no', judged: objector.judged, ...(isAssumed && { assumesOwnBracket: true }) };
  }
  const inDoubt = open.filter(({ judged }) => judged.doubts.standing.length > 0);
  const doubted = inDoubt.find(({ judged }) => judged.doubts.awaitsDecision !== true) ?? inDoubt[0];
  if (doubted !== undefined) return { ...awaited, answer: 'inDoubt', judged: doubted.judged };
  const unclear = open.find(({ state }) => state === 'notCleared') ?? answering('notShown') ?? members[0];
  return { answer: 'notShown', ...(awaited ?? { judged: (unclear as JudgedMember).judged }) };
}

/**
 * Whether the unit is registered for this device too does not matter here: a host may use a new unit before that.
 * @param isSettled the evidence of the group is from after the settlement
 */
function clearanceOf(asked: DeviceCase, isSettled: boolean): Clearance {
  const findings = findingsAbout(asked, []);
  const { standing } = findings;
  const parts = periodsOf(asked).map((moment): Clearance => {
    const closure = closureDuring(asked.evidence, moment);
    if (closure !== null)
      return { state: 'closed', missing: closure === 'proven' ? [] : ['nextAudit'], basis: null };
    const { covered, missing, basis } = judgeDevice({ ...asked, moment, signer: null });
    return { state: covered ? 'vouched' : 'notCleared', missing, basis };
  });
  if (standing.length > 0 || parts.some((part) => part.state === 'notCleared'))
    return { state: 'notCleared', missing: [], basis: null };
  const missing = new Set([...parts.flatMap((part) => part.missing), ...missingByDoubts(findings)]);
  if (isSettled && isOlderThan(findings, settlesAt(asked.moment, null))) missing.add('doubts');
  return parts.every((part) => part.state === 'closed')
    ? { state: 'closed', missing: [...missing], basis: null }
    : { state: 'vouched', missing: [...missing], basis: weakestBasis(parts.map(({ basis }) => basis)) };
}

/** The moment, divided where the interlock may have opened or closed, so that a host that starts or ends does not spoil the others' tokens. */
export function periodsOf({ evidence, moment: { earliest, latest } }: DeviceCase): readonly TaiInterval[] {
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

/**
 * Whether the interlock was closed. A stop or a failed audit does not show that, because the device may not have heard of it.
 * @returns `soFar` if the evidence ends before the moment does, so that a later certificate may be missing
 */
function closureDuring(evidence: Evidence, moment: TaiInterval): 'proven' | 'soFar' | null {
  const { passes, lapses, acknowledgements, standings } = evidence;
  if (lapseDuring(lapses, moment) !== null) return 'proven';
  const earlier = passes.filter(({ issued }) => issued <= moment.latest);
  const last = earlier.at(-1);
  if (last === undefined ? lapses.length === 0 : last.tokenAudit !== null) return null;
  if (
    last !== undefined &&
    acknowledgements.some(({ order, time }) => order > last.leaf && time <= moment.earliest)
  ) {
    const { after } = auditsAround(passes, moment);
    if (lapses.some(({ until, certificates }) => until >= moment.latest && certificates === last.number))
      return 'proven';
    return after === null ? 'soFar' : isUnbroken(passesBetween(evidence, last, after)) ? 'proven' : null;
  }
  const hasEnded = earlier.every(({ leaseEnd }) => leaseEnd < moment.earliest);
  return hasEnded && standings.every(({ time }) => time < moment.latest) ? 'soFar' : null;
}
