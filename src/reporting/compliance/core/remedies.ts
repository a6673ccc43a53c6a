/** Holds the commands that several compliance checks recommend as remedies, and the order in which to run them. Words in capitals are placeholders. */

import { shellQuote } from '#base/safe-text.js';
import { entryKinds, stagesOf, type EntryKind } from '#state-machine/register/kinds.js';
import { type RequiredEntry } from './finding.js';

export const REPORT_NOW = 'sudo systemctl reload taad';
/** Needed after a change to taad.yaml. */
export const RESTART = 'sudo systemctl restart taad';
export const ADD_NODE = 'taactl node add MEMBER_FILE --address HOST:PORT';
export const REGISTER_ADMIN = 'taactl person register ADMIN_CERTIFICATE';
export const BACKUP = 'sudo -u taad taad backup --config /etc/taad/taad.yaml --to BACKUP_DIR';
export const EXPORT_POLICY = 'taactl practice export --out WEB_DIR';

/** A paper is an entry kind with a single stage. */
export const isDocumentKind = (kind: EntryKind): boolean => stagesOf(kind).length === 1;

/** Work that one person's declaration cannot prove. Closing its entry takes as many signatures as a permission. */
export const needsSeveral = (kind: EntryKind): boolean =>
  kind === 'business-audit' || kind === 'key-ceremony' || kind === 'key-destruction';

export const closeCommand = (number: string | number): string =>
  `taactl register close ${number} --reason TEXT`;

/** The commands that take a work entry from `stage` to completion. */
export function completionCommands(
  kind: EntryKind,
  number: string | number,
  stage: string,
): readonly string[] {
  const stages = stagesOf(kind);
  const steps = stages
    .slice(stages.indexOf(stage) + 1)
    .map(
      (next) =>
        `taactl register change ${number} --stage ${next}${next === 'held' ? ' --from DAY' : ''} --file FILE`,
    );
  return needsSeveral(kind) ? [...steps, closeCommand(number)] : steps;
}

/** The commands that open a required entry and complete it. */
export function openingCommands({
  kind,
  site = null,
  subscriber = null,
}: Partial<RequiredEntry> & Pick<RequiredEntry, 'kind'>): readonly string[] {
  if (kind === 'taa-policy')
    return [
      'taactl practice draft --out POLICY_DIR',
      'taactl practice publish POLICY_DIR --url URL --responsible NAME',
      EXPORT_POLICY,
    ];
  const open = [
    `taactl register open ${kind} --title TITLE`,
    ...(site === null ? [] : [`--site ${shellQuote(site)}`]),
    ...(subscriber === null ? [] : [`--subscriber ${shellQuote(subscriber)}`]),
    `--responsible ${kind === 'business-audit' ? 'AUDITOR' : 'NAME'}`,
    ...(entryKinds[kind].demands.includes('due') ? ['--due DAY'] : []),
    ...(isDocumentKind(kind) ? ['--from DAY --file FILE'] : []),
  ].join(' ');
  return [open, ...completionCommands(kind, 'NUMBER', stagesOf(kind)[0] ?? '')];
}

/**
 * Remedies in dependency order: contacts exist before any notice is sent, keys are encrypted before a backup copies them, a drill restores
 * that backup, entries are closed once the policy requires two signatures, and the TAA policy states the values set by all the others. The
 * empty string stands for every other remedy.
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

/** A remedy's position in ORDER. Findings without a command come last. */
export function rankOf(remedy: readonly string[]): number {
  if (remedy.length === 0) return ORDER.length;
  const rank = ORDER.findLastIndex((start) => start !== '' && remedy.some((line) => line.startsWith(start)));
  return rank < 0 ? ORDER.indexOf('') : rank;
}
