/** The lines that list the audits around a moment, in English and Japanese. */

import type { LeapTable } from '#base/time/leap-table.js';
import { bilingual, instant, joinSentences, length, type Bilingual, type Line, type Tone } from '../text.js';
import type { JudgedMoment } from '../../moment/index.js';
import type {
  AbsentAudits,
  AuditOutcome,
  FoldedAudits,
  ListedAudits,
  RecordedAudit,
} from '../../explanation/audits.js';

type Side = 'before' | 'after' | null;

const labels = {
  earlier: bilingual('Earlier audit', 'それ以前の時刻監査'),
  before: bilingual('Audit before', '直前の時刻監査'),
  unknown: bilingual('Audit', '時刻監査'),
  after: bilingual('Audit after', '直後の時刻監査'),
  later: bilingual('Later audit', 'それ以後の時刻監査'),
} as const;

export function auditLines(judged: JudgedMoment): readonly Line[] {
  const audits = judged.explanation?.audits ?? [];
  const sides = audits.map((audit) => findSide(audit, judged));
  return audits.map((audit, position) => {
    const label = labelAt(position, audits, sides);
    return {
      field: label.en.toLowerCase(),
      label,
      tone: chooseTone(audit),
      text: describeListed(audit, judged.leapTable),
    };
  });
}

/** Null for an audit within the moment, and for audits whose times are not listed. */
function findSide(audit: ListedAudits, { moment, before, after }: JudgedMoment): Side {
  if (audit.kind !== 'recorded' || audit.time === null) return null;
  if (audit.sequence === before?.statement.sequence) return 'before';
  if (audit.sequence === after?.statement.sequence) return 'after';
  const time = audit.began ?? audit.time;
  if (time <= moment.earliest) return 'before';
  return time >= moment.latest ? 'after' : null;
}

/** An audit is *the* audit before or after the moment only if no other audit may lie in between. */
function labelAt(position: number, audits: readonly ListedAudits[], sides: readonly Side[]): Bilingual {
  const isNextTo = (neighbour: number): boolean =>
    audits[neighbour]?.kind !== 'absent' && audits[neighbour]?.kind !== 'folded';
  if (position < sides.lastIndexOf('before')) return labels.earlier;
  if (sides[position] === 'before') return isNextTo(position + 1) ? labels.before : labels.earlier;
  if (sides.slice(0, position).includes('after')) return labels.later;
  if (sides[position] === 'after') return isNextTo(position - 1) ? labels.after : labels.later;
  return labels.unknown;
}

/** A passed audit gets no tick of its own, because only the line about the clock weighs it. */
function chooseTone(audit: ListedAudits): Tone {
  if (audit.kind === 'absent')
    return audit.known === 'failed' || audit.known === 'wrongSigner' ? 'bad' : 'plain';
  return audit.outcome === 'fail' || audit.outcome === 'wrongSigner' ? 'bad' : 'plain';
}

function describeListed(audit: ListedAudits, leapTable: LeapTable): Bilingual {
  if (audit.kind === 'recorded') return recordedText(audit, leapTable);
  return audit.kind === 'absent' ? absentText(audit) : foldedText(audit);
}

const outcomes: Readonly<Record<AuditOutcome, Bilingual>> = {
  pass: bilingual('passed', '合格'),
  fail: bilingual('FAILED', '不合格'),
  inconclusive: bilingual('decided nothing', '判定不能'),
  wrongSigner: bilingual('found an unregistered signing key', '未登録の署名鍵を検出'),
  uncertified: bilingual(
    'passed, without a certificate in this evidence',
    '合格（証明書はこの証拠にありません）',
  ),
};

function recordedText(audit: RecordedAudit, leapTable: LeapTable): Bilingual {
  const { sequence, outcome, node } = audit;
  const { en, ja } = outcomes[outcome];
  const when = describeTime(audit, leapTable);
  return joinSentences(
    bilingual(
      `Audit ${sequence} ${en}, ${when.en}, by node ${node}.`,
      `時刻監査 ${sequence}：${ja}。${when.ja}、ノード ${node} が実施。`,
    ),
    offsetSentence(audit),
  );
}

function describeTime({ time, began }: RecordedAudit, leapTable: LeapTable): Bilingual {
  if (time === null) return bilingual('at an unknown time', '日時不明');
  const at = instant(time, leapTable);
  if (began === undefined) return bilingual(`at ${at.en}`, at.ja);
  const start = instant(began, leapTable);
  return bilingual(`begun at ${start.en} and recorded at ${at.en}`, `${start.ja}に開始、${at.ja}に記録`);
}

function offsetSentence({ offset, limit }: RecordedAudit): Bilingual | null {
  if (offset === null) return null;
  const low = length(offset.low, true);
  const high = length(offset.high, true);
  const allowed =
    limit === null
      ? bilingual('', '')
      : bilingual(`, and the limit was ±${length(limit)}`, `、許容範囲は ±${length(limit)}`);
  return bilingual(
    `The TSA's clock minus UTC was between ${low} and ${high}${allowed.en}.`,
    `TSA の時計と UTC との差は ${low} から ${high} の間${allowed.ja}。`,
  );
}

function absentText({ sequence, last, known }: AbsentAudits): Bilingual {
  if (known === 'failed')
    return bilingual(
      `Audit ${sequence} FAILED, as a later record says. Its own record, with its time and offset, is not in this evidence.`,
      `時刻監査 ${sequence}：不合格（後の記録による）。日時と時刻差を示す記録そのものは、この証拠にありません。`,
    );
  if (known === 'wrongSigner')
    return bilingual(
      `Audit ${sequence} ${outcomes.wrongSigner.en}, as a later record says. Its own record is not in this evidence.`,
      `時刻監査 ${sequence}：${outcomes.wrongSigner.ja}（後の記録による）。その記録そのものは、この証拠にありません。`,
    );
  if (known === 'recovery')
    return bilingual(
      'This evidence has no records of the audits in between. The cluster was recovered, which makes the numbers of the audits jump.',
      'この間の時刻監査の記録は、この証拠にありません。クラスタが復旧されているため、時刻監査の番号が飛んでいます。',
    );
  const count = last - sequence + 1;
  const isOne = count === 1;
  const absence = isOne
    ? bilingual(
        `The record of audit ${sequence} is not in this evidence.`,
        `時刻監査 ${sequence} の記録は、この証拠にありません。`,
      )
    : bilingual(
        `The records of the ${count} audits ${sequence} to ${last} are not in this evidence.`,
        `時刻監査 ${sequence}～${last}（${count} 回）の記録は、この証拠にありません。`,
      );
  const uncertified = isOne
    ? bilingual(
        'That audit got no certificate, so it does not count as passed.',
        'この時刻監査には、合格の証明書は発行されていません。',
      )
    : bilingual(
        'None of them got a certificate, so none counts as passed.',
        'いずれにも、合格の証明書は発行されていません。',
      );
  return joinSentences(absence, known === null ? null : uncertified);
}

function foldedText({ sequence, last, outcome }: FoldedAudits): Bilingual {
  const count = last - sequence + 1;
  const { en, ja } = outcomes[outcome];
  return bilingual(
    `Each of the ${count} audits ${sequence} to ${last} ${en}.`,
    `時刻監査 ${sequence}～${last}（${count} 回）：いずれも${ja}。`,
  );
}
