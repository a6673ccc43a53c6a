/**
 * Turns the nodes' replies into what `taactl status`, `taactl doctor` and the console tell a person: one verdict about the service, and one
 * message for each cause. The verdict comes from the leases and the findings, and the choice of advice never changes it.
 */

import type { FindingName } from '#reporting/diagnosis/catalogue.js';
import type { ServiceVerdict } from '#reporting/diagnosis/verdicts.js';
import { isInLeapHoldover } from '../../cluster-client/clocks.js';
import type { Device } from '../../cluster-client/device-summary.js';
import { hasLapsed, tallyOf, troublesOf, type DeviceTrouble } from '../../cluster-client/device-troubles.js';
import { noAuditingClock, servesTime, surveyOf, type Survey } from '../../cluster-client/survey.js';
import { byArea, found, isOneOf, stateOf, type DoctorFinding } from './finding.js';
import { diagnose, valuesOf, type Observations } from './findings.js';
import { fold, lostNode, votersIn, type Cause } from './folding.js';
import { withTsaNames } from './tsa-names.js';
import { lapseFindings, leasesUnknown, mayNoneIssue, tsasUnlisted } from './tsas.js';
import { shutDownsIn } from './reported.js';

export interface Situation extends Observations {
  /** Null if no node has listed them. */
  readonly devices: readonly Device[] | null;
  /** Those in force. */
  readonly interruptions: readonly { readonly scope: string }[];
}

export interface Summary {
  readonly verdict: ServiceVerdict;
  /** No TSA may issue, although the verdict says that the service runs. For example, all TSAs are stopped or shut down. */
  readonly isIdle: boolean;
  /** Every finding, for scripts and `-o wide`. */
  readonly findings: readonly DoctorFinding[];
  readonly causes: readonly Cause[];
  /** What is wrong with single TSAs, unless a cause explains it. */
  readonly troubles: readonly DeviceTrouble[];
}

/** Null if no node has answered. */
export function surveyIn({ statuses, clocks }: Observations): Survey | null {
  const seen = statuses.flatMap((answer) => {
    const [clock] = valuesOf(clocks.filter(({ node }) => node === answer.node));
    return 'value' in answer && clock !== undefined ? { node: answer.node, status: answer.value, clock } : [];
  });
  const silent = statuses.filter((answer) => 'error' in answer);
  return seen.length === 0 ? null : surveyOf(seen, silent);
}

/** A node goes on naming a leader for a while after that leader has stepped down, or has lost its majority. */
export function leaderOf({ best, seen }: Survey): string | null {
  const views = [best, ...seen.map(({ status }) => status)];
  const hasNone = (name: string): boolean => views.some(({ node, leader }) => node === name && leader === '');
  const voters = votersIn(best);
  if (voters.length > 0 && 2 * voters.filter(hasNone).length >= voters.length) return null;
  return views.find(({ leader }) => leader !== '' && !hasNone(leader))?.leader ?? null;
}

/** Under these verdicts every lease ends, through no fault of a TSA. */
const outages: readonly ServiceVerdict[] = ['minority', 'noMajority', 'closed', 'noTime', 'impaired'];

/** These verdicts do not say that the service runs. */
export const stoppages: readonly ServiceVerdict[] = [...outages, 'noAnswer', 'interrupted', 'notServed'];

/** The problem that each of these verdicts states. The nodes usually report it, or a more exact one, but may do so a moment later. */
const outageFindings = {
  minority: 'NO_QUORUM',
  noMajority: 'NO_QUORUM',
  noTime: 'clockState',
} as const satisfies Partial<Record<ServiceVerdict, FindingName>>;
type Outage = keyof typeof outageFindings;

const has = (findings: readonly DoctorFinding[], kind: FindingName): boolean =>
  findings.some((one) => isOneOf(one, kind));

/** Adds what the verdict states to its area, so that no area is ok below a verdict that says otherwise. */
function withOutage(findings: readonly DoctorFinding[], outage: Outage | null): readonly DoctorFinding[] {
  if (outage === null) return findings;
  const stated = [found(outageFindings[outage], null), ...(outage === 'noTime' ? [] : [leasesUnknown])];
  const isTold = ({ area, state }: DoctorFinding): boolean =>
    findings.some((one) => one.area === area && one.state === state);
  return [...findings, ...stated.filter((one) => !isTold(one))];
}

