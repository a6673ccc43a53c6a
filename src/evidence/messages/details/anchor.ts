/** The lines of an answer about the anchors (time-stamps of outside services) that date its audits. */

import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import {
  judgeAnchors,
  type AuditAnchor,
  type JudgedAnchors,
  type ProvingAnchor,
} from '../../moment/anchors.js';
import type { JudgedMoment } from '../../moment/index.js';
import { bidiIsolate, bilingual, joinSentences, wholeSecond, type Bilingual, type Line } from '../text.js';
import { fetchBracketCommand } from './commands.js';

const line = (tone: NonNullable<Line['tone']>, text: Bilingual): Line => ({
  field: 'anchor',
  label: bilingual('Outside time-stamp', '外部タイムスタンプ'),
  tone,
  text,
});

const warnings: Readonly<Record<AuditAnchor['timing'], Bilingual | null>> = {
  inTime: null,
  late: bilingual(
    'LATE: that is more than two days after the measurement. A rewritten log can be stamped again, so ask the TAA why.',
    '遅延：測定から 2 日を超えています。書き換えたログにも付与し直せるため、TAA に理由を確認してください。',
  ),
  early: bilingual(
    'EARLY: that is before the measurement, so the clock of this service or of the TAA was wrong.',
    '矛盾：測定より前の時刻です。このサービスか TAA の時計が誤っていたことになります。',
  ),
};

/** What a person gave beside the evidence. Either may be missing. */
export interface OutsideEvidence {
  readonly anchors: readonly ProvingAnchor[] | null;
  readonly roots: readonly Uint8Array[] | null;
}

/** Judges the anchors if both they and roots are given. If only one of the two is, a line asks for the other. */
export function describeOutsideEvidence(
  moment: JudgedMoment,
  { anchors, roots }: OutsideEvidence,
): { readonly found: JudgedAnchors | null; readonly lines: readonly Line[] } {
  if (roots === null) return { found: null, lines: anchors === null ? [] : [anchorsWithoutRoots] };
  const found = judgeAnchors(moment, anchors ?? [], roots);
  return {
    found,
    lines:
      anchors === null
        ? [line('doubt', rootsWithoutAnchors(fetchBracketCommand(moment)))]
        : describeAnchors(found),
  };
}

/** One line for each time-stamp that is the earliest of some audit, and one for each reason why others do not count. */
export function describeAnchors({ audits, refused }: JudgedAnchors): readonly Line[] {
  const groups = new Map<string, JudgedAnchors['audits']>();
  for (const audit of audits) {
    const key = JSON.stringify(audit.anchor);
    groups.set(key, [...(groups.get(key) ?? []), audit]);
  }
  return [
    ...[...groups.values()].map((group) => describeGroup(nameAudits(group), group[0]?.anchor ?? null)),
    ...[...new Set(refused)]
      .map(bidiIsolate)
      .map((why) =>
        line(
          'doubt',
          bilingual(
            `A time-stamp does not count: ${why}.`,
            `採用できないタイムスタンプがあります（${why}）。`,
          ),
        ),
      ),
  ];
}

function nameAudits(audits: JudgedAnchors['audits']): Bilingual {
  const numbers = audits.map(({ sequence }) => sequence);
  const en =
    numbers.length === 1
      ? `audit ${numbers.join()}`
      : `audits ${numbers.slice(0, -1).join(', ')} and ${numbers.at(-1)}`;
  return bilingual(en, `時刻監査 ${numbers.join('、')}`);
}

function describeGroup(audits: Bilingual, anchor: AuditAnchor | null): Line {
  if (anchor === null)
    return line(
      'doubt',
      bilingual(
        `None under the given roots covers ${audits.en}. A TAA that is anchored gets at least one each day.`,
        `指定したルート証明書で検証でき、${audits.ja} を対象とするものはありません。アンカーを設定した TAA は、1 日に 1 回以上付与を受けます。`,
      ),
    );
  const at = wholeSecond(taiFromDate(1000 * anchor.time), builtinLeapTable);
  const signer = bidiIsolate(anchor.signer);
  const existed = bilingual(
    `The log held ${audits.en} at ${at.en}, says "${signer}".`,
    `「${signer}」によれば、${audits.ja} は ${at.ja}の時点でログに存在していました。`,
  );
  return line(anchor.timing === 'inTime' ? 'good' : 'doubt', joinSentences(existed, warnings[anchor.timing]));
}

const anchorsWithoutRoots: Line = line(
  'plain',
  bilingual(
    'Not verified: give the root certificates of the outside services too (in taactl: --tsa-roots FILE).',
    '検証していません。外部サービスのルート証明書も指定してください（taactl では --tsa-roots FILE）。',
  ),
);

/** Anchors date single audits, and a coverage statement names none. */
export const anchorsWithoutAudits: Line = line(
  'doubt',
  bilingual(
    'Not verified, because the published evidence gives this answer, and names no single audits. Outside time-stamps date only single audits.',
    '検証していません。この判定は、個々の時刻監査を含まない公開の証拠に基づいています。外部タイムスタンプの対象は、個々の時刻監査です。',
  ),
);

const rootsWithoutAnchors = (command: string): Bilingual =>
  bilingual(
    `No anchors file is given. The TAA has one a day after the audits: ${command} --tsa-roots ROOTS.`,
    `アンカーファイルが指定されていません。時刻監査の翌日以降に取得してください（${command} --tsa-roots ROOTS）。`,
  );
