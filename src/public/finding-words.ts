/** Turns a verification outcome into text: the answer first, then the evidence for it. */

import { hexOf } from '../base/bytes.js';
import { taiNs, type TaiNs } from '../time/types.js';
import type { VerifiedBundle } from '../verify/certificate/bundle.js';
import type { RecoveredBoundary } from '../verify/members/membership-chain.js';
import type { JudgedMoment } from '../verify/moment/index.js';
import type { TimeAuditStatement } from '../verify/certificate/statement.js';
import {
  instant,
  isolated,
  joined,
  length,
  ofLaboratory,
  said,
  same,
  type Presentation,
  type Line,
  type Said,
  type Section,
} from '../verify/answer/text.js';
import type { JudgedCertificate } from '../verify/answer/certificate.js';
import { leapTableOf } from '../verify/answer/leap-seconds.js';
import type { Refusal } from '../verify/answer/refusal-words.js';
import {
  describeCertificate,
  describeMoment,
  describeRefusal,
  type AnswerWords,
} from '../verify/answer/words.js';
import type { Finding, Trusted } from './examination.js';
import { lackWords } from './lack-words.js';
import { statusAnswer } from './status-words.js';

export function answerOf(finding: Finding, now: TaiNs): Presentation {
  switch (finding.is) {
    case 'lacking': {
      const [title, lead] = lackWords[finding.lack];
      return { tone: 'plain', title, lead, sections: [] };
    }
    case 'refused':
      return refusalOf(finding);
    case 'status':
      return underGenesis(statusAnswer(finding.status, now), finding.trusted, false);
    case 'certificate':
      return underGenesis(certificateAnswer(finding.judged), finding.trusted);
    case 'moment':
      return underGenesis(momentAnswer(finding.judged, finding.audit), finding.trusted);
  }
}

export function refusalOf(refusal: Refusal): Presentation {
  const { codes, message } = refusal;
  const { tone, title } = describeRefusal(refusal);
  const detail = {
    label: said('In detail', '詳細（英語）'),
    text: same(isolated(message)),
    exact: codes.join(' '),
  };
  return {
    tone,
    title,
    lead: same(''),
    sections: [{ heading: said('For an expert', '専門家向けの情報'), lines: [detail] }],
  };
}

/** Adds the caveat that anybody can create a genesis and evidence under it. Every answer gets it; one about evidence has it in its lead. */
function underGenesis(
  answer: Presentation,
  { genesis, hash, isCompared }: Trusted,
  isEvidence = true,
): Presentation {
  const ofHash: Line = {
    label: said('Genesis', 'ジェネシス'),
    tone: isCompared ? 'good' : 'doubt',
    text: isCompared
      ? said('Its hash is the one that you typed.', 'ハッシュは、入力された値と一致します。')
      : said(
          'Anybody can make a genesis. Compare this hash with the one that the TAA published:',
          'ジェネシスは誰でも作成できます。次のハッシュを、TAA が公表した値と照合してください。',
        ),
    exact: hexOf(hash),
  };
  const condition = said(
    'All this holds if the genesis is the right one.',
    'いずれも、ジェネシスが正しいことが前提です。',
  );
  const lines = [{ label: same('TAA'), text: same(genesis.clusterId) }, ofHash];
  return {
    ...answer,
    lead: joined(
      answer.lead,
      isEvidence && !isCompared ? condition : null,
      genesis.lab ? ofLaboratory : null,
    ),
    sections: [...answer.sections, { heading: said('Where trust starts', '信頼の起点'), lines }],
  };
}

const verdictWords = {
  pass: said('the audit was passed', '監査は合格です'),
  fail: said('the audit FAILED', '監査は不合格です'),
  inconclusive: said('the audit decided nothing', '監査は判定不能です'),
} as const;

const presented = (
  { tone, title, scope, lines }: AnswerWords,
  audits: readonly VerifiedBundle[],
): Presentation => ({
  tone,
  title,
  lead: scope ?? same(''),
  sections: [{ heading: said('The answer', '回答'), lines }, ...audits.map(auditSection)],
});

function certificateAnswer(judged: JudgedCertificate): Presentation {
  const shown = presented(describeCertificate(judged), [judged.audit]);
  const hint = said(
    'It proves one measurement. To ask about another moment, type it, or add a time-stamp token.',
    '証明されるのは 1 回の測定です。別の時点について調べるには、時点を入力するか、タイムスタンプトークンを追加してください。',
  );
  return { ...shown, lead: joined(shown.lead, hint) };
}

