/** The details that `taactl cert verify` prints below an answer, in English and Japanese. Scripts read the English names. */

import { leapTableOf } from '#evidence/moment/question/leap-seconds.js';
import type { Refusal } from '#evidence/reasons/reason.js';
import {
  bilingual,
  instant,
  laboratoryCaveat,
  untranslated,
  type Line,
  type Bilingual,
} from '#evidence/messages/text.js';
import type { VerifiedBundle } from '#evidence/certificate/bundle.js';
import { recoveryLine, sourceName } from '#evidence/messages/certificate.js';
import { midpoint } from '#evidence/certificate/statement.js';
import type { RecoveredBoundary } from '#evidence/members/membership-chain.js';
import { recoveryText } from '../recovery/answers.js';
import { confirmationLines } from './confirmation-text.js';
import { detail, intervalText, methodLines } from './moment-text.js';

const verdicts = {
  pass: bilingual('pass', '合格'),
  fail: bilingual('fail', '不合格'),
  inconclusive: bilingual('inconclusive', '判定不能'),
} as const;

export function certificateLines({
  statement,
  checkpoint,
  lines,
  recoveries,
}: VerifiedBundle): readonly Line[] {
  const { verdict, audited, sequence, result, measuredAt, validity, auditor, source } = statement;
  const leapTable = leapTableOf([statement]);
  const measured = instant(midpoint(measuredAt), leapTable);
  const from = instant(validity.from.tai, leapTable);
  const until = instant(validity.to.tai, leapTable);
  const signers = lines.plain.join(', ');
  return [
    detail(bilingual('verdict', '時刻監査の結果'), verdicts[verdict]),
    detail(
      bilingual('device', '機器'),
      bilingual(`${audited.device}, audit ${sequence}`, `${audited.device}、時刻監査 ${sequence}`),
    ),
    detail(untranslated('TSA - UTC'), intervalText(result)),
    detail(bilingual('measured', '測定時刻'), bilingual(measuredAt.utc, measured.ja)),
    detail(
      bilingual('evidence', '有効期間'),
      bilingual(`from ${validity.from.utc} until ${validity.to.utc}`, `${from.ja}から ${until.ja}まで`),
    ),
    detail(
      bilingual('issued by', '発行したノード'),
      bilingual(`${auditor.node} at ${auditor.site}`, `${auditor.node}（拠点 ${auditor.site}）`),
    ),
    ...methodLines(statement),
    ...confirmationLines(statement),
    detail(bilingual('traceable to', '基準時刻源'), sourceName(source)),
    detail(
      bilingual('log', 'ログ'),
      bilingual(
        `${checkpoint.origin}, size ${checkpoint.size}, cosigned by ${signers}`,
        `${checkpoint.origin}、記録 ${checkpoint.size} 件、署名したノードは ${signers}`,
      ),
    ),
    ...recoveries.map(recoveryDetail),
  ];
}

const recoveryDetail = (recovery: RecoveredBoundary): Line =>
  detail(bilingual('recovery', '復旧'), bilingual(recoveryText(recovery), recoveryLine(recovery).text.ja));

/** The files that were used although the command did not name them, and the doubts files. */
export const fileLines = (further: readonly string[], doubts: readonly string[]): readonly Line[] => [
  ...further.map((name) => detail(bilingual('further file', '追加のファイル'), name)),
  ...doubts.map((name) => detail(bilingual('doubts file', '疑義ファイル'), name)),
];

export const setAsideLine = (name: string, { en, ja }: Bilingual): Line =>
  detail(bilingual('set aside', '使わなかったファイル'), bilingual(`${name}: ${en}`, `${name}（${ja}）`));

const verifiedLabel = bilingual('verified', '検証');

/** @param isTheirs the genesis came with the evidence, from the party that is being verified */
export function verifiedLine(isLaboratory: boolean, isTheirs: boolean): Line {
  const parts = [bilingual('yes', '検証できました。')];
  if (isLaboratory)
    parts.push(bilingual(', of a laboratory: no proof of traceability to UTC(NICT)', laboratoryCaveat.ja));
  if (isTheirs)
    parts.push(bilingual(', if the genesis below is the right one', '下記の識別値が正しいことが前提です。'));
  return detail(
    verifiedLabel,
    bilingual(parts.map(({ en }) => en).join(''), parts.map(({ ja }) => ja).join('')),
  );
}

export function fingerprintLine(hash: string, isTheirs: boolean): Line {
  const unchecked = bilingual(
    `${hash}; given with the evidence: compare it with the TAA's published fingerprint`,
    `${hash}（証拠とともに取得した値です。TAA の公表値と照合してください）`,
  );
  return detail(bilingual('genesis', 'TAA の識別値'), isTheirs ? unchecked : hash);
}

/** The first line has already given the reason in the reader's language. */
export const refusalLines = ({ codes, message }: Refusal): readonly Line[] => [
  detail(verifiedLabel, bilingual('NO', '検証できません')),
  detail(bilingual('reasons', '理由コード'), codes.join(', ')),
  detail(bilingual('because', '詳細（英語）'), message),
];
