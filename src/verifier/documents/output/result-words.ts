/** Adds sentences for people, and reason codes for programs, to the result of checking one document (../result.ts). */

import type { TaiNs } from '#base/time/types.js';
import { asClauses, asSentences, explainAnswer } from '#evidence/messages/render.js';
import { distinctReasons, listReasonCodes } from '#evidence/reasons/reason.js';
import type { JudgedDocument } from '../result.js';
import type { CheckRow, DocumentResult, Explained, Outcome } from '../rows.js';
import type { JudgedRow } from '../stamp-row.js';

const explain = ({ answer, reasons }: Outcome, now: TaiNs | undefined): Required<Explained> => ({
  answer,
  reason: explainAnswer(answer, reasons, now),
  reasonCodes: listReasonCodes(answer, reasons),
});

function wordRow({ answer, reasons, ...row }: JudgedRow, now: TaiNs | undefined): Required<CheckRow> {
  const { file, document, kind, time, tsa, device, knownAt, ...details } = row;
  return {
    file,
    document,
    kind,
    time,
    tsa,
    device,
    knownAt,
    ...explain({ answer, reasons }, now),
    ...details,
  };
}

export function wordResult(judged: JudgedDocument, now?: TaiNs): DocumentResult {
  const { file, sha256, answer, reasons, rows, warnings, ...details } = judged;
  return {
    file,
    sha256,
    ...explain({ answer, reasons }, now),
    ...details,
    rows: rows.map((row) => wordRow(row, now)),
    warnings: warnings.map((warning) => ({
      code: warning.code,
      text: asClauses(warning.reasons, 'holder'),
      ...(warning.next && { next: warning.next }),
    })),
    warningsText: asSentences(distinctReasons(warnings.flatMap((warning) => warning.reasons)), 'holder'),
  };
}
