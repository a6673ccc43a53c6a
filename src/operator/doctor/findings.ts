/**
 * Sorts what the nodes report into the areas of `taactl doctor`. The nodes do the checking; this file probes
 * nothing. Whatever a node did not report is `notChecked`, and never `ok`.
 */

import { warningLine, type ExpiryWarning } from '../../state-machine/expiry/texts.js';
import { DAY_S } from '../../time/types.js';
import { hasFeature } from '../../verify/features.js';
import type { GetClockResponse__Output } from '../../wire/gen/taa/v1/GetClockResponse.js';
import type { GetStatusResponse__Output } from '../../wire/gen/taa/v1/GetStatusResponse.js';
import { explainReason } from '../../wire/reasons.js';
import {
  bestView,
  explainMissingLeader,
  isLeader,
  type NodeAnswer,
  type StatusAnswer,
} from '../../client/answers.js';
import { clockFindings, clockNotes, standardsNotes } from './clocks.js';
import { areas, notChecked, problem, type Area, type Finding, type Note } from './finding.js';
import { tsaFindings, tsaNotes } from './tsas.js';

type Status = GetStatusResponse__Output;

export interface Observations {
  readonly statuses: readonly StatusAnswer[];
  readonly clocks: readonly NodeAnswer<GetClockResponse__Output>[];
  /** Null if no node has supplied the list. */
  readonly expiry: readonly ExpiryWarning[] | null;
}

export const viewsOf = (statuses: readonly StatusAnswer[]): readonly Status[] =>
  statuses.flatMap((answer) => ('value' in answer ? [answer.value] : []));

/** In the order of the areas. */
export function diagnose({ statuses, clocks, expiry }: Observations): readonly Finding[] {
  const views = viewsOf(statuses);
  const best = bestView(statuses);
  const unasked = (best?.nodes ?? []).filter(({ node }) => statuses.every((answer) => answer.node !== node));
  const findings = [
    ...statuses.flatMap((answer) => {
      if ('value' in answer) return nodeFindings(answer.value, clocks);
      const { node, error } = answer;
      return [
        problem('cluster', node, error.reason, error.message),
        ...unknownAt(node, 'noAnswer', 'the node does not answer'),
      ];
    }),
    ...unasked.flatMap(({ node }) =>
      unknownAt(
        node,
        'notAsked',
        `add ${node}=HOST:PORT, its administration listener, to --endpoints or the context`,
      ),
    ),
    ...(best === undefined ? [] : [...tsaFindings(best), ...clusterFindings(best, statuses)]),
    ...(best?.laboratory === true ? [] : missingBackup(views, statuses.length + unasked.length)),
    ...mixedVersions(views),
    ...(expiry?.map((warning) => problem('expiry', null, 'EXPIRY_DUE', warningLine(warning))) ?? [
      notChecked('expiry', null, 'noAnswer', 'no node supplies the list of taactl expiry'),
    ]),
  ];
  return areas.flatMap((area) => findings.filter((finding) => finding.area === area));
}

export function notesOn({ statuses, clocks }: Observations): readonly Note[] {
  const best = bestView(statuses);
  const { nodes: members = [], laboratory = false, criticalSitesByDesign = [] } = best ?? {};
  const views = viewsOf(statuses);
  const kindOf = (name: string): string | undefined => members.find(({ node }) => node === name)?.kind;
  const message = 'no node has made a backup, which a laboratory does not need';
  return [
    ...(best === undefined ? [] : tsaNotes(best)),
    ...placementNotes(criticalSitesByDesign),
    ...views.flatMap(({ node, notes }) =>
      notes.map((note) => ({ ...classify(note.subject), node, message: note.message })),
    ),
    ...clocks.flatMap((answer) =>
      'value' in answer ? clockNotes(answer.node, kindOf(answer.node), answer.value) : [],
    ),
    ...standardsNotes(
      members,
      clocks.flatMap((answer) => ('value' in answer ? [answer.value] : [])),
    ),
    ...(laboratory ? missingBackup(views, statuses.length) : []).map(({ area, node, code }) => ({
      area,
      node,
      code,
      message,
    })),
  ];
}

