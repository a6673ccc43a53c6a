/** Commands that several findings print, and the order in which remedies have to be followed. Capitals stand for what only people know. */

import { entryKinds, stagesOf, type EntryKind } from '../../register/kinds.js';
import { word, type Wanted } from './finding.js';

export const REPORT_NOW = 'sudo systemctl reload taad';
/** After a change in taad.yaml. */
export const RESTART = 'sudo systemctl restart taad';
export const ADD_NODE = 'taactl node add MEMBER_FILE --address HOST:PORT';
export const REGISTER_ADMIN = 'taactl person register ADMIN_CERTIFICATE';
export const BACKUP = 'sudo -u taad taad backup --config /etc/taad/taad.yaml --to BACKUP_DIR';
export const EXPORT_POLICY = 'taactl practice export --out WEB_DIR';

/** It has no steps: it is there, or not. */
export const isPaper = (kind: EntryKind): boolean => stagesOf(kind).length === 1;

/** Work that one person's word does not show. Closing its entry takes the signatures of a permission. */
export const needsSeveral = (kind: EntryKind): boolean =>
  kind === 'business-audit' || kind === 'key-ceremony' || kind === 'key-destruction';

export const closing = (number: string | number): string => `taactl register close ${number} --reason TEXT`;

/** The commands that take an entry of work from one stage to the end. */
export function completing(kind: EntryKind, number: string | number, stage: string): readonly string[] {
  const stages = stagesOf(kind);
  const steps = stages
    .slice(stages.indexOf(stage) + 1)
    .map(
      (next) =>
        `taactl register change ${number} --stage ${next}${next === 'held' ? ' --from DAY' : ''} --file FILE`,
    );
  return needsSeveral(kind) ? [...steps, closing(number)] : steps;
}

/** The commands that open such an entry, and take it to its end. */
export function opening({
  kind,
  site = null,
  subscriber = null,
}: Partial<Wanted> & Pick<Wanted, 'kind'>): readonly string[] {
  if (kind === 'taa-policy')
    return [
      'taactl practice draft --out POLICY_DIR',
      'taactl practice publish POLICY_DIR --url URL --responsible NAME',
      EXPORT_POLICY,
    ];
  const open = [
    `taactl register open ${kind} --title TITLE`,
    ...(site === null ? [] : [`--site ${word(site)}`]),
    ...(subscriber === null ? [] : [`--subscriber ${word(subscriber)}`]),
    `--responsible ${kind === 'business-audit' ? 'AUDITOR' : 'NAME'}`,
    ...(entryKinds[kind].demands.includes('due') ? ['--due DAY'] : []),
    ...(isPaper(kind) ? ['--from DAY --file FILE'] : []),
  ].join(' ');
  return [open, ...completing(kind, 'NUMBER', stagesOf(kind)[0] ?? '')];
}

/**
 * What a later group needs, an earlier one provides: contacts exist before anything sends a notice, keys are encrypted before a backup
 * copies them, a drill restores that backup, entries are closed once the policy asks for two signatures, and the TAA policy states the
 * values that all the others have set. The empty text stands for every other remedy.
 */
const ORDER = [
  'taactl node raise-version',
  'taactl client register',
  'taactl subscriber set',
  '',
  BACKUP,
  'taactl drill',
  REGISTER_ADMIN,
  'taactl policy change',
  'taactl register close',
  'taactl practice',
];

/** Where a remedy stands in that order. What no command mends comes last. */
export function rankOf(remedy: readonly string[]): number {
  if (remedy.length === 0) return ORDER.length;
  const rank = ORDER.findLastIndex((start) => start !== '' && remedy.some((line) => line.startsWith(start)));
  return rank < 0 ? ORDER.indexOf('') : rank;
}
