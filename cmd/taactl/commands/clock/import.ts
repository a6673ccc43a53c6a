/** `taactl clock import …`: records offsets that become known later, from GNSS common view or BIPM's Circular T. The original measurements stay. */

import { parseCircularT } from '#base/time/circular-t.js';
import type { CommonView } from '#base/time/common-view.js';
import type { FileRules } from '#base/time/transfer-text.js';
import { wrongPeriods, type WrongPeriod } from '#evidence/doubts/wrong-reference.js';
import { posixLabel } from '#base/calendar.js';
import { formatPs } from '../../cli/durations.js';
import {
  readImports,
  readByRulesInForce,
  requireBodyFits,
  latin1Text,
} from '#operations/operator/orders/imported-files.js';
import { submitOrder } from '../../order/submit.js';
import { command, group, withDryRun } from '../../cli/options.js';
import { requiredString } from '../../../shared/options.js';
import { compareFiles, warningsOf } from '#operations/operator/orders/common-view-checks.js';
import type { Field } from '#operations/operator/orders/text.js';

const wrongPeriodField = ({ from, to }: WrongPeriod): Field => [
  'WARNING',
  `the reference was beyond taaStop between ${posixLabel(Number(from))} and ${posixLabel(Number(to))}. From state machine version 9 on this proposes a doubt: see taactl doubt list`,
];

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
  {
    summary: "Import a site's offset from UTC(NICT), from the files of two GNSS receivers",
    details: 'The files are in the CGGTTS format, version 01, 02 or 2E. The offset is TAA - UTC(NICT).',
    examples: ['taactl clock import common-view --of tokyo --own site.cggtts --nict nict.cggtts'],
  },
  (sub) =>
    withDryRun(sub)
      .option('of', requiredString('node at the site of the receiver'))
      .option('own', requiredString("CGGTTS file of the site's receiver"))
      .option('nict', requiredString('CGGTTS file of NICT for the same days')),
  async (flags, session) => {
    const [own = new Uint8Array(0), nict = new Uint8Array(0)] = readImports([flags.own, flags.nict]);
    const read = (rules: FileRules) => compareFiles(latin1Text(own), latin1Text(nict), rules);
    // Parse locally first, so that nothing is signed that no node would accept.
    read('practice');
    const { detailsOf } = await import('#operations/operator/submit-order.js');
    const { CommonViewFiles } = await import('#state-machine/common-view-files.js');
    const body = CommonViewFiles.encode({ own, nict });
    const details = detailsOf(body);
    await submitOrder(
      flags,
      session,
      { command: 'importCommonView', of: flags.of, details: details.hash },
      {
        details,
        extraFields: async (connected) => {
          await requireBodyFits(connected, body.length);
          const { files, view } = await readByRulesInForce(connected, read);
          const { taaStopNs } = (await connected.connection.call('GetPolicy', {})).value;
          return [
            ...comparisonFields(view),
            ...wrongPeriods(files.own, files.nict, taaStopNs).map(wrongPeriodField),
            ...warningsOf('--own', files.own),
            ...warningsOf('--nict', files.nict),
          ];
        },
      },
    );
  },
);

const importCircular = command(
  'circular-t',
  {
    summary: 'Import UTC - UTC(NICT) from the text of a BIPM Circular T',
    examples: ['taactl clock import circular-t --file cirt.467'],
  },
  (sub) => withDryRun(sub).option('file', requiredString('cirt.NNN as published')),
  async (flags, session) => {
    const [bytes = new Uint8Array(0)] = readImports([flags.file]);
    const read = (rules: FileRules) => parseCircularT(latin1Text(bytes), 'NICT', rules);
    read('practice');
    const { detailsOf } = await import('#operations/operator/submit-order.js');
    const details = detailsOf(bytes);
    await submitOrder(
      flags,
      session,
      { command: 'importCircularT', details: details.hash },
      {
        details,
        extraFields: async (connected) => {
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
      },
    );
  },
);

export const importCommand = group(
  'clock import',
  'Import later corrections from GNSS common view or BIPM Circular T',
  [importCommonView, importCircular],
);
