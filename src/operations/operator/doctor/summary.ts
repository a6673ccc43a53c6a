/** What `taactl status`, `taactl doctor` and the console tell a person: one verdict, and one message for each cause. */

import type { FindingName } from '#reporting/diagnosis/catalogue.js';
import type { ServiceVerdict } from '#reporting/diagnosis/verdicts.js';
import type { Device } from '../../cluster-client/device-summary.js';
import { troublesOf, type DeviceTrouble } from '../../cluster-client/device-troubles.js';
import { servesTime, surveyOf, type Survey } from '../../cluster-client/survey.js';
import { stateOf, type Finding } from './finding.js';
import { diagnose, valuesOf, type Observations } from './findings.js';
import { fold, isOneOf, lostNode, votersIn, type Cause } from './folding.js';
import { shutDownTsas, withTsaNames } from './tsa-names.js';

export interface Situation extends Observations {
  /** Null if no node has listed them. */
  readonly devices: readonly Device[] | null;
  /** Those in force. */
  readonly interruptions: readonly { readonly scope: string }[];
}

export interface Summary {
  readonly verdict: ServiceVerdict;
  /** Every finding, for scripts and `-o wide`. */
  readonly findings: readonly Finding[];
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

const hasLapsed = ({ state }: Device): boolean =>
  ['silent', 'expired', 'uncertified', 'outdated'].includes(state);

/** Under these verdicts every lease ends, through no fault of a TSA. */
const outages: readonly ServiceVerdict[] = ['minority', 'noMajority', 'closed', 'noTime', 'impaired'];

export function summarise(situation: Situation): Summary {
  const [findings, survey] = [diagnose(situation), surveyIn(situation)];
  const devices = situation.devices ?? [];
  const shutDown = shutDownTsas(findings.filter(({ node }) => node === survey?.best.node));
  const running = devices.filter((one) => !(hasLapsed(one) && shutDown.includes(one.name)));
  const { expected = 0, leased = 0 } = survey?.best.service ?? {};
  // The messages about those TSAs name them, where the note only counts them.
  const areNamed = devices.filter(hasLapsed).length >= expected - leased;
  const causes = withTsaNames(fold(findings, situation), devices).filter(
    (cause) => !(areNamed && cause.state === 'note' && isOneOf(cause, 'withoutLease')),
  );
  const verdict =
    survey === null
      ? 'noAnswer'
      : verdictOf(survey, situation, { findings, causes, troubles: troublesOf(running) });
  const isExplained = outages.includes(verdict) || findings.some((one) => isOneOf(one, 'SERVICE_LOST'));
  return {
    verdict,
    findings,
    causes,
    troubles: troublesOf(running.filter((one) => !(isExplained && hasLapsed(one)))),
  };
}

function verdictOf(
  survey: Survey,
  { devices, interruptions }: Situation,
  { findings, causes, troubles }: Omit<Summary, 'verdict'>,
): ServiceVerdict {
  const { seen, best, isImpaired } = survey;
  const has = (kind: FindingName): boolean => findings.some((one) => isOneOf(one, kind));
  const [leader, voters] = [leaderOf(survey), votersIn(best)];
  const isMinority =
    2 * seen.filter(({ node }) => voters.includes(node)).length <= voters.length && voters.length > 0;
  if (leader === null || causes.some((cause) => lostNode(cause) === leader))
    return isMinority ? 'minority' : 'noMajority';
  // The nodes report a loss only after a delay, and only while they have a leader. A silent TSA may be switched off.
  const isNoneLeased =
    best.service?.leased === 0 &&
    best.service.expected > 0 &&
    troubles.some((one) => 'state' in one && one.state === 'expired');
  const gravestFirst: readonly (readonly [ServiceVerdict, boolean])[] = [
    ['closed', has('CLUSTER_CLOSED')],
    ['noTime', !seen.some(({ clock }) => servesTime(clock))],
    ['interrupted', interruptions.some(({ scope }) => scope === 'all')],
    ['notServed', has('SERVICE_LOST') || isNoneLeased],
    ['impaired', isImpaired],
    ['partlySeen', isMinority],
    ['holdover', !seen.some(({ clock }) => clock.state === 'CLOCK_STATE_SYNCHRONISED')],
    ['fragile', has('criticalSites')],
    ['attention', stateOf(findings) === 'problem'],
    ['tsas', troubles.length > 0],
    ['unchecked', stateOf(findings) === 'notChecked' || devices === null],
    ['fragileByDesign', has('criticalSitesByDesign')],
  ];
  return gravestFirst.find(([, holds]) => holds)?.[0] ?? 'well';
}