/** People ordered these members, and no repair changes the result. */
function placementNotes(sites: readonly string[]): readonly Note[] {
  const message = `the loss of ${sites.join(' or ')} would stop the service, even while every member works; place voters at three sites, two of them of kind full`;
  return sites.length === 0 ? [] : [{ area: 'cluster', node: null, code: 'criticalSites', message }];
}

const unknownAt = (node: string, code: string, why: string, where: readonly Area[] = areas): Finding[] =>
  where.map((area) => notChecked(area, node, code, why));

const UPGRADE = 'its program is too old to report this; upgrade it';

const subjectAreas = new Map<string, Area>([
  ['member', 'cluster'],
  ['link', 'links'],
  ['clock', 'clocks'],
  ['logKey', 'signers'],
  ['disk', 'disks'],
  ['backup', 'backups'],
  ['certificate', 'expiry'],
  ['root', 'expiry'],
  ['notice', 'service'],
  ['register', 'service'],
  ['criteria', 'service'],
  ['doubt', 'service'],
  ['index', 'service'],
  ['ntp', 'service'],
]);

const reasonAreas: readonly (readonly [RegExp, Area])[] = [
  [/^SERVICE_LOS[ST]/, 'tsas'],
  [/^(CLOCK|LEAP)_/, 'clocks'],
  [/^(SIGNER_|SIGNING_|NO_ISSUING_KEY|ISSUING_)/, 'signers'],
  [/^(DISK|FINDINGS|LEDGER|LOG|SCRUB|SPOOL|STORAGE)_/, 'disks'],
  [/^LINK_/, 'links'],
  [/^BACKUP_/, 'backups'],
  [/^(CERTIFICATE|ROOT|EXPIRY)_/, 'expiry'],
  [
    /^(ANCHOR|COMPLIANCE|COVERAGE|FAILURE|HISTORY|NOTICES?|NTP|PRACTICE|REPORT|STAFF|STOP|TSA)(_|$)/,
    'service',
  ],
];

const areaOf = (code: string): Area => reasonAreas.find(([pattern]) => pattern.test(code))?.[1] ?? 'cluster';

/** The subject of a node's warning or note is a code of its journal, or a word. An unknown word may be any text, so it is not repeated. */
function classify(subject: string): Pick<Finding, 'area' | 'code'> {
  if (/^[A-Z_]+$/.test(subject)) return { area: areaOf(subject), code: subject };
  const area = subjectAreas.get(subject);
  return area === undefined ? { area: 'cluster', code: 'warning' } : { area, code: subject };
}

/** Alarms about a state that doctor reads afresh, from impairments, warnings or the list of expiries. Without that state they are over. */
const RECHECKED =
  /^(NOT_PUBLISHED|NO_QUORUM|CATCHING_UP|LOG_SUSPECT|EXPIRY_DUE|CERTIFICATE_ENDS|ROOT_DISTRUSTED)$/;
/** Alarms that nothing else shows, and that the node calls off when their check passes. They stand however old they are. */
const NEVER_STALE = /^PRACTICE_/;

/** An alarm about a single event, such as a forged measurement, is never called off. Like the alert rules, this shows it for a day. */
function alarmFindings({ node, alarms, impairments, warnings }: Status): readonly Finding[] {
  const isExplained = (code: string): boolean =>
    RECHECKED.test(code) ||
    impairments.includes(code) ||
    warnings.some((warning) => warning.startsWith(code));
  return alarms
    .filter(
      ({ code, ageSeconds }) => (Number(ageSeconds) < DAY_S || NEVER_STALE.test(code)) && !isExplained(code),
    )
    .map(({ code, ageSeconds }) => {
      const message = `${code} was raised ${Math.floor(Number(ageSeconds) / 60)} min ago; journalctl -u taad -g ${code} there gives cause and remedy`;
      return problem(areaOf(code), node, code, message);
    });
}

