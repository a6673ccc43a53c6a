/** Prints the result of `taactl check`, and its progress. */

import { throttleProgress } from '../../../../src/auditor/progress.js';
import { csvOf } from '../../../../src/base/csv.js';
import type { Language } from '../../../../src/base/language.js';
import { utc } from '../../../../src/operator/time-text.js';
import { builtinLeapTable } from '../../../../src/time/leap-table.js';
import type { TaiNs } from '../../../../src/time/types.js';
import {
  bilingual,
  instant,
  joinSentences,
  laboratoryCaveat,
  wholeSecond,
  type Bilingual,
} from '../../../../src/verify/answer/text.js';
import { overallResult, type CheckRow, type Totals } from '../../../../src/verify/documents/rows.js';
import {
  columnTitles,
  csvCells,
  csvTitles,
  notJudgedNote,
  reasonText,
  rowCells,
  totalsText,
} from '../../../../src/verify/documents/table.js';
import { printDocument, type Json, type OutputFormat } from '../../../shared/output/output.js';
import { renderTable } from '../../../shared/output/table.js';
import type { GivenPeriod } from '../../cli/period.js';
import type { Session } from '../../cli/settings.js';
import type { Evidence } from './evidence.js';

export interface CheckReport extends Pick<Evidence, 'genesis'> {
  readonly rows: readonly CheckRow[];
  readonly totals: Totals;
  readonly fileCount: number;
  readonly period: GivenPeriod;
}

export function printReport(
  { stdout, stderr }: Session,
  format: OutputFormat | 'csv',
  language: Language,
  report: CheckReport,
): void {
  const summary = summaryOf(report)
    .map((line) => `${line[language]}\n`)
    .join('');
  if (format === 'json' || format === 'yaml')
    printDocument(stdout, format, jsonOfReport(report, language), () => '');
  else if (format === 'csv') {
    stdout.write(csvOf([csvTitles(language), ...report.rows.map((row) => csvCells(row, language))]));
    stderr.write(summary);
  } else {
    // The table is not fitted to a width, because that would drop the column of the answer.
    const columns = columnTitles.map((title, i) => ({
      title: title[language],
      value: (cells: readonly string[]) => cells[i] ?? '',
    }));
    stdout.write(
      renderTable(
        columns,
        report.rows.map((row) => rowCells(row, language)),
      ) + summary,
    );
  }
}

function summaryOf({ rows, totals, fileCount, period, genesis }: CheckReport): readonly Bilingual[] {
  const oldest = rows.reduce<TaiNs | null>(
    (least, { knownAt }) => (knownAt !== null && (least === null || knownAt < least) ? knownAt : least),
    null,
  );
  const known = oldest === null ? null : wholeSecond(oldest, builtinLeapTable);
  const [from, to] = [period.from, period.to].map((time) => (time === null ? null : instant(time)));
  return [
    joinSentences(
      totalsText(totals, fileCount),
      known && bilingual(`As known on ${known.en}.`, `${known.ja}時点の情報に基づきます。`),
    ),
    from && bilingual(`The period begins at ${from.en}.`, `対象期間は ${from.ja}からです。`),
    to && bilingual(`The period ends before ${to.en}.`, `対象期間は ${to.ja}の直前までです。`),
    notJudgedNote,
    genesis?.laboratory === true ? laboratoryCaveat : null,
    genesis?.pinned === false
      ? bilingual(
          `The genesis came with the evidence; compare its hash with the one that you know: ${genesis.hash}`,
          `ジェネシスは証拠に付属していたものです。既知のハッシュと照合してください：${genesis.hash}`,
        )
      : null,
  ].filter((line) => line != null);
}

const utcOrNull = (time: TaiNs | null): string | null => (time === null ? null : utc(time));

const jsonOfReport = (
  { rows, totals, fileCount, period, genesis }: CheckReport,
  language: Language,
): Json => ({
  result: overallResult(totals),
  files: fileCount,
  totals,
  from: utcOrNull(period.from),
  until: utcOrNull(period.to),
  genesis,
  note: notJudgedNote[language],
  rows: rows.map((row) => ({
    ...row,
    time: utcOrNull(row.time),
    knownAt: utcOrNull(row.knownAt),
    reason: reasonText(row, language),
  })),
});

/** Reports every ten seconds, and so never in a short run. */
export function progressPrinter(
  { stderr }: Session,
  language: Language,
  fileCount: number,
): (filesDone: number) => void {
  const report = throttleProgress(({ leaves: done, secondsLeft }) => {
    const left = Math.ceil(secondsLeft);
    const text = bilingual(
      `${done} of ${fileCount} files checked, about ${left} s left`,
      `${fileCount} ファイル中 ${done} ファイルを検証しました（残り約 ${left} 秒）`,
    );
    stderr.write(`taactl: ${text[language]}\n`);
  });
  report(0, fileCount);
  return (filesDone) => {
    if (filesDone < fileCount) report(filesDone, fileCount);
  };
}
