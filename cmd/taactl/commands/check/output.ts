/** Prints the result of `taactl check`, and its progress. */

import { throttleProgress } from '#operations/auditor/progress.js';
import { posixLabel } from '#base/calendar.js';
import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import type { FetchFailure, FetchWarning } from '#operations/fetching/fetch-report.js';
import { utc } from '#operations/operator/time-text.js';
import type { TaiNs } from '#base/time/types.js';
import { bilingual, joinSentences, type Bilingual } from '#evidence/messages/text.js';
import { csvOfCheck } from '#verifier/documents/output/csv.js';
import {
  countAnswers,
  laboratoryLine,
  noteLines,
  periodLines,
  sumUpCheck,
  totalsLine,
  unfetchedLine,
  withWarnings,
} from '#verifier/documents/output/summary.js';
import type { CheckRecord } from '#verifier/documents/record.js';
import { isExpired, notJudgedNote, timeText } from '#verifier/documents/output/table.js';
import { printDocument, type Json, type OutputFormat } from '../../../shared/output/output.js';
import { isSized, columnsOf, renderFitted } from '../../../shared/output/layout.js';
import { documentCard, documentTable } from './text.js';
import { exitCodeOfResult } from '../../cli/answer-exit-code.js';
import type { Session } from '../../cli/settings.js';
import type { SavedProof } from './proofs.js';
import { closingJson } from '#operations/operator/closing-text.js';
import { refusalFields } from '#verifier/documents/output/refusal.js';

export interface CheckReport extends CheckRecord {
  /** Of the files on the disk, whatever they hold. */
  readonly fileCount: number;
  readonly proofs: readonly SavedProof[];
  /** Absent without an address. */
  readonly fetchFailures?: readonly FetchFailure[] | undefined;
  readonly fetchWarnings?: readonly FetchWarning[] | undefined;
}

export function printReport(
  session: Pick<Session, 'stdout' | 'stderr' | 'environment'>,
  format: OutputFormat | 'csv',
  language: Language,
  report: CheckReport,
): void {
  const { stdout, stderr, environment } = session;
  const summary = summaryOf(report)
    .map((line) => `${safeText(line[language])}\n`)
    .join('');
  if (format === 'json' || format === 'yaml')
    printDocument(stdout, format, jsonOfReport(report, language), () => '');
  else if (format === 'csv') {
    stdout.write(csvOfCheck(report, language));
    stderr.write(summary);
  } else {
    const [first, second] = report.documents;
    const width = format === 'wide' ? Infinity : columnsOf(stdout, environment);
    const isCard = stdout.isTTY === true && format !== 'wide' && first !== undefined && second === undefined;
    const documents = (): string =>
      isCard
        ? documentCard(first, report, language)
        : documentTable(report, language, width, isSized(stdout));
    stdout.write(renderFitted(session, format, () => documents() + summary));
  }
}

/**
 * @param isFinalNeeded whether every provisional result fails, and not only an overdue one
 * @param acceptsValid whether Valid is as good as a provisional answer
 */
export function exitCodeOfCheck(
  report: CheckReport,
  isFinalNeeded: boolean,
  acceptsValid = false,
): Session['exitCode'] {
  const { documents, proofs } = report;
  const isOverdue = documents.some(({ overdue }) => overdue !== null);
  const result = sumUpCheck(report);
  const code = exitCodeOfResult(
    result === 'unaudited' && acceptsValid ? 'provisional' : result,
    isFinalNeeded || isOverdue,
  );
  const lacksProof = proofs.some(({ failure }) => failure !== null);
  return code === exitCodes.ok && lacksProof ? exitCodes.notFullyChecked : code;
}

function summaryOf(report: CheckReport): readonly Bilingual[] {
  const { documents, proofs } = report;
  // After a mistyped name there is no answer that a caveat could qualify.
  const isNothingRead = documents.length > 0 && documents.every(({ answer }) => answer === 'unreadable');
  return [
    totalsLine(report),
    unfetchedLine(report),
    ...periodLines(report),
    ...noteLines(report),
    ...proofs.map((proof) => proofLine(proof, report.checkedAt)),
    ...(isNothingRead ? [] : caveatsOf(report)),
  ].filter((line) => line !== null);
}

function caveatsOf(report: CheckReport): readonly Bilingual[] {
  const genesis = report.geneses.find(({ pinned }) => !pinned);
  return [
    notJudgedNote(report.documents),
    laboratoryLine(report),
    genesis
      ? bilingual(
          `The evidence itself named its TAA. Compare this fingerprint with the one that the TAA publishes: ${genesis.hash}`,
          `どの TAA を信頼するかは、証拠自体の記載によります。次の識別値を、TAA の公表値と照合してください：${genesis.hash}`,
        )
      : null,
  ].filter((line) => line !== null);
}

