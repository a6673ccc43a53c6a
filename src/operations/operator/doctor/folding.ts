/**
 * Sorts the findings of `taactl doctor` into causes and their consequences, so that one cause gives one message. For example, a node that
 * is down explains the broken links to that node. A finding stays on its own unless a rule here names it, and a problem is never folded
 * under a note. The rules read only the fields of a finding, never its sentence.
 */

import type { LinkFault, PeerFault } from '#platform/wire/facts/findings.js';
import { absenceTexts, withoutMajority, type Absence } from '#reporting/diagnosis/absences.js';
import type { FindingName } from '#reporting/diagnosis/catalogue.js';
import { bestView, isLeader } from '../../cluster-client/answers.js';
import { servesTime } from '../../cluster-client/survey.js';
import type { Status } from '../../cluster-client/messages.js';
import { absenceOf } from './absences.js';
import { found, isOneOf, nodeWords, type DoctorFinding } from './finding.js';
import { valuesOf, type Observations } from './findings.js';

export interface Cause extends DoctorFinding {
  /** Set if a whole node is missing. Title and remedy then name that node. */
  readonly absence?: Absence;
  readonly consequences: readonly DoctorFinding[];
}

type Candidate = Omit<Cause, 'consequences'>;
type Rule = (effect: DoctorFinding, cause: Candidate, seen: Observations) => boolean;

export const votersIn = (view: Status | undefined): readonly string[] =>
  view?.nodes.flatMap(({ node, kind, inForce }) => (inForce && kind !== 'standby' ? node : [])) ?? [];

/** The node that is missing in the cluster, and not only from here. */
export const lostNode = ({ absence, node }: Candidate): string | null =>
  absence === undefined || absence === 'hidden' ? null : node;

const isOfKind = ({ kind }: DoctorFinding, ...kinds: readonly (LinkFault | PeerFault)[]): boolean =>
  kinds.some((one) => one === kind);

const ofSilence: Rule = (effect, cause, { statuses }) =>
  isOneOf(cause, 'UNREACHABLE') &&
  (isOneOf(effect, 'noAnswer')
    ? effect.node === cause.node
    : isOneOf(effect, 'noLeaderAnswer') && bestView(statuses)?.leader === cause.node);

const ofLostNode: Rule = (effect, cause, { statuses }) => {
  const node = lostNode(cause);
  if (node === null) return false;
  // If a peer refuses a node, as for its certificate, no other finding says why.
  if (isOneOf(effect, 'link', 'linkUntried'))
    return effect.names.includes(node) && !isOfKind(effect, 'refused');
  // The TSAs use another port, which a cut between the peers leaves open.
  if (isOneOf(effect, 'unreachable', 'nodeUntried'))
    return effect.node === node && cause.absence !== 'cutOff' && cause.absence !== 'unconnected';
  if (!isOneOf(effect, 'NO_QUORUM')) return false;
  const voters = votersIn(bestView(statuses));
  const lost = statuses.filter(
    (answer) => voters.includes(answer.node) && ![null, 'hidden'].includes(absenceOf(answer, statuses)),
  );
  return effect.node === node || (voters.includes(node) && 2 * lost.length >= voters.length);
};

/** The verdict says that no further site may fail; what the reader needs is the part that has failed. */
const ofWeakVoter: Rule = (effect, cause, { statuses }) =>
  isOneOf(effect, 'criticalSites') &&
  votersIn(bestView(statuses)).includes(cause.node ?? '') &&
  (lostNode(cause) !== null ||
    isOneOf(cause, 'link') ||
    valuesOf(statuses).some(
      ({ node, impairments }) => node === cause.node && impairments.includes(cause.code),
    ));

/** Whether the finding is about a link that fails to carry the messages of consensus. */
const isBrokenLink = (finding: DoctorFinding): boolean =>
  isOneOf(finding, 'link') &&
  isOfKind(finding, 'passesNothing', 'losesLargeMessages', 'unsteady', 'sharedName');

const isReverseOf = (effect: DoctorFinding, cause: DoctorFinding): boolean =>
  isBrokenLink(cause) &&
  cause.kind === effect.kind &&
  effect.node !== cause.node &&
  effect.names.toReversed().join() === cause.names.join();

/** A broken link explains the same fault in the other direction, the node's alarm about it, and the silence of the peer. */
const ofBrokenLink: Rule = (effect, cause) =>
  isBrokenLink(cause) &&
  (isReverseOf(effect, cause) ||
    (isOneOf(effect, 'LINK_BROKEN') && effect.node === cause.node) ||
    (isOfKind(effect, 'unheard') && effect.names.join() === cause.names.join()));

const clockRefusals = [
  ...(['CLOCK_NOT_SYNCHRONISED', 'CLOCK_OUT_OF_TOLERANCE', 'CLOCK_DISRUPTED'] as const),
  ...(['CLOCK_QUARANTINED', 'CLOCK_DISPUTED'] as const),
];

const atOneNode: readonly (readonly [causes: readonly FindingName[], effects: readonly FindingName[]])[] = [
  [['NO_QUORUM'], ['noLeaderAnswer', 'NOT_PUBLISHED', 'WORK_STALLED']],
  [['DISK_STALLED'], ['DISK_SLOW', 'NOT_PUBLISHED', 'WORK_STALLED']],
  [clockRefusals, ['clockState', 'quarantined', 'CLOCK_STATE']],
  [['CLOCK_REFERENCE_JUMPED'], ['longHoldover', 'CLOCK_NOT_SYNCHRONISED', 'CLOCK_DISRUPTED']],
];

