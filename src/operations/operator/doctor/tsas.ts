/**
 * Answers the first question of `taactl doctor`: are the TSAs served, and could each site audit them if another site failed? The nodes wait
 * half a minute before they report a loss of service. So this file applies their rule (src/reporting/diagnosis/service-loss.ts) itself, and
 * reports the loss as soon as no TSA may issue.
 */

import { isLeader } from '../../cluster-client/answers.js';
import type { Device } from '../../cluster-client/device-summary.js';
import { tallyOf } from '../../cluster-client/device-troubles.js';
import type { Status } from '../../cluster-client/messages.js';
import type { Language } from '#base/language.js';
import { NS_PER_MS } from '#base/time/types.js';
import { isUnreachable } from '#platform/wire/peers/reach-tally.js';
import { findServiceLoss, turnsDown, type LastLease } from '#reporting/diagnosis/service-loss.js';
import { found, isOneOf, restatingTitle, type DoctorFinding } from './finding.js';
import { someNames } from './tsa-names.js';
import { shutDownsIn } from './reported.js';

export const leasesUnknown: DoctorFinding = {
  ...found('noLeaderAnswer', null, {
    en: 'only a leader surely knows which TSAs have a lease',
    ja: 'どの TSA がリースを持っているかを確認できません',
  }),
  area: 'tsas',
};
export const tsasUnlisted: DoctorFinding = {
  ...found('noAnswer', null, {
    en: 'no node lists the TSAs',
    ja: 'どのノードからも、TSA の一覧を取得できません',
  }),
  area: 'tsas',
};

const tallyTexts = {
  en: {
    unlisted: 'not known',
    noTime: 'not known while no clock serves time',
    issuing: (some: number, all: number) => `${some} of ${all} may issue`,
    passing: (some: number, all: number) => `${some} of ${all} passed by token`,
    auditedOnly: (count: number) => `${count} audited without a lease`,
    unknown: (count: number) => `${count} not known from here`,
    none: 'none in service',
    separator: '; ',
  },
  ja: {
    unlisted: '不明',
    noTime: '不明（時刻を提供している時計がありません）',
    issuing: (some: number, all: number) => `${all} 台中 ${some} 台が発行可`,
    passing: (some: number, all: number) => `トークンによる時刻監査は ${all} 台中 ${some} 台が合格`,
    auditedOnly: (count: number) => `${count} 台は時刻監査のみ（リースなし）`,
    unknown: (count: number) => `${count} 台はこの端末から確認不可`,
    none: '運用中の TSA なし',
    separator: '、',
  },
} as const;

/** For example, `11 of 12 may issue`. */
export function tsaSummary(devices: readonly Device[] | null, language: Language): string {
  const say = tallyTexts[language];
  if (devices === null) return say.unlisted;
  const { interlocked, byToken, auditedOnly, unknown, isCountable } = tallyOf(devices);
  if (!isCountable) return say.noTime;
  const parts = [
    interlocked.all > 0 && say.issuing(interlocked.issuing, interlocked.all),
    byToken.all > 0 && say.passing(byToken.passing, byToken.all),
    auditedOnly > 0 && say.auditedOnly(auditedOnly),
    unknown > 0 && say.unknown(unknown),
  ];
  return parts.filter(Boolean).join(say.separator) || say.none;
}

/** Whether some TSAs need a lease, and it is certain that none has one. */
export function mayNoneIssue(devices: readonly Device[]): boolean {
  const { interlocked, unknown } = tallyOf(devices);
  return interlocked.all > 0 && interlocked.issuing === 0 && unknown === 0;
}

/** The states of a TSA that lacks nothing but a new lease. A TSA that is stopped, suspended or failing has a state of its own. */
const lacksLease = ({ state, retired, retirementProposed, lastLeaseS }: Device): boolean =>
  (state === 'expired' || state === 'silent') && !retired && !retirementProposed && lastLeaseS !== null;

const isTurnedDown = ({ state, evidenceGap }: Device): boolean =>
  state === 'expired' && turnsDown(evidenceGap);

/** A device knows only the age of its lease, so any instant can stand for the present. This one is later than every age. */
const NOW = 2n ** 62n;