function nodeFindings(status: Status, clocks: Observations['clocks']): readonly Finding[] {
  const { node, impairments, impairmentDetails, warnings, warningSubjects, backups, links } = status;
  const clock = clocks.find((answer) => answer.node === node);
  const isOld = backups.length === 0;
  return [
    ...impairments.map((reason) =>
      problem(areaOf(reason), node, reason, explainReason(reason, impairmentDetails)),
    ),
    ...alarmFindings(status),
    ...warnings.flatMap((message, i) => {
      if (links.some((link) => link.problem === message)) return [];
      const { area, code } = classify(warningSubjects[i] ?? '');
      return problem(area, node, code, message);
    }),
    // An older program reports neither its links, alarms, backups and disk, nor what its warnings are about.
    ...(isOld
      ? unknownAt(
          node,
          'tooOld',
          UPGRADE,
          areas.filter((area) => area !== 'versions'),
        )
      : []),
    ...(!isOld && status.diskSizeBytes === '0'
      ? [notChecked('disks', node, 'spaceUnknown', 'its volume does not report the free space; use df there')]
      : []),
    ...(!isOld && !hasFeature(status.supportsVersion, 'progressChecks')
      ? [notChecked('disks', node, 'tooOld', 'its program does not check that its writes finish; upgrade it')]
      : []),
    ...(!isOld && !hasFeature(status.supportsVersion, 'nodeFindings')
      ? [
          notChecked(
            'backups',
            node,
            'tooOld',
            'its program does not check that the keys were copied; upgrade it',
          ),
        ]
      : []),
    ...(isOld ? [] : linkFindings(status)),
    ...(clock !== undefined && 'value' in clock
      ? clockFindings(status, clock.value)
      : unknownAt(node, 'noAnswer', 'the node does not answer', ['clocks'])),
  ];
}

const linkChecks = [
  ['connection', 'TCP'],
  ['largeMessages', 'large messages'],
  ['clockDatagrams', 'UDP'],
] as const;

function linkFindings({ node, nodes, links }: Status): readonly Finding[] {
  const peers = nodes.filter((peer) => peer.node !== node);
  return peers.flatMap(({ node: peer }) => {
    const link = links.find((each) => each.peer === peer);
    if (link !== undefined && linkChecks.some(([check]) => link[check] === 'LINK_CHECK_FAILED'))
      return problem('links', node, 'link', link.problem);
    const untried = linkChecks.flatMap(([check, name]) => (link?.[check] === 'LINK_CHECK_OK' ? [] : [name]));
    if (untried.length === 0) return [];
    const message = `the link from ${peer} has not been tried with ${untried.join(' or ')}; ask again in a minute, or upgrade ${peer} if its program is older`;
    return notChecked('links', node, 'untried', message);
  });
}

function clusterFindings(best: Status, statuses: readonly StatusAnswer[]): readonly Finding[] {
  if (!isLeader(best)) {
    const why = explainMissingLeader(best, statuses);
    return why === null
      ? [problem('cluster', null, 'NO_QUORUM', explainReason('NO_QUORUM', []))]
      : [notChecked('cluster', null, 'noLeaderAnswer', why)];
  }
  const { criticalSitesByDesign, membershipProblem, warningSubjects } = best;
  const criticalSites = best.criticalSites.filter((site) => !criticalSitesByDesign.includes(site));
  return [
    criticalSites.length > 0 &&
      problem(
        'cluster',
        null,
        'criticalSites',
        `the loss of ${criticalSites.join(' or ')} would stop the service; repair the nodes, disks, clocks, links and client ports that do not work, or add a site`,
      ),
    membershipProblem !== '' &&
      !warningSubjects.includes('MEMBERSHIP_NOT_POSSIBLE') &&
      problem('cluster', null, 'membership', `the change of the members waits: ${membershipProblem}`),
  ].filter((finding) => finding !== false);
}

/** One node's backup covers the whole log, so a backup is missing only if every member says that it has none. */
function missingBackup(views: readonly Status[], members: number): readonly Finding[] {
  const without = views.filter(({ backups }) =>
    backups.some(({ kind, ageSeconds }) => kind === 'local' && Number(ageSeconds) < 0),
  );
  const message = 'no node has made a backup; make one, and enable taad-backup.timer (docs/guides/backup.md)';
  return without.length === members ? [problem('backups', null, 'noBackup', message)] : [];
}

function mixedVersions(views: readonly Status[]): readonly Finding[] {
  if (new Set(views.map(({ version }) => version)).size <= 1) return [];
  const programs = views.map(({ node, version }) => `${node} ${version}`).join(', ');
  const message = `the nodes run different programs (${programs}); finish the upgrade, one node at a time`;
  return [problem('versions', null, 'mixedVersions', message)];
}
