/**
 * The signed values on a printed audit certificate, in English and Japanese. The sheet prints these lines and the verifiers show them, so
 * that a reader can compare the two digit by digit.
 */

import { safeText } from '#base/safe-text.js';
import { abs } from '#base/time/arithmetic.js';
import { leapTableOf } from '../moment/question/leap-seconds.js';
import { bilingual, instant, length, untranslated, wholeSecond, type Bilingual, type Line } from './text.js';
import { sourceName } from './certificate.js';
import { midpoint, type Difference, type TimeAuditStatement } from '../certificate/statement.js';

/** One link of the chain of traceability, or the sum of the links. */
export interface PrintedDifference {
  readonly label: Bilingual;
  /** The lower bound, the best estimate and the upper bound. */
  readonly milliseconds: readonly string[];
}

export interface PrintedValues {
  readonly number: Line;
  readonly taa: Line;
  readonly subscriber: Line;
  readonly tsa: Line;
  /** Null if the certificate names no time-stamping unit. */
  readonly unit: Line | null;
  readonly audit: Line;
  readonly differences: readonly PrintedDifference[];
  readonly verdict: Line;
  readonly validity: Line;
  readonly policy: Line;
  readonly source: Line;
}

const labels = {
  number: bilingual('Certificate no.', '証明書番号'),
  taa: bilingual('Audited by (TAA)', '時刻配信事業者（TAA）'),
  subscriber: bilingual('Subscriber', '加入者'),
  tsa: bilingual('Audited clock (TSA)', '対象機器（TSA）'),
  unit: bilingual('Time-stamping unit', 'タイムスタンプユニット'),
  audit: bilingual('Time of the audit', '時刻監査の日時'),
  verdict: bilingual('Limit and verdict', '判定と許容範囲'),
  validity: bilingual('Validity', '有効期間'),
  policy: bilingual('TAA policy', '運用規程'),
  source: bilingual('Reference', '基準時刻源'),
} as const;

const verdicts = {
  pass: bilingual('Passed', '合格'),
  fail: bilingual('Failed', '不合格'),
  inconclusive: bilingual('Inconclusive', '判定不能'),
} as const;

export function printedValues(statement: TimeAuditStatement): PrintedValues {
  const { serial, clusterId, audited, legs, result, policy, source } = statement;
  const unit = audited.distinguishedName;
  const reference = /^UTC\(\w+\)$/.test(source.name)
    ? untranslated(source.name)
    : bilingual('reference', '基準時刻源');
  const minusReference = (clock: string): Bilingual =>
    bilingual(`${clock} − ${reference.en}`, `${clock} − ${reference.ja}`);
  return {
    number: { label: labels.number, text: untranslated(String(serial)) },
    taa: { label: labels.taa, text: untranslated(clusterId) },
    subscriber: { label: labels.subscriber, text: untranslated(audited.subscriber) },
    tsa: { label: labels.tsa, text: untranslated(audited.device) },
    unit: unit === null ? null : { label: labels.unit, text: untranslated(safeText(unit)) },
    audit: { label: labels.audit, text: auditText(statement) },
    differences: [
      printedDifference(untranslated('TSA − TAA'), legs.tsaMinusTaa),
      printedDifference(minusReference('TAA'), legs.taaMinusUtc),
      printedDifference(minusReference('TSA'), result),
    ],
    verdict: { label: labels.verdict, text: verdictText(statement, minusReference('TSA')) },
    validity: { label: labels.validity, text: validityText(statement) },
    policy: { label: labels.policy, text: untranslated(`OID ${policy.oid}`) },
    source: sourceLine(statement),
  };
}

function auditText(statement: TimeAuditStatement): Bilingual {
  const { measuredAt, sequence } = statement;
  const time = instant(midpoint(measuredAt), leapTableOf([statement]));
  return bilingual(`${time.en} (audit ${sequence} of this TSA)`, `${time.ja}　時刻監査番号 ${sequence}`);
}

const printedDifference = (label: Bilingual, { low, offset, high }: Difference): PrintedDifference => ({
  label,
  milliseconds: [low, offset, high].map(exactMs),
});

/** `+0.001250`: milliseconds with every digit, so that the sheet states exactly what was signed. */
function exactMs(ns: bigint): string {
  const magnitude = abs(ns);
  const digits = `${magnitude / 1_000_000n}.${String(magnitude % 1_000_000n).padStart(6, '0')}`;
  if (ns === 0n) return digits;
  return ns < 0n ? `-${digits}` : `+${digits}`;
}

function verdictText({ verdict, limits }: TimeAuditStatement, difference: Bilingual): Bilingual {
  const word = verdicts[verdict];
  const limit = length(limits.offset);
  return bilingual(
    `${word.en}. The whole interval of ${difference.en} must lie within ±${limit}.`,
    `${word.ja}（${difference.ja} の区間全体が ±${limit} の範囲内にあること）`,
  );
}

/** A failed audit or a stop ends the validity earlier, so its end is only the latest one. */
function validityText(statement: TimeAuditStatement): Bilingual {
  const leapTable = leapTableOf([statement]);
  const from = wholeSecond(statement.validity.from.tai, leapTable);
  const until = wholeSecond(statement.validity.to.tai, leapTable);
  return bilingual(`from ${from.en} to at most ${until.en}`, `${from.ja}～最長 ${until.ja}`);
}

function sourceLine({ source }: TimeAuditStatement): Line {
  const { en, ja } = sourceName(source);
  const line = { label: labels.source, text: bilingual(safeText(en), safeText(ja)) };
  return source.oid === null ? line : { ...line, exact: `OID ${source.oid}` };
}