export function summarise(situation: Situation): Summary {
  const diagnosed = diagnose(situation);
  const survey = surveyIn(situation);
  const devices = situation.devices ?? [];
  const shutDown = new Set(survey && shutDownsIn(survey.best).tsas);
  const running = devices.filter((one) => !(hasLapsed(one) && shutDown.has(one.name)));
  const outage = survey && outageOf(survey, situation, diagnosed);
  const hasLeader = survey !== null && (outage === null || outage === 'noTime');
  const findings = byArea([
    ...(hasLeader && !has(diagnosed, 'SERVICE_LOST') ? lapseFindings(running, survey.best) : []),
    ...(hasLeader && situation.devices === null ? [tsasUnlisted] : []),
    ...(outage === 'noTime' && !tallyOf(devices).isCountable ? [found('leasesUntimed', null)] : []),
    ...withOutage(diagnosed, outage),
  ]);
  const { expected = 0, leased = 0 } = survey?.best.service ?? {};
  // The messages about those TSAs name them, where the note only counts them.
  const areNamed = devices.filter(hasLapsed).length >= expected - leased;
  const isLost = has(findings, 'SERVICE_LOST');
  const causes = withTsaNames(fold(findings, situation), devices, valuesOf(situation.statuses)).filter(
    (cause) => !((areNamed || isLost) && cause.state === 'note' && isOneOf(cause, 'withoutLease')),
  );
  const verdict =
    survey === null
      ? 'noAnswer'
      : verdictOf(survey, situation, { outage, findings, troubles: troublesOf(running) });
  return {
    verdict,
    isIdle: !stoppages.includes(verdict) && mayNoneIssue(devices),
    findings,
    causes: outage === 'noTime' ? clocksFirst(causes) : causes,
    troubles: unexplainedTroubles(running, verdict, isLost),
  };
}

const clocksFirst = (causes: readonly Cause[]): readonly Cause[] => [
  ...causes.filter(({ area }) => area === 'clocks'),
  ...causes.filter(({ area }) => area !== 'clocks'),
];

/**
 * An outage explains why leases have ended, so nothing more is said about those TSAs. SERVICE_LOST only states that leases have ended.
 * It replaces the messages that say the same, but a gap, such as audits that are too slow, names the cause and stays.
 */
function unexplainedTroubles(
  devices: readonly Device[],
  verdict: ServiceVerdict,
  isLost: boolean,
): readonly DeviceTrouble[] {
  if (outages.includes(verdict)) return troublesOf(devices.filter((one) => !hasLapsed(one)));
  if (!isLost) return troublesOf(devices);
  return troublesOf(devices)
    .map((trouble) =>
      'gap' in trouble ? trouble : { ...trouble, devices: trouble.devices.filter((one) => !hasLapsed(one)) },
    )
    .filter((trouble) => trouble.devices.length > 0);
}

function seesMinority({ seen, best }: Survey): boolean {
  const voters = votersIn(best);
  return voters.length > 0 && 2 * seen.filter(({ node }) => voters.includes(node)).length <= voters.length;
}

/** Null if the cluster has a leader, and knows the time or no longer needs it. */
function outageOf(survey: Survey, situation: Situation, findings: readonly DoctorFinding[]): Outage | null {
  const leader = leaderOf(survey);
  if (leader === null || fold(findings, situation).some((cause) => lostNode(cause) === leader))
    return seesMinority(survey) ? 'minority' : 'noMajority';
  return !has(findings, 'CLUSTER_CLOSED') && noAuditingClock(survey, servesTime) ? 'noTime' : null;
}

function verdictOf(
  survey: Survey,
  { interruptions }: Situation,
  { outage, findings, troubles }: Pick<Summary, 'findings' | 'troubles'> & { readonly outage: Outage | null },
): ServiceVerdict {
  const gravestFirst: readonly (readonly [ServiceVerdict, boolean])[] = [
    ['closed', has(findings, 'CLUSTER_CLOSED')],
    ['interrupted', interruptions.some(({ scope }) => scope === 'all')],
    ['notServed', has(findings, 'SERVICE_LOST')],
    ['impaired', survey.isImpaired],
    ['partlySeen', seesMinority(survey)],
    [
      'holdover',
      noAuditingClock(survey, (clock) => clock.state === 'synchronised' || isInLeapHoldover(clock)),
    ],
    ['fragile', has(findings, 'criticalSites')],
    ['attention', stateOf(findings) === 'problem'],
    ['tsas', troubles.length > 0],
    ['unchecked', stateOf(findings) === 'notChecked'],
    ['fragileByDesign', has(findings, 'criticalSitesByDesign')],
  ];
  return outage ?? gravestFirst.find(([, holds]) => holds)?.[0] ?? 'well';
}
