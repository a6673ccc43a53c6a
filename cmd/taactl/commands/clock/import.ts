/** `taactl clock import …`: records corrections that become known later, beside the original measurements. */

import { parseCggtts, type CggttsFile } from '../../../../src/time/cggtts.js';
import { parseCircularT } from '../../../../src/time/circular-t.js';
import { commonView, isMeanOfSeveral, type CommonView } from '../../../../src/time/common-view.js';
import { TimeTransferError, type FileRules } from '../../../../src/time/transfer-text.js';
import { posixLabel } from '../../../../src/base/calendar.js';
import { formatPs } from '../../cli/durations.js';
import { readImports, readByRulesInForce, requireBodyFits, latin1Text } from './import-files.js';
import { submitOrder } from '../../order/submit.js';
import { command, group, withDryRun } from '../../cli/options.js';
import { usageError } from '../../../../src/operator/errors.js';
import { requiredString } from '../../../shared/options.js';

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
  const [ours, theirs] = [combinationsOf(own), combinationsOf(nict)];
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

type Field = readonly [name: string, value: string];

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
  differs: 'the checksum of the header fits in no known way; compare its values with the published file',
  none: 'the header has no checksum',
} as const;

const comparisonFields = (view: CommonView): readonly Field[] => [
  ['TAA - UTC(NICT)', `${formatPs(-view.nictMinusOwnPs, true)}, spread ${formatPs(view.spreadPs)}`],
  [
    'tracks',
    `${view.count} of ${view.satellites} satellites${view.signal === null ? '' : `, signal ${view.signal}`}`,
  ],
  ['period', `${posixLabel(Number(view.from))} to ${posixLabel(Number(view.to))}`],
];

const importCommonView = command(
  'common-view',
  "TAA - UTC(NICT) at a node's site, from CGGTTS files (versions 01, 02 and 2E) of both receivers",
  (sub) =>
    withDryRun(sub)
      .option('of', requiredString('node at whose site the receiver stands'))
      .option('own', requiredString("CGGTTS file of the site's receiver"))
      .option('nict', requiredString('CGGTTS file of NICT for the same days')),
  async (flags, session) => {
    const [own = new Uint8Array(0), nict = new Uint8Array(0)] = readImports([flags.own, flags.nict]);
    const read = (rules: FileRules) => compareFiles(latin1Text(own), latin1Text(nict), rules);
    // Parse locally first, so that nothing is signed that no node would accept.
    read('practice');
    const { detailsOf } = await import('../../../../src/operator/submit-order.js');
    const { CommonViewFiles } = await import('../../../../src/authority/common-view-files.js');
    const body = CommonViewFiles.encode({ own, nict });
    const details = detailsOf(body);
    await submitOrder(
      flags,
      session,
      { command: 'importCommonView', of: flags.of, details: details.hash },
      details,
      async (connected) => {
        await requireBodyFits(connected, body.length);
        const { files, view } = await readByRulesInForce(connected, read);
        return [
          ...comparisonFields(view),
          ...warningsOf('--own', files.own),
          ...warningsOf('--nict', files.nict),
        ];
      },
    );
  },
);

const importCircular = command(
  'circular-t',
  'UTC - UTC(NICT) from a BIPM Circular T (text, any layout)',
  (sub) => withDryRun(sub).option('file', requiredString('cirt.NNN as published')),
  async (flags, session) => {
    const [bytes = new Uint8Array(0)] = readImports([flags.file]);
    const read = (rules: FileRules) => parseCircularT(latin1Text(bytes), 'NICT', rules);
    read('practice');
    const { detailsOf } = await import('../../../../src/operator/submit-order.js');
    const details = detailsOf(bytes);
    await submitOrder(
      flags,
      session,
      { command: 'importCircularT', details: details.hash },
      details,
      async (connected) => {
        await requireBodyFits(connected, bytes.length);
        const circular = await readByRulesInForce(connected, read);
        return [
          ['Circular T', String(circular.number)],
          ...circular.values.map(({ mjd, utcMinusUtcKPs }): Field => [
            `MJD ${mjd}`,
            `UTC - UTC(NICT) ${formatPs(utcMinusUtcKPs, true)}`,
          ]),
        ];
      },
    );
  },
);

export const importCommand = group(
  'clock import',
  'corrections known after the fact: GNSS common view, BIPM Circular T',
  'common-view, circular-t',
  [importCommonView, importCircular],
);
