/** Compares the CGGTTS files of two receivers before they are imported, and explains why they cannot be compared. */

import { parseCggtts, type CggttsFile } from '#base/time/cggtts.js';
import { commonView, isMeanOfSeveral, type CommonView } from '#base/time/common-view.js';
import { TimeTransferError, type FileRules } from '#base/time/transfer-text.js';
import { usageError } from '../../cluster-client/errors.js';
import type { Field } from './text.js';

/** Rejects swapped files, which would record the correction permanently with the wrong sign. */
function requireNotSwapped(own: CggttsFile, nict: CggttsFile): void {
  const isNict = ({ laboratory }: CggttsFile): boolean => /^NICT\b/i.test(laboratory);
  if (isNict(nict) && !isNict(own)) return;
  throw usageError(
    `--nict is a file of the laboratory "${nict.laboratory}" and --own one of "${own.laboratory}"; ` +
      "give NICT's file as --nict and that of the site's own receiver as --own",
  );
}

/** Explains why the two files have no track in common. */
export function explainNoCommonTrack(own: CggttsFile, nict: CggttsFile): string {
  const means = [own, nict].find(({ tracks }) => tracks.every(isMeanOfSeveral));
  if (means !== undefined) {
    return (
      `the file of ${means.laboratory} has only means of several satellites (number 99), and common view needs single ones; ` +
      'have the receiver write a line for each satellite'
    );
  }
  const ours = combinationsOf(own);
  const theirs = combinationsOf(nict);
  if (ours.some((combination) => theirs.includes(combination))) {
    return 'no satellite was seen by both receivers in the same track; are the files of the same days?';
  }
  return (
    `the files have no frequency combination in common: --own has ${ours.join(', ')}, --nict ${theirs.join(', ')}; ` +
    'give two files of the same version and combination'
  );
}

const combinationsOf = ({ tracks }: CggttsFile): readonly string[] => [
  ...new Set(tracks.map(({ combination }) => combination || 'none stated (version 02)')),
];

interface Compared {
  readonly files: Readonly<Record<'own' | 'nict', CggttsFile>>;
  readonly view: CommonView;
}

/** @throws TimeTransferError whose message names the option */
function parseOptionFile(option: string, text: string, rules: FileRules): CggttsFile {
  try {
    return parseCggtts(text, rules);
  } catch (error) {
    if (error instanceof TimeTransferError) error.message = `${option}: ${error.message}`;
    throw error;
  }
}

export function compareFiles(own: string, nict: string, rules: FileRules): Compared {
  const files = { own: parseOptionFile('--own', own, rules), nict: parseOptionFile('--nict', nict, rules) };
  requireNotSwapped(files.own, files.nict);
  const view = commonView(files.own, files.nict, rules);
  if (view === null) throw usageError(explainNoCommonTrack(files.own, files.nict));
  return { files, view };
}

/** Warnings about a file, as they will appear in the record. */
export function warningsOf(name: '--own' | '--nict', file: CggttsFile): readonly Field[] {
  const { wrongChecksum } = file.skipped;
  const named = file.wrongLines.join(', ') + (wrongChecksum > file.wrongLines.length ? ' …' : '');
  const isToUtc = name === '--own' || /\bUTC\s*\(\s*NICT\s*\)/i.test(file.reference);
  const warnings = [
    ...(isToUtc ? [] : [`its receiver compares with "${file.reference}", which should be UTC(NICT)`]),
    ...(file.headerChecksum === 'agrees' ? [] : [headerWarnings[file.headerChecksum]]),
    ...(wrongChecksum === 0 ? [] : [`left out for a wrong checksum: ${wrongChecksum}, in line ${named}`]),
  ];
  return warnings.map((warning) => [`WARNING ${name}`, warning]);
}

const headerWarnings = {
  differs:
    'the checksum of the header is wrong by every known method; compare its values with the published file',
  none: 'the header has no checksum',
} as const;