function leaseOf(device: Device): LastLease {
  const toNs = (seconds: number): bigint => BigInt(Math.round(seconds * 1000)) * NS_PER_MS;
  const { certificate } = device;
  const leaseS = device.lastLeaseS ?? 0;
  // While no clock serves time, an age is not known, but the lease that has ended gives its least value.
  const ageS = certificate === null ? 0 : (certificate.ageS ?? leaseS);
  const from = NOW - toNs(ageS);
  const end = from + toNs(leaseS);
  // The state says that the lease has ended, whatever the rounding says.
  return { from, until: end < NOW ? end : NOW - 1n, isTurnedDown: isTurnedDown(device) };
}

/**
 * The loss of service that the nodes are about to report, if no TSA may issue.
 * @param devices without those that their owners have shut down
 * @param best the status of the node that has listed them
 */
export function lapseFindings(devices: readonly Device[], best: Status): readonly DoctorFinding[] {
  const { othersEndedBefore } = shutDownsIn(best);
  const { interlocked, isCountable } = tallyOf(devices);
  // A closed TSA does not issue, but its lease shows that the TAA serves.
  const hasLease = interlocked.issuing > 0 || devices.some(({ state }) => state === 'closed');
  if (!isCountable || hasLease || othersEndedBefore) return [];
  const isDismissed = best.notes.some(({ subject }) => subject === 'SERVICE_LOSS_DISMISSED');
  // Only the nodes know which TSAs a dismissal covers. Their own report decides then.
  const mayBeExcused = (one: Device): boolean => isDismissed && (one.state === 'silent' || isTurnedDown(one));
  const lapsed = devices.filter(lacksLease).filter((one) => !mayBeExcused(one));
  if (findServiceLoss(lapsed.map(leaseOf), NOW) === null) return [];
  const names = lapsed.map(({ name }) => name);
  return [
    found('SERVICE_LOST', null, {
      en: `SERVICE_LOST: no TSA may issue, and no lease was renewed for ${someNames(names)}`,
      ja: `発行できる TSA がありません。${someNames(names, 'ja')} のリースが更新されていません`,
    }),
  ];
}

/** Whether the leader's figures rule out a loss of service, which needs more TSAs without a lease than with one. */
function provesService(best: Status): boolean {
  if (!isLeader(best) || best.service === null) return false;
  const { expected, leased } = best.service;
  return leased > 0 && 2 * leased >= expected;
}

/**
 * A node that is cut off cannot see the TSAs come back, so it keeps SERVICE_LOST. Its report is left out if the leader proves it outdated.
 * The leader's own report stays until the leader calls it off.
 */
export function withoutEndedLoss(
  findings: readonly DoctorFinding[],
  best: Status | undefined,
): readonly DoctorFinding[] {
  if (best === undefined || !provesService(best)) return findings;
  return findings.filter((finding) => !isOneOf(finding, 'SERVICE_LOST') || finding.node === best.node);
}

/** The nodes that no connected TSA has reached, although too few have failed to call them unreachable. */
export const untriedNodes = ({ service }: Status): readonly string[] =>
  service === null || service.connected === 0
    ? []
    : service.reach
        .filter((counts) => counts.reached === 0 && !isUnreachable(counts, service.connected))
        .map(({ node }) => node);

/** The note names no total: the nodes leave out stopped and failing TSAs, so their total would differ from that of `tsaSummary`. */
const withoutLease = (count: number): DoctorFinding =>
  found('withoutLease', null, {
    en:
      count === 1
        ? 'one TSA should have a lease, but has none'
        : `${count} TSAs should have a lease, but have none`,
    ja: `リースがあるはずの TSA のうち、${count} 台が発行できません`,
  });

/**
 * A TSA that is switched off, or that may not connect to some site, is its owner's choice, and so only a note.
 * @param best the leader's answer, if there is one
 */
export function tsaFindings(best: Status): readonly DoctorFinding[] {
  const { service } = best;
  if (!isLeader(best) || service === null) return [leasesUnknown];
  const { expected, leased, connected, reach } = service;
  return [
    ...untriedNodes(best).map((node) =>
      found('nodeUntried', node, restatingTitle('no TSA reports that it can reach this node')),
    ),
    ...(leased === expected || best.warningSubjects.includes('SERVICE_LOST')
      ? []
      : [withoutLease(expected - leased)]),
    ...reach
      .filter((counts) => isUnreachable(counts, connected))
      .map(({ node, failed }) =>
        found('unreachable', node, {
          en: `${failed} of ${connected} connected TSAs did not reach this node at their last try, so it does not count as a reserve`,
          ja: `接続中の TSA ${connected} 台のうち ${failed} 台が接続できなかったため、このノードは切り替え先として数えません`,
        }),
      ),
  ];
}
