/** Formats the result of reviewing a recovery, such as lost reports and affected devices, as text and as JSON. */

import { shellQuote } from '#base/safe-text.js';
import { hasFeature } from '#evidence/features.js';
import type { Json } from '../../../shared/output/output.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import {
  type DeviceFindings,
  type RecoveryFindings,
  second,
  lostPeriod,
  needsStopAgain,
  reasonToStopAgain,
} from '#operations/procedures/recovery/findings.js';
import { isEnterable, type Reentered, type Reentry } from '#operations/procedures/recovery/reentry.js';
import { removalFields } from '#operations/procedures/key-compromise.js';
import type { StoredStop } from '#operations/procedures/recovery/stored-stops.js';
import { utc } from '#operations/operator/time-text.js';
import { fingerprintOf } from '#operations/cluster-client/answers.js';
import type { ReleaseResult } from '#operations/procedures/recovery/release.js';

/** A prefix of the fingerprint, which `taactl key compromise` accepts. */
const short = (fingerprint: string): string => fingerprint.slice(0, 16);

export const lostReportsJson = (reports: readonly Reentry[]): Json =>
  reports.map((report) => ({ description: report.description, enterable: isEnterable(report) }));

/** The JSON has all lines. */
const MAX_LINES = 20;

const limited = (label: string, lines: readonly string[]): (readonly [string, string])[] => [
  ...lines.slice(0, MAX_LINES).map((line) => [label, line] as const),
  ...(lines.length > MAX_LINES
    ? [[label, `${lines.length - MAX_LINES} more; --output json lists all`] as const]
    : []),
];

const fileLines = (files: RecoveryFindings['unusedFiles']): string[] =>
  files.map(({ file, why }) => `${file}: ${why}`);

const unusedFields = ({ unusedFiles, uncomparedFiles }: RecoveryFindings) => [
  ...limited('NOT COMPARED', fileLines(uncomparedFiles)),
  ...limited('not used', fileLines(unusedFiles)),
];

export const PARTIAL_REENTRY =
  'the former users of a stolen key are not known yet, so no Yes is final; run taactl doubt enter once a node has the history and its index';

export const reenteredText = (
  findings: RecoveryFindings,
  { waiting, partial, unitsToRemove }: Reentered,
): string =>
  renderFields([
    ...(findings.lostReports.length + findings.uncomparedFiles.length === 0
      ? [['lost reports', 'none in these files'] as const]
      : []),
    ...findings.lostReports.map(
      (report) => [isEnterable(report) ? 'ordered' : 'NOT ENTERED', report.description] as const,
    ),
    ...waiting.map((leaf) => ['waits for approval', `taactl approval show ${leaf}`] as const),
    ...(partial ? [['PARTIAL', PARTIAL_REENTRY] as const] : []),
    ...removalFields(unitsToRemove),
    ...unusedFields(findings),
  ]);

export function findingsJson({ recovery, people, devices, lostReports, ...rest }: RecoveryFindings): Json {
  return {
    ...rest,
    // Keys of the JSON stay, because scripts read them.
    earlierPrograms: [],
    unassignedStops: rest.unassignedStops.map((stop) => ({ ...stop })),
    lostReports: lostReportsJson(lostReports),
    recovery: { ...recovery, lostFrom: utc(recovery.lostFrom), at: utc(recovery.at) },
    people: people.map(({ name, role, spki }) => ({ name, role, keySha256: fingerprintOf(spki) })),
    devices: devices.map(
      ({ device, name, keys, isHeld, stop, report, lostStop, storedStop, lostAudits, waitingRelease }) => ({
        device,
        name,
        keys,
        held: isHeld,
        stop,
        report,
        lostStop,
        waitingRelease,
        storedStop: storedStop && { ...storedStop },
        lostAudits: lostAudits && { ...lostAudits, lastAt: utc(lostAudits.lastAt) },
      }),
    ),
  };
}

export function summaryText(findings: RecoveryFindings): string {
  const { recovery, incident, devices, version } = findings;
  const noIncident = hasFeature(version, 'register')
    ? 'none yet; it is opened with the first release'
    : 'none: version 5 has no register and sends no notices, so tell the subscribers yourself';
  return renderFields([
    ['recovery', `${recovery.survivor} went on alone, leaf ${recovery.leaf}`],
    ['records lost', lostPeriod(findings)],
    ['held', `${devices.filter(({ isHeld }) => isHeld).length} of ${devices.length} devices`],
    ['incident', incident === null ? noIncident : `${incident}, for all subscribers`],
    [
      'audit numbers',
      recovery.firstAudit === null
        ? 'may repeat those of the lost records, because the state machine was older than version 7'
        : `go on at ${recovery.firstAudit}`,
    ],
    ...(findings.awaitsReview
      ? [['answers', 'no token gets a final Yes until you run taactl recovery release'] as const]
      : []),
    ...findings.lostReports.map(({ description }) => ['LOST REPORT', description] as const),
    ...limited(
      'lost record',
      findings.lostRestrictions.map(
        ({ file, leaf, type, about }) =>
          `${type}, leaf ${leaf} of ${file}${about === null ? '' : `: ${about}`}`,
      ),
    ),
    ...unusedFields(findings),
    ...warningsOf(findings).map((warning) => ['WARNING', warning] as const),
  ]);
}