const ofSameNode: Rule = (effect, cause) =>
  effect.node === cause.node &&
  atOneNode.some(([causes, effects]) => isOneOf(cause, ...causes) && isOneOf(effect, ...effects));

/** Only a link from a node that runs explains a lost quorum here: one missing node of three does not. */
const ofLastLink: Rule = (effect, cause, { statuses }) =>
  isOneOf(effect, 'NO_QUORUM') &&
  isBrokenLink(cause) &&
  [null, cause.node].includes(effect.node) &&
  cause.names.every((name) => valuesOf(statuses).some(({ node, leader }) => node === name && leader === ''));

/** A node loses its leader with the link to that leader, even while the other nodes go on. */
const ofLinkToLeader: Rule = (effect, cause, { statuses }) =>
  isOneOf(effect, 'NO_QUORUM') &&
  isBrokenLink(cause) &&
  cause.names.includes(effect.node ?? '') &&
  valuesOf(statuses).some(
    (view) => isLeader(view) && view.node !== effect.node && cause.names.includes(view.node),
  );

/** The finding about the holdover leads, because it says both that the reference is silent and how much time is left. */
const ofOutage: Rule = (effect, cause, { clocks }) =>
  isOneOf(cause, 'longHoldover') &&
  isOneOf(effect, 'sourceUnusable') &&
  effect.node === cause.node &&
  valuesOf(clocks.filter(({ node }) => node === cause.node))
    .flatMap(({ sources }) => sources)
    .some(({ name, role }) => role === 'reference' && name === effect.source);

/** Every lease ends while no clock serves time. The advice for a lost service, to check the TSAs' network, would mislead then. */
const ofNoTime: Rule = (effect, cause, { clocks }) =>
  isOneOf(effect, 'SERVICE_LOST') && isOneOf(cause, ...clockRefusals) && !valuesOf(clocks).some(servesTime);

/** Two clocks must date a checkpoint. The advice for a missing checkpoint, to check links and disks, would mislead without them. */
const ofUndatedCheckpoint: Rule = (effect, cause, { clocks }) =>
  isOneOf(effect, 'NOT_PUBLISHED') &&
  isOneOf(cause, ...clockRefusals) &&
  valuesOf(clocks).filter(servesTime).length < 2;

/** The first rule that finds a cause wins. */
const rules = [
  ofSilence,
  ofLostNode,
  ofBrokenLink,
  ofLastLink,
  ofLinkToLeader,
  ofSameNode,
  ofOutage,
  ofNoTime,
  ofUndatedCheckpoint,
  ofWeakVoter,
];

/** A missing node comes first, in the place of its `UNREACHABLE`. */
function withAbsences(findings: readonly DoctorFinding[], { statuses }: Observations): readonly Candidate[] {
  const absent = statuses.flatMap((answer): readonly Candidate[] => {
    const { node } = answer;
    const absence = absenceOf(answer, statuses);
    if (absence === null) return [];
    const finding =
      'error' in answer
        ? { ...found('UNREACHABLE', node, nodeWords(answer.error.detail)), code: answer.error.reason }
        : found('PEER_UNREACHABLE', node);
    return [{ ...finding, ...absenceTexts(node)[absence], absence, names: [] }];
  });
  const isReplaced = (one: DoctorFinding): boolean =>
    isOneOf(one, 'UNREACHABLE') && absent.some(({ node }) => node === one.node);
  return [...absent, ...findings.filter((one) => !isReplaced(one))];
}

export function fold(findings: readonly DoctorFinding[], seen: Observations): readonly Cause[] {
  const all = withAbsences(findings, seen);
  const problems = all.filter(({ state }) => state === 'problem');
  const parents = new Map<Candidate, Candidate>();
  const rootOf = (one: Candidate): Candidate => {
    const parent = parents.get(one);
    return parent === undefined ? one : rootOf(parent);
  };
  for (const effect of all.toReversed()) {
    // The two directions of a link explain each other, and one of them must remain.
    const [cause] = rules.flatMap((rule) =>
      problems.filter((one) => rule(effect, one, seen) && rootOf(one) !== effect),
    );
    if (cause !== undefined) parents.set(effect, cause);
  }
  return all
    .filter((one) => !parents.has(one))
    .map((cause) =>
      completed({ ...cause, consequences: all.filter((one) => one !== cause && rootOf(one) === cause) }),
    );
}

/** Adds what the reader would otherwise learn only from a consequence. */
function completed(cause: Cause): Cause {
  const { consequences, remedy } = cause;
  if (
    cause.absence !== undefined &&
    consequences.some((one) => isOneOf(one, 'NO_QUORUM') && one.node === null)
  )
    return {
      ...cause,
      remedy: { en: `${remedy.en}\n${withoutMajority.en}`, ja: `${remedy.ja}\n${withoutMajority.ja}` },
    };
  if (!consequences.some((one) => isReverseOf(one, cause))) return cause;
  const message = `${cause.message}. The other direction has the same fault`;
  const { ja } = cause.detail;
  return { ...cause, message, detail: nodeWords(message, ja === '' ? '' : `${ja}。逆方向も同様です`) };
}