function proofLine(
  { file, failure, earlierFile, isSettled, saveAgainAt, needsFinalEvidence, freeText }: SavedProof,
  now: TaiNs,
): Bilingual {
  if (failure !== null)
    return bilingual(`Not saved: ${file}: ${failure.en}.`, `${file} は保存していません：${failure.ja}。`);
  const date = saveAgainAt === null || saveAgainAt <= now ? null : timeText(saveAgainAt);
  const when = needsFinalEvidence
    ? bilingual(
        "with the TSA's final files or the TAA's archive, because the TAA has closed",
        '閉鎖した TAA のアーカイブか、TSA の最終版のファイルを指定して',
      )
    : date === null
      ? bilingual('when there is newer evidence', '新しい証拠が得られたら')
      : bilingual(`after ${date.en}`, `${date.ja}以降に`);
  return joinSentences(
    bilingual(`Saved ${file}.`, `${file} を保存しました。`),
    earlierFile === null
      ? null
      : bilingual(
          `The earlier proof gave another answer or held more evidence, and is kept as ${earlierFile}.`,
          `以前の証明ファイルは、判定が異なるか、より多くの証拠を含むため、${earlierFile} として残しました。`,
        ),
    isSettled
      ? null
      : bilingual(
          `It is not final yet; save it again ${when.en}.`,
          `まだ確定していないため、${when.ja}保存し直してください。`,
        ),
    ...freeText.map((text) =>
      bilingual(
        `Whoever gets it can read this free text: "${text}".`,
        `受け取った人は、次の自由記述を読めます：「${text}」。`,
      ),
    ),
  );
}

const utcOrNull = (time: TaiNs | null): string | null => (time === null ? null : utc(time));

function jsonOfReport(report: CheckReport, language: Language): Json {
  const { documents, checkedAt } = report;
  const rows = documents.flatMap((result) => result.rows);
  const documentTotals = countAnswers(documents);
  const geneses = report.geneses.map((one) => ({ ...one }));
  let nextRow = 0;
  return {
    result: sumUpCheck(report),
    files: report.fileCount,
    totals: countAnswers(rows),
    from: utcOrNull(report.from),
    until: utcOrNull(report.until),
    genesis: geneses[0] ?? null,
    geneses,
    demandsOutsideDate: report.demandsOutsideDate === true,
    demandsConfirmed: report.demandsConfirmed === true,
    note: notJudgedNote(documents)[language],
    rows: rows.map((row) => ({
      ...row,
      closed: row.closed && closingJson(row.closed),
      contradiction: row.contradiction && { ...row.contradiction },
      outsideDate: row.outsideDate && { ...row.outsideDate, time: posixLabel(row.outsideDate.time) },
      time: utcOrNull(row.time),
      knownAt: utcOrNull(row.knownAt),
      certificateEnds: utcOrNull(row.certificateEnds),
      validUntil: utcOrNull(row.validUntil),
      revocationKnownAt: utcOrNull(row.revocationKnownAt),
      recordedAt: utcOrNull(row.recordedAt),
      askAgainAt: utcOrNull(row.askAgainAt),
      wrongClockReportedAt: utcOrNull(row.wrongClockReportedAt),
      reason: row.reason[language],
      taa: row.taa && { ...row.taa },
      otherTaas: row.otherTaas.map((other) => ({ ...other })),
    })),
    checkedAt: utc(checkedAt),
    documentTotals,
    documentsWithWarnings: withWarnings(report).length,
    documents: documents.map(({ contents, taa, warningsText: _text, ...result }) => ({
      ...result,
      taa: taa ? { ...taa } : null,
      time: utcOrNull(result.time),
      askAgainAt: utcOrNull(result.askAgainAt),
      certificateEnds: utcOrNull(result.certificateEnds),
      validUntil: utcOrNull(result.validUntil),
      revocationKnownAt: utcOrNull(result.revocationKnownAt),
      isCertificateExpired: isExpired(result, checkedAt),
      reason: result.reason[language],
      warnings: result.warnings.map((warning) => ({ ...warning, text: warning.text[language] })),
      rows: result.rows.map(() => nextRow++),
      ...(contents && { contents: contents.map((file) => ({ ...file })) }),
    })),
    hidden: report.hidden,
    skipped: report.skipped,
    skippedFolders: report.skippedFolders ?? [],
    usedEvidence: report.usedEvidence ?? [],
    strayProofs: report.strayProofs ?? [],
    unreadEvidence: report.unreadEvidence ?? [],
    refusedEvidence: [...report.refusedEvidence].map(([file, refusal]) => ({
      file,
      ...refusal,
      ...refusalFields(refusal),
    })),
    ...(report.fetchFailures && { fetchFailures: report.fetchFailures.map((failure) => ({ ...failure })) }),
    ...(report.fetchWarnings && { fetchWarnings: report.fetchWarnings.map((warning) => ({ ...warning })) }),
    proofs: report.proofs.map((proof) => ({
      ...proof,
      failure: proof.failure?.[language] ?? null,
      saveAgainAt: utcOrNull(proof.saveAgainAt),
    })),
  };
}

/** Reports every ten seconds, and so never in a short run. */
export function progressPrinter(
  { stderr }: Session,
  language: Language,
): (filesDone: number, fileCount: number) => void {
  let fileCount = 0;
  const report = throttleProgress(({ leaves: done, secondsLeft }) => {
    const left = Math.ceil(secondsLeft);
    const text = bilingual(
      `${done} of ${fileCount} files checked, about ${left} s left`,
      `${fileCount} ファイル中 ${done} ファイルを検証しました（残り約 ${left} 秒）`,
    );
    stderr.write(`taactl: ${text[language]}\n`);
  });
  return (filesDone, count) => {
    fileCount = count;
    if (filesDone < fileCount) report(filesDone, fileCount);
  };
}