function warningsOf({
  needsSecondMember,
  silentNodes,
  unknownDevices,
  unassignedStops,
  devices,
}: RecoveryFindings): string[] {
  const about = (names: readonly string[], sentence: string): string[] =>
    names.length === 0 ? [] : [`${names.join(', ')}: ${sentence}`];
  return [
    ...(needsSecondMember
      ? ['no certificate is issued until you add a second member (taactl node add)']
      : []),
    ...about(silentNodes, 'no answer, so stops that were reported only there are not shown'),
    ...about(
      devices.filter(({ lostStop, stop }) => lostStop !== null && stop !== null).map(({ name }) => name),
      'it obeys a lost stop, and an older one stands; release its hold and the older stop, then enter the lost one again',
    ),
    ...about(
      devices.filter(({ stop, report }) => stop !== null && report === 'notHeard').map(({ name }) => name),
      'stopped, but not connected yet; lift the stop only after the TSA has connected, or a lost stop must be entered once more',
    ),
    ...about(unknownDevices, 'named by a lost receipt, but its registration is lost; register it again'),
    ...unassignedStops.map(
      (stop) =>
        `the log lacks the stop in ${storedText(stop)}, and no receipt in that folder names a registered device; ask whose store it is before you release`,
    ),
  ];
}

export const peopleText = ({ people }: RecoveryFindings): string =>
  renderTable(
    [
      { title: 'person', value: ({ name }) => name },
      { title: 'role', value: ({ role }) => role },
      { title: 'key (SHA-256)', value: ({ spki }) => short(fingerprintOf(spki)) },
    ],
    people,
  );

function stateOf({ isHeld, stop, waitingRelease }: DeviceFindings): string {
  if (isHeld && waitingRelease !== null) return `held, release ${waitingRelease} waits`;
  if (stop !== null) return isHeld ? 'held, stopped' : 'stopped';
  return isHeld ? 'held' : 'released';
}

const reports: Readonly<Record<DeviceFindings['report'], string>> = {
  notHeard: 'has not connected yet',
  noLostStop: 'reports no lost stop',
  lostStop: 'OBEYS A LOST STOP',
};

const storedText = ({ file, order, reason }: StoredStop): string =>
  order === null ? `a damaged file (${reason})` : `${file} (unsigned; order ${order}: ${reason})`;

function foundOf({ report, lostStop, storedStop, lostAudits }: DeviceFindings): string {
  const found = [
    lostStop === null ? reports[report] : `${reports[report]} (order ${lostStop.order}: ${lostStop.reason})`,
  ];
  if (storedStop !== null && lostStop === null) found.push(`STORES A LOST STOP in ${storedText(storedStop)}`);
  if (lostAudits === null) return found.join('; ');
  const { count, first, last, lastAt, restrictions } = lostAudits;
  found.push(
    count === 1
      ? `lost receipt of audit ${last} at ${second(lastAt)}`
      : `${count} lost receipts, audits ${first} to ${last}, the last at ${second(lastAt)}`,
  );
  if (restrictions > 0) found.push(`LOST STOPS, RELEASES OR REFUSED KEYS: ${restrictions}`);
  return found.join('; ');
}

export const devicesText = ({ devices }: RecoveryFindings): string =>
  renderTable(
    [
      { title: 'TSA', value: ({ name }) => name },
      { title: 'state', value: stateOf },
      { title: 'keys (SHA-256)', value: ({ keys }) => keys.map(short).join(' ') || 'none' },
      { title: 'found out', value: foundOf },
    ],
    devices,
  );

/** A TSA drops a lost stop only for a new one. A stop that is lifted before any node hears of the lost one replaces nothing. */
export const WHEN_TO_LIFT = 'Lift such a stop only after this review shows that its TSA has connected.';

/** The steps as commands, for a review that is not interactive. */
export function stepsText(findings: RecoveryFindings, receipts: readonly string[]): string {
  const kept = receipts.length === 0 ? '' : ` --receipts ${receipts.map(shellQuote).join(' ')}`;
  const { devices, confirmation } = findings;
  const stops = devices
    .filter(needsStopAgain)
    .map((one) => `     taactl client stop ${one.device} --reason '${reasonToStopAgain(one)}'`);
  const release = [
    'Release the devices, by name, with --list FILE or with --all. The code confirms the people and keys above:',
    `     taactl recovery release --all --confirm ${confirmation} --reason 'staff, keys and stops were checked'${kept}`,
  ];
  const hasLostReports = findings.lostReports.some(isEnterable);
  const isOpen = findings.awaitsReview || devices.some(({ isHeld }) => isHeld);
  const steps = [
    ...(hasLostReports ? [['Enter the lost reports again:', `     taactl recovery reenter${kept}`]] : []),
    ...(stops.length === 0
      ? []
      : [['Enter the stops again that TSAs report or store:', ...stops, `   ${WHEN_TO_LIFT}`]]),
    [
      'Ask your colleagues what else was restricted in the lost period, and enter it again with taactl person suspend, ' +
        'key compromise, client suspend-key, client stop or service suspend. Then run this command again.',
    ],
    ...(findings.uncomparedFiles.length === 0
      ? []
      : [
          [
            'Files that are NOT COMPARED may show lost restrictions. Repeat this review when a node has the history and its index.',
            '   To release before that, add --waive-uncompared.',
          ],
        ]),
    ...(isOpen && !hasLostReports ? [release] : []),
  ];
  return steps.map((lines, i) => `${i + 1}. ${lines.join('\n')}\n`).join('');
}

export const reviewText = (findings: RecoveryFindings, receipts: readonly string[] = []): string =>
  [summaryText, peopleText, devicesText, stepsText].map((part) => part(findings, receipts)).join('\n');

export const releasedText = ({ targets, waiting, skipped }: ReleaseResult): string =>
  renderFields([
    ...limited('hold ended', targets.length === 0 ? ['for no device'] : targets),
    ...waiting.map((leaf) => ['waits for approval', `taactl approval show ${leaf}`] as const),
    ...skipped.map(({ name, why }) => ['not released', `${name}: ${why}`] as const),
  ]);
