/**
 * The sentences about the audits of a clock and the permission to issue. A court may read them, so they claim only what the evidence shows.
 * For example, a clock was "vouched for", and never "was right".
 */

import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { bidiIsolate, bilingual, instant, length, type Bilingual } from '../text.js';
import { MAX_INTERVALS_APART } from '../../moment/audits.js';
import type { Restriction } from '../../moment/restriction.js';
import type { Prohibited } from '../../reasons/table.js';
import type { Sentences } from './sentence.js';

/** The number of an audit, or a question mark if the evidence lacks that audit. */
export const numbered = (audit: number | null): string => String(audit ?? '?');

export const endText = (end: TaiNs | null, leapTable: LeapTable): Bilingual =>
  end === null ? bilingual('?', '?') : instant(end, leapTable);

const twoAudits = ({ before, after }: { before: number | null; after: number | null }): Bilingual =>
  bilingual(
    `audits ${numbered(before)} and ${numbered(after)}`,
    `時刻監査 ${numbered(before)} と ${numbered(after)}`,
  );

function auditFailed(audit: number | null, at: TaiNs, leapTable: LeapTable | undefined): Bilingual {
  const { en, ja } = instant(at, leapTable);
  return bilingual(
    `audit ${numbered(audit)} failed at ${en}`,
    `時刻監査 ${numbered(audit)} が ${ja}に不合格になりました`,
  );
}

function prohibited({ at, leapTable, isUndated, leaf, text }: Prohibited, en: string, ja: string): Bilingual {
  const since = instant(at, leapTable);
  const atLatest = isUndated ? bilingual(' at the latest', '遅くとも ') : bilingual('', '');
  const why = text === '' ? '' : `: ${bidiIsolate(text)}`;
  return bilingual(
    `${en} since ${since.en}${atLatest.en} (record ${leaf}${why})`,
    `${atLatest.ja}${since.ja}以降、${ja}（記録 ${leaf}${why}）`,
  );
}

const restrictionEvents: Readonly<Record<Restriction['kind'], Bilingual>> = {
  stopped: bilingual('the TSA was stopped', 'TSA が停止されました'),
  released: bilingual('a stop was lifted', '停止が解除されました'),
  keySuspended: bilingual('the key of the device was suspended', '機器の鍵が一時停止されました'),
  keyCompromised: bilingual(
    'the key of the device was refused as stolen',
    '機器の鍵が盗難のため拒否されました',
  ),
};

const gapsInEvidence = {
  ofAnotherMoment: bilingual(
    'was fetched for another moment, and does not show',
    'は別の時点について取得されたもので',
  ),
  tooOld: bilingual('is too old to show', 'は古く'),
  silent: bilingual('does not show', 'からは'),
} as const;

