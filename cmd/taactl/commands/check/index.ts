/** `taactl check`: checks time-stamped documents, and the clocks that stamped them, in one step. */

import { setFlagsFromString } from 'node:v8';
import { languages } from '../../../../src/base/language.js';
import { documentFiles } from '../../../../src/files/document-files.js';
import { exitCodes, usageError } from '../../../../src/client/errors.js';
import { checkDocuments } from '../../../../src/verify/documents/check.js';
import {
  countRow,
  overallResult,
  type CheckRow,
  type Totals,
} from '../../../../src/verify/documents/rows.js';
import { flag, optionalString, optionalStrings } from '../../../shared/options.js';
import { command } from '../../cli/options.js';
import { periodOf } from '../../cli/period.js';
import { withEvidence } from './evidence.js';
import { printReport, progressPrinter } from './output.js';

export const checkCommand = command(
  'check <paths..>',
  {
    summary: 'Check time-stamped PDFs and other documents, and the clock of their TSA',
    details:
      "It says whether each document is unchanged, and whether the TSA's clock was right. The evidence comes from the cluster, or offline from --evidence or --data-dir.",
    examples: [
      'taactl check contract.pdf --genesis genesis.cbor',
      'taactl check invoices --evidence tsa-1.evidence --genesis genesis.cbor --csv',
    ],
  },
  (sub) =>
    sub
      .positional('paths', {
        type: 'string',
        array: true,
        demandOption: true,
        describe: 'PDFs, CAdES files, documents with a .tsr or .tst beside them, or folders',
      })
      .option('from', {
        ...optionalString('only stamps from this time on: 2026-04, "2026-04-01 JST" (UTC without a zone)'),
        alias: 'since',
      })
      .option('until', optionalString('only stamps up to this time; a day or a month is included as a whole'))
      .option(
        'data-dir',
        optionalString('take the evidence from an archive, a backup or a copied data directory'),
      )
      .option('evidence', {
        ...optionalStrings('take the evidence from this published file, with --genesis; may be given again'),
        nargs: 1,
      })
      .conflicts('evidence', 'data-dir')
      .option('csv', flag('print the table for a spreadsheet'))
      .option('language', {
        choices: languages,
        default: languages[0],
        describe: 'language of the table; ja shows Japan time',
      })
      .option('final', flag('exit with 6 if an answer is provisional')),
  async (flags, session) => {
    const { paths, language, csv, output } = flags;
    if (csv && (output === 'json' || output === 'yaml'))
      throw usageError(`give --csv or -o ${output}, not both`);
    if (paths.includes('')) throw usageError('a path is empty; name a file or a folder');
    const period = periodOf({ since: flags.from, until: flags.until }, undefined, '--from');
    await withEvidence(flags, session, async ({ judge, genesis }) => {
      // Each file leaves only short-lived garbage. In a long run V8 would let its young generation grow by 30 MB for it.
      setFlagsFromString('--semi-space-growth-factor=1');
      const files = documentFiles(paths);
      const fileCount = files.filter(({ isNeighbour }) => isNeighbour !== true).length;
      const options = {
        from: period.from,
        until: period.to,
        onProgress: progressPrinter(session, language, fileCount),
      };
      const rows: CheckRow[] = [];
      const totals: Totals = {};
      for await (const row of checkDocuments(files, judge, options)) {
        rows.push(row);
        countRow(totals, row);
      }
      printReport(session, csv ? 'csv' : output, language, { rows, totals, fileCount, period, genesis });
      // Back to the default, for whatever else runs in this process.
      setFlagsFromString('--semi-space-growth-factor=2');
      session.exitCode = {
        yes: exitCodes.ok,
        provisional: flags.final ? exitCodes.notFullyChecked : exitCodes.ok,
        incomplete: exitCodes.notFullyChecked,
        altered: exitCodes.verificationFailed,
      }[overallResult(totals)];
    });
  },
);