function momentAnswer(judged: JudgedMoment, given: VerifiedBundle | null): Presentation {
  const { inForce, before, after } = judged;
  const audits = new Map(
    [given, inForce, before, after].filter((one) => one !== null).map((one) => [one.statement.sequence, one]),
  );
  return presented(
    describeMoment(judged),
    [...audits].sort(([a], [b]) => a - b).map(([, audit]) => audit),
  );
}

function auditSection({ statement, checkpoint, lines, recoveries }: VerifiedBundle): Section {
  const { sequence, audited, auditor, measuredAt, result, limits, source, validity, verdict } = statement;
  const leapTable = leapTableOf([statement]);
  const at = instant(taiNs((measuredAt.earliest + measuredAt.latest) / 2n), leapTable);
  const [from, to] = [instant(validity.from.tai, leapTable), instant(validity.to.tai, leapTable)];
  const [low, high, limit] = [length(result.low, true), length(result.high, true), length(limits.offset)];
  const [scale, site, signers] = [isolated(source.name), isolated(auditor.site), lines.plain.join(', ')];
  const named = audited.distinguishedName === null ? '' : ` (${isolated(audited.distinguishedName)})`;
  return {
    heading: said(`Audit ${sequence}`, `監査 ${sequence}`),
    lines: [
      { label: said('Device', '機器'), text: same(`${isolated(audited.device)}${named}`) },
      {
        label: said('Measured', '測定'),
        text: said(
          `${at.en}, by node ${auditor.node} at ${site}.`,
          `${at.ja}、拠点 ${site} のノード ${auditor.node} による。`,
        ),
      },
      {
        label: said('Result', '結果'),
        tone: verdict === 'pass' ? 'good' : 'bad',
        text: said(
          `The clock of the TSA differed from ${scale} by between ${low} and ${high}. The limit is ±${limit}: ${verdictWords[verdict].en}.`,
          `TSA の時計と ${scale} との差は ${low} から ${high} の間でした。許容差は ±${limit} で、${verdictWords[verdict].ja}。`,
        ),
      },
      { label: said('The clock that measured', '測定に使った時計'), text: confirmationOf(statement) },
      {
        label: said('Evidence', '証拠の有効期間'),
        text: said(`From ${from.en} until ${to.en}.`, `${from.ja}から ${to.ja}まで。`),
      },
      {
        label: said('Log', 'ログ'),
        text: said(
          `It is among the ${checkpoint.size} records that these nodes have signed: ${signers}.`,
          `ノード ${signers} が署名した ${checkpoint.size} 件の記録に含まれています。`,
        ),
      },
      ...recoveries.map(recoveryLine),
    ],
  };
}

const confirmations = {
  reference: said(
    'A later sample of the reference confirmed it.',
    'その後の参照時刻源のサンプルで確認されました。',
  ),
  peers: said(
    'Two later rounds among the nodes confirmed it.',
    'その後 2 回のノード間の比較で確認されました。',
  ),
  agree: said('A majority of the nodes agreed with it.', '過半数のノードと一致しました。'),
  disagree: said('The other nodes disagreed with it.', 'ほかのノードと一致しませんでした。'),
  unknown: said(
    'Too few other nodes answered to compare it.',
    '応答したノードが少なく、比較できませんでした。',
  ),
  unmonitored: said('No monitor source was heard.', '監視用時刻源からの応答はありませんでした。'),
  none: said(
    'No monitor source contradicted the reference.',
    '参照時刻源と矛盾する監視用時刻源はありませんでした。',
  ),
  suspected: said(
    'A monitor source found the reference wrong.',
    '監視用時刻源の 1 つが、参照時刻源の誤りを示しました。',
  ),
  confirmed: said(
    'The monitor sources found the reference wrong.',
    '複数の監視用時刻源が、参照時刻源の誤りを示しました。',
  ),
} as const;

const confirmationOf = ({ clock, confirmation }: TimeAuditStatement): Said =>
  confirmation === null
    ? said('What confirmed it is not stated.', '確認方法は記載されていません。')
    : joined(
        confirmations[confirmation.by],
        confirmations[confirmation.peers],
        confirmations[clock.unmonitored ? 'unmonitored' : confirmation.anomaly],
      );

export const recoveryLine = ({ node, reason, orderedBy, allowedBy }: RecoveredBoundary): Line => ({
  label: said('Recovery', '復旧'),
  tone: 'doubt',
  text: said(
    `Before this, most nodes were lost and ${node} went on alone: ${isolated(reason)}. ${orderedBy} ordered it, with the keys of ${allowedBy.join(', ')}. What only the lost nodes held is not in this log.`,
    `これより前に過半数のノードが失われ、${node} が単独で継続しました（${isolated(reason)}）。${orderedBy} が ${allowedBy.join(', ')} の鍵とともに指示したものです。失われたノードだけが持っていた記録は、このログにありません。`,
  ),
});
