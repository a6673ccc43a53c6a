/** Builds the section of the verification page that shows one verified audit certificate. */

import { taiNs } from '#base/time/types.js';
import { leapTableOf } from '#evidence/moment/question/leap-seconds.js';
import {
  bidiIsolate,
  bilingual,
  instant,
  joinSentences,
  length,
  untranslated,
  type Bilingual,
  type Line,
  type Section,
} from '#evidence/messages/text.js';
import { methodLine } from '#evidence/messages/details/token-audit.js';
import type { VerifiedBundle } from '#evidence/certificate/bundle.js';
import { recoveryLine } from '#evidence/messages/certificate.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';

export function auditSection(audit: VerifiedBundle): Section {
  const { statement } = audit;
  return {
    heading: bilingual(`Audit ${statement.sequence}`, `時刻監査 ${statement.sequence}`),
    lines: [deviceLine(statement), measuredLine(statement), resultLine(statement), ...proofLines(audit)],
  };
}

/** For an audit whose time and result the answer has listed already: only what its certificate adds. */
export function listedAuditSection(audit: VerifiedBundle): Section {
  const { sequence, auditor, source } = audit.statement;
  const site = bidiIsolate(auditor.site);
  const scale = bidiIsolate(source.name);
  const measured: Line = {
    label: bilingual('Measured', '測定'),
    text: bilingual(`At ${site}, against ${scale}.`, `拠点 ${site} で、${scale} を基準に測定しました。`),
  };
  return {
    heading: bilingual(`The certificate of audit ${sequence}`, `時刻監査 ${sequence} の証明書`),
    lines: [deviceLine(audit.statement), measured, ...proofLines(audit)],
  };
}

function deviceLine({ audited }: TimeAuditStatement): Line {
  const named = audited.distinguishedName === null ? '' : ` (${bidiIsolate(audited.distinguishedName)})`;
  return {
    label: bilingual('Device', '対象機器'),
    text: untranslated(`${bidiIsolate(audited.device)}${named}`),
  };
}

function measuredLine(statement: TimeAuditStatement): Line {
  const { auditor, measuredAt } = statement;
  const at = instant(taiNs((measuredAt.earliest + measuredAt.latest) / 2n), leapTableOf([statement]));
  const site = bidiIsolate(auditor.site);
  return {
    label: bilingual('Measured', '測定'),
    text: bilingual(
      `${at.en}, by node ${auditor.node} at ${site}.`,
      `${at.ja}、拠点 ${site} のノード ${auditor.node} が測定しました。`,
    ),
  };
}

const verdictMessages = {
  pass: bilingual('the audit was passed', '判定は合格です'),
  fail: bilingual('the audit FAILED', '判定は不合格です'),
  inconclusive: bilingual('the audit decided nothing', '合否は判定できませんでした'),
} as const;

function resultLine({ result, limits, source, verdict }: TimeAuditStatement): Line {
  const low = length(result.low, true);
  const high = length(result.high, true);
  const limit = length(limits.offset);
  const scale = bidiIsolate(source.name);
  return {
    label: bilingual('Result', '結果'),
    tone: verdict === 'pass' ? 'good' : 'bad',
    text: bilingual(
      `The clock of the TSA differed from ${scale} by between ${low} and ${high}. The limit is ±${limit}: ${verdictMessages[verdict].en}.`,
      `TSA の時計と ${scale} との時刻差は ${low} から ${high} の間でした。許容範囲は ±${limit} で、${verdictMessages[verdict].ja}。`,
    ),
  };
}

/** How the audit was made and confirmed, and what proves it. */
function proofLines({ statement, checkpoint, lines, recoveries }: VerifiedBundle): readonly Line[] {
  const leapTable = leapTableOf([statement]);
  const from = instant(statement.validity.from.tai, leapTable);
  const to = instant(statement.validity.to.tai, leapTable);
  const signers = lines.plain.join(', ');
  return [
    ...(statement.tokenAudit ? [methodLine(statement.tokenAudit, statement.legs.tsaMinusTaa.samples)] : []),
    {
      label: bilingual('The clock that measured', '測定に使用した TAA 時計'),
      text: describeConfirmation(statement),
    },
    {
      label: bilingual('Evidence', '証拠の有効期間'),
      text: bilingual(`From ${from.en} until ${to.en}.`, `${from.ja}から ${to.ja}まで。`),
    },
    {
      label: bilingual('Log', 'ログ'),
      text: bilingual(
        `It is among the ${checkpoint.size} records that these nodes have signed: ${signers}.`,
        `ノード ${signers} が署名した ${checkpoint.size} 件の記録に含まれています。`,
      ),
    },
    ...recoveries.map(recoveryLine),
  ];
}

const confirmations = {
  reference: bilingual(
    'A later sample of the reference confirmed it.',
    'その後の基準時刻源のサンプルで確認されました。',
  ),
  peers: bilingual(
    'Two later rounds among the nodes confirmed it.',
    'その後 2 回のノード間の比較で確認されました。',
  ),
  agree: bilingual('A majority of the nodes agreed with it.', '過半数のノードと時刻が一致しました。'),
  disagree: bilingual('The other nodes disagreed with it.', 'ほかのノードと時刻が一致しませんでした。'),
  unknown: bilingual(
    'Too few other nodes answered to compare it.',
    '応答したノードが不足し、比較できませんでした。',
  ),
  unmonitored: bilingual('No monitor source was heard.', '監視用時刻源からの応答はありませんでした。'),
  none: bilingual(
    'No monitor source contradicted the reference.',
    '基準時刻源と矛盾する監視用時刻源はありませんでした。',
  ),
  suspected: bilingual(
    'A monitor source found the reference wrong.',
    '監視用時刻源の 1 つが、基準時刻源の誤りを示しました。',
  ),
  confirmed: bilingual(
    'The monitor sources found the reference wrong.',
    '複数の監視用時刻源が、基準時刻源の誤りを示しました。',
  ),
} as const;

const describeConfirmation = ({ clock, confirmation }: TimeAuditStatement): Bilingual =>
  confirmation === null
    ? bilingual('What confirmed it is not stated.', '確認方法は記載されていません。')
    : joinSentences(
        confirmations[confirmation.by],
        confirmations[confirmation.peers],
        confirmations[clock.unmonitored ? 'unmonitored' : confirmation.anomaly],
      );
