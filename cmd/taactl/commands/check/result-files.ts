/** Writes the files of `--report` and `--csv-file`. A time-stamped document can be HTML or CSV too, so only the output of an earlier check is replaced. */

import { bytesOf } from '#base/bytes.js';
import type { Language } from '#base/language.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { csvOfCheck, isCsvOfCheck } from '#verifier/documents/output/csv.js';
import type { Paper } from '#verifier/documents/output/paper.js';
import type { CheckRecord } from '#verifier/documents/record.js';
import { replaceFile } from '../../../shared/output/output.js';
import { requireOutputFile } from '../../cli/output-file.js';

/** Holds the title of a report, and the header of a CSV file. */
const HEAD_BYTES = 1_024;

const textOf = (head: Uint8Array): string => new TextDecoder().decode(head);

/** @throws CliError usage */
export async function requireReportPath(path: string): Promise<void> {
  if (!/\.html?$/i.test(path))
    throw usageError(`--report: ${path} is not the name of an HTML file; write e.g. --report report.html`);
  const { isReportPage } = await import('#verifier/documents/output/report/html.js');
  await requireOutputFile('--report', path, {
    name: 'the report of a check',
    headBytes: HEAD_BYTES,
    recognises: (head) => isReportPage(textOf(head)),
  });
}

export async function writeReport(path: string, paper: Paper, language: Language): Promise<void> {
  const { reportPage } = await import('#verifier/documents/output/report/html.js');
  await replaceFile(path, bytesOf(reportPage(paper, language)), 0o644);
}

/** @throws CliError usage */
export async function requireCsvPath(path: string): Promise<void> {
  if (!/\.csv$/i.test(path))
    throw usageError(`--csv-file: ${path} is not the name of a CSV file; write e.g. --csv-file stamps.csv`);
  await requireOutputFile('--csv-file', path, {
    name: 'the result of a check',
    headBytes: HEAD_BYTES,
    recognises: (head) => isCsvOfCheck(textOf(head)),
  });
}

export const writeCsv = (path: string, record: CheckRecord, language: Language): Promise<void> =>
  replaceFile(path, bytesOf(csvOfCheck(record, language)), 0o644);
