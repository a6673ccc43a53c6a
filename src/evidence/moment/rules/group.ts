/**
 * The rules that give one answer for the devices that share a time-stamping unit. Any member may have made the token, so a Yes needs proof
 * that no member made a bad token (./member.ts), and a No needs every member to be ruled out as the maker of a good token. ./index.ts has
 * the order of the rules, and ../group.ts gathers the facts that they read.
 */

import type { Missing } from './answer.js';
import type { GroupMember } from '../group.js';
import type { JudgedMoment } from '../index.js';
import type { NeededEvidence } from '../objections/premature-no.js';
import { coveredAnswer, type Decision } from './device.js';

/** A member whose evidence is given. */
export interface GivenMember extends GroupMember {
  /** The answer from its evidence alone, by ./device.ts. */
  readonly judged: JudgedMoment;
  /** Null if its evidence is good enough for a No: see `DeviceFacts`. It is a function, because most tokens never need it. */
  readonly neededForNo: () => NeededEvidence | null;
  /** Its evidence may lack a change of its units or partners. */
  readonly mayBeOfUnknownDevice: boolean;
  /** The position of its files among those of the members. */
  readonly position: number;
}

export interface GroupFacts {
  /** At least one, sorted by id. */
  readonly members: readonly GivenMember[];
  /** Whether the evidence of every device of the group is given. */
  readonly areAllGiven: boolean;
  /** What the evidence of the members lacks to make their states final. */
  readonly missing: readonly Missing[];
  /** Whether any member is audited by token. */
  readonly withoutInterlock: boolean;
}

export interface GroupDecision extends Decision {
  /** The member whose evidence gives the reason. */
  readonly decider: GivenMember;
}

/**
 * One member has a Yes or Provisional of its own, and every other member is vouched for or was closed.
 *
 * Example: host A passed at 09:59:30 and 10:00:30, and its standby has never been started. Three days later, the answer is Yes.
 */
export function allCleared(facts: GroupFacts): GroupDecision | null {
  const { members, areAllGiven, missing, withoutInterlock } = facts;
  if (!areAllGiven || members.some(({ state }) => state === 'notCleared')) return null;
  const covered = members.filter(({ judged }) => judged.covered);
  // A member without interlock gives the reason, because the answer is then without interlock.
  const decider = covered.find(({ judged }) => judged.withoutInterlock) ?? covered[0];
  return decider === undefined ? null : { answer: coveredAnswer(missing, withoutInterlock), decider };
}

/**
 * A wrong signature is wrong whichever member made the token.
 *
 * Example: somebody has forged the signature of a pair's token. The answer is Altered.
 */
export function alteredForOne({ members }: GroupFacts): GroupDecision | null {
  const decider = openFirst(members).find(({ judged }) => judged.answer === 'altered');
  return decider === undefined ? null : { answer: 'altered', decider };
}

/**
 * One member answers No, and every other member answers No or was closed. A member that is closed only so far counts only if the program
 * has just searched the log.
 *
 * Example: host A was stopped at 09:59:20, and its standby last passed at 09:56. The cluster's answer at 10:10 is No.
 */
export function noForAll(facts: GroupFacts): GroupDecision | null {
  const decider = openFirst(facts.members).find(saysNo);
  if (decider === undefined || !pointsToNo(facts) || awaitedMember(facts) !== undefined) return null;
  return { answer: 'no', decider };
}

/**
 * A doubt about a member that may have made the token is a doubt about the token. If better evidence could still show a No, the answer
 * says so.
 *
 * Example: host A is sound, but the key of its running partner was reported stolen. The answer is In doubt.
 */
export function doubtAboutOne(facts: GroupFacts): GroupDecision | null {
  const doubted = facts.members.filter(isOpen).filter(({ judged }) => judged.doubts.inForce.length > 0);
  // A doubt in force gives the reason, rather than one that is only proposed.
  const decider = doubted.find(({ judged }) => judged.doubts.awaitsDecision !== true) ?? doubted[0];
  if (decider === undefined) return null;
  return { answer: 'inDoubt', decider, ...awaitedMember(facts)?.neededForNo() };
}

/**
 * The evidence points to a No, but that of one member may be incomplete. The answer names the prohibition.
 *
 * Example: host A was stopped at 09:59:20, and the bracket of its standby was fetched at 09:59:40. The standby may have started since, so
 * the answer is Not shown.
 */
export function prematureNoForAll(facts: GroupFacts): GroupDecision | null {
  const awaited = awaitedMember(facts);
  const decider = openFirst(facts.members).find(isForbidden);
  if (awaited === undefined || decider === undefined) return null;
  return { answer: 'notShown', decider, ...awaited.neededForNo() };
}

/**
 * Otherwise the token may be good or bad, depending on which member made it.
 *
 * Example: host A is sound. Its partner passed at 09:59:20, and was stopped at 09:59:40 without acknowledging the stop. The answer is Not
 * shown.
 */
export function unclearMaker({ members }: GroupFacts): GroupDecision {
  const decider =
    members.find(({ state }) => state === 'notCleared') ??
    openFirst(members).find(({ judged }) => judged.answer === 'notShown') ??
    members[0];
  return { answer: 'notShown', decider: decider as GivenMember };
}

const isOpen = ({ state }: GivenMember): boolean => state !== 'closed';

/** A member that lacks `nextAudit` is closed only so far: its evidence may lack a later audit certificate. */
const isProvenClosed = ({ state, missing }: GivenMember): boolean =>
  state === 'closed' && !missing.includes('nextAudit');

const saysNo = ({ judged }: GivenMember): boolean => judged.answer === 'no';

/** Whether the member answers No, or would if its evidence were complete. */
const isForbidden = (member: GivenMember): boolean => saysNo(member) || member.judged.mayBeForbidden === true;

/** A member that may have made the token gives a better reason than one that was closed. */
const openFirst = (members: readonly GivenMember[]): readonly GivenMember[] => [
  ...members.filter(isOpen),
  ...members.filter((member) => !isOpen(member)),
];

/** The evidence *points to a No* if all members are given, one is forbidden, and each is forbidden or closed. */
const pointsToNo = ({ members, areAllGiven }: GroupFacts): boolean =>
  areAllGiven && members.some(isForbidden) && members.filter(isOpen).every(isForbidden);

/**
 * The member whose evidence is not good enough for the No to which the evidence points. One whose evidence is too old or of
 * another moment comes first, because the reader can mend that.
 */
function awaitedMember(facts: GroupFacts): GivenMember | undefined {
  if (!pointsToNo(facts)) return undefined;
  const { members } = facts;
  // Until one member says No, the better evidence of any member may bring that No.
  const undecided = members.some(saysNo) ? members.filter(mayHaveIssued) : members;
  const awaited = undecided
    .toSorted((a, b) => a.position - b.position)
    .filter(({ neededForNo }) => neededForNo() !== null);
  return awaited.find(({ neededForNo }) => neededForNo()?.askAgainAt !== undefined) ?? awaited[0];
}

/** Whether a record that the evidence lacks would have let the member issue, or would have given the key to another device. */
const mayHaveIssued = (member: GivenMember): boolean =>
  !saysNo(member) && (!isProvenClosed(member) || member.mayBeOfUnknownDevice);