export const auditSentences = {
  AUDIT_FAILED: ({ audit, at, leapTable }) => auditFailed(audit, at, leapTable),
  AUDIT_FAILED_NEARBY: ({ audit, at, leapTable }) => {
    const { en, ja } = auditFailed(audit, at, leapTable);
    return bilingual(
      `${en}, but the evidence does not show that this applies to the whole moment`,
      `${ja}が、それがこの時点の幅全体に当てはまるかは証拠からわかりません`,
    );
  },
  AUDIT_FAILED_LATER: ({ audit, at, leapTable }) => {
    const { en, ja } = instant(at, leapTable);
    return bilingual(
      `audit ${numbered(audit)} failed at ${en}, after the moment, and nothing shows when the clock went wrong`,
      `その時点より後の ${ja}に時刻監査 ${numbered(audit)} が不合格になっており、時計がいつずれたかはわかりません`,
    );
  },
  AUDIT_FAILED_UNDATED: ({ audit }) =>
    bilingual(
      `audit ${numbered(audit)} failed, and the evidence does not show when`,
      `時刻監査 ${numbered(audit)} が不合格になっていますが、その時刻は証拠からわかりません`,
    ),
  AUDIT_FAILED_CONCURRENTLY: ({ audit, after }) =>
    bilingual(
      `audit ${numbered(audit)} failed, and its node began it before it knew of audit ${numbered(after)}`,
      `時刻監査 ${numbered(audit)} が不合格になっており、これは、ノードが時刻監査 ${numbered(after)} を知る前に始めたものです`,
    ),
  NO_AUDIT_BEFORE: () =>
    bilingual(
      'no audit that was passed before the moment is given',
      'その時点より前に合格した時刻監査が指定されていません',
    ),
  NO_AUDIT_AFTER: ({ audit, end, leapTable }) => {
    const { en, ja } = endText(end, leapTable);
    return bilingual(
      `the moment is after the lease of audit ${numbered(audit)} (until ${en}) or after its validity, and no later audit is given`,
      `時刻監査 ${numbered(audit)} のリース（${ja}まで）または有効期間より後の時点で、その後の時刻監査が指定されていません`,
    );
  },
  NO_SPOT_CHECK_AFTER: (_, { withoutInterlock }) =>
    bilingual(
      `no audit that was passed after the moment is given, and a TSA ${withoutInterlock.en} is vouched for only between two`,
      `その時点より後に合格した時刻監査が指定されていません。${withoutInterlock.ja} TSA は、合格した 2 回の時刻監査の間だけ保証されます`,
    ),
  CERTIFICATE_ENDED: ({ audit, end, after, leapTable }) => {
    const { en, ja } = endText(end, leapTable);
    return bilingual(
      `the certificate of audit ${numbered(audit)} was valid only until ${en}, and audit ${numbered(after)} came after the moment`,
      `時刻監査 ${numbered(audit)} の証明書の有効期間は ${ja}までで、時刻監査 ${numbered(after)} はその時点より後です`,
    );
  },
  RECOVERY_BETWEEN: (audits) =>
    bilingual(
      `the cluster was recovered between ${twoAudits(audits).en}, and records of that time may be lost`,
      `${twoAudits(audits).ja} の間にクラスタが復旧されており、その間の記録は失われた可能性があります`,
    ),
  RESTRICTED_BETWEEN: (audits) =>
    bilingual(
      `between ${twoAudits(audits).en} the TSA was stopped or released, or a key of it was refused`,
      `${twoAudits(audits).ja} の間に、TSA の停止か解除、または鍵の一時停止がありました`,
    ),
  UNITS_CHANGED: (audits, { stampingUnit }) =>
    bilingual(
      `between ${twoAudits(audits).en} other ${stampingUnit.en}s were registered`,
      `${twoAudits(audits).ja} の間に、別の${stampingUnit.ja}が登録されました`,
    ),
  AUDITS_TOO_OLD: (audits) =>
    bilingual(
      `${twoAudits(audits).en} are from before state machine version 6, and vouch for their leases only`,
      `${twoAudits(audits).ja} は状態機械の版 6 より前のもので、リース期間だけを保証します`,
    ),
  WRONG_SIGNER_BETWEEN: (audits) =>
    bilingual(
      `between ${twoAudits(audits).en} the TSA answered with a key that is not registered for it`,
      `${twoAudits(audits).ja} の間に、TSA が登録されていない鍵で署名して応答しました`,
    ),
  UNIT_NOT_AUDITED: (audits, { stampingUnit }) =>
    bilingual(
      `${twoAudits(audits).en} did not both measure the ${stampingUnit.en} that signed the token, which may have a clock of its own`,
      `${twoAudits(audits).ja} の少なくとも一方は、トークンに署名したものとは別の${stampingUnit.ja}を測定しており、時計が同じとは限りません`,
    ),
  AUDITS_TOO_FAR_APART: (audits, { withoutInterlock }) => {
    const interval = audits.interval === null ? '?' : length(audits.interval);
    return bilingual(
      `${twoAudits(audits).en} are more than ${MAX_INTERVALS_APART} intervals of ${interval} apart, which is too far for a TSA ${withoutInterlock.en}`,
      `${twoAudits(audits).ja} は監査間隔（${interval}）の ${MAX_INTERVALS_APART} 倍を超えて離れており、${withoutInterlock.ja} TSA の時計を保証できません`,
    );
  },

  TSA_STOPPED: (reason) => prohibited(reason, 'a stop order stood', '停止指示が出ていました'),
  TSA_STOPPED_UNDATED: () => bilingual('the TSA was stopped', 'TSA は停止されていました'),
  RELEASED_WITHOUT_PASS: (reason) =>
    prohibited(
      reason,
      'a stop had been lifted, and no audit was passed',
      '停止は解除されていましたが、時刻監査に合格していませんでした',
    ),
  STOPPED_WITHOUT_PASS: (reason) =>
    prohibited(
      reason,
      'the TSA had been stopped, and no audit was passed',
      'TSA は停止された後、時刻監査に合格していませんでした',
    ),
  DEVICE_KEY_SUSPENDED: (reason) =>
    prohibited(
      reason,
      'the key of the device was suspended, and no audit was passed',
      '機器の鍵が一時停止され、時刻監査に合格していませんでした',
    ),
  DEVICE_KEY_REFUSED: (reason) =>
    prohibited(
      reason,
      'the key of the device was refused as stolen',
      '機器の鍵は盗難のため拒否されていました',
    ),
  RESTRICTION_NEARBY: ({ kind, at, latest, leaf, lacksDate, leapTable }) => {
    const what = restrictionEvents[kind];
    const first = instant(at, leapTable);
    const last = latest === null ? null : instant(latest, leapTable);
    const when =
      last === null
        ? bilingual(`at ${first.en}`, first.ja)
        : bilingual(`between ${first.en} and ${last.en}`, `${first.ja}から ${last.ja}の間`);
    const cause = lacksDate
      ? bilingual(
          ', when the TAA may have had no time with which to date its records',
          'そのとき TAA には、記録に付ける時刻がなかった可能性があります。',
        )
      : bilingual('', '');
    return bilingual(
      `${what.en} ${when.en} (record ${leaf})${cause.en}, and the moment may lie inside or outside the time in which it was permitted to issue`,
      `${when.ja}に、${what.ja}（記録 ${leaf}）。${cause.ja}この時点が、発行を許可されていた期間に入るかどうかはわかりません`,
    );
  },
  RESTRICTION_UNDATED: ({ after }) =>
    bilingual(
      `before audit ${numbered(after)} the TSA was stopped or released, or a key of it was refused, and the evidence does not show when`,
      `時刻監査 ${numbered(after)} の前に TSA の停止か解除、または鍵の一時停止がありましたが、その時刻は証拠からわかりません`,
    ),
  LEASE_ENDED: ({ audit, end, leapTable }) => {
    const { en, ja } = endText(end, leapTable);
    return bilingual(
      `the lease of audit ${numbered(audit)} had ended at ${en}, so the TSA was not permitted to issue`,
      `時刻監査 ${numbered(audit)} のリースは ${ja}に終了しており、発行は許可されていませんでした`,
    );
  },
  LAST_LEASE_ENDED: () =>
    bilingual(
      'the last lease of the device had ended before the moment, so the TSA was not permitted to issue',
      '機器の最後のリースはその時点より前に終了しており、発行は許可されていませんでした',
    ),
  LEASE_NOT_RENEWED: ({ audit, end, leapTable }) => {
    const { en, ja } = endText(end, leapTable);
    return bilingual(
      `the lease of audit ${numbered(audit)} had ended at ${en}, and no audit is given that renewed it for the whole moment`,
      `時刻監査 ${numbered(audit)} のリースは ${ja}に終了しており、この時点の幅全体にわたってそれを更新した時刻監査は指定されていません`,
    );
  },
  NO_LEASE_GIVEN: ({ audit }) =>
    bilingual(
      `the clock was vouched for, but audit ${numbered(audit)} gave no lease, as is usual for a plain clock, so the device was not permitted to issue tokens`,
      `時計は保証されていましたが、時刻監査 ${numbered(audit)} にはリースがなく（時計のみの機器では正常です）、トークンの発行は許可されていませんでした`,
    ),
  NOT_YET_CERTIFIED: ({ audit }) =>
    bilingual(
      `audit ${numbered(audit)} was certified only after the moment, and no earlier audit is given`,
      `時刻監査 ${numbered(audit)} の証明書はその時点より後に発行されたもので、それより前の時刻監査が指定されていません`,
    ),
  PROHIBITION_MAY_HAVE_ENDED: ({ quoted, evidence }, { quote }) => {
    const { en, ja } = quote(quoted);
    const gap = gapsInEvidence[evidence];
    return bilingual(
      `${en}, but this evidence ${gap.en} whether that still applied`,
      `${ja}。ただし、この証拠${gap.ja}、その状態が続いていたかはわかりません`,
    );
  },
  MAY_BE_FORBIDDEN: () =>
    bilingual('the TSA may have been forbidden to issue', '発行が禁止されていた可能性があります'),
} satisfies Partial<Sentences>;
