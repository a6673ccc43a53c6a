/**
 * The messages for the four parts of an answer about a moment: the clock, the permission to issue, the signer and the token's record. A court
 * may read them, so they claim only what the evidence shows. For example, a clock was "vouched for", and never "was right".
 */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import type { VerifiedBundle } from '../../certificate/bundle.js';
import { MAX_INTERVALS_APART } from '../../moment/audits.js';
import { intervalOf, widestLimit } from '../../moment/facts.js';
import type { JudgedMoment, SignerAnswer } from '../../moment/index.js';
import type { Restriction } from '../../moment/restriction.js';
import { clockAnswer, issuingAnswer, recordAnswer, signerAnswer, type PartAnswer } from '../answer.js';
import { recordReason } from './basis.js';
import { instant, bidiIsolate, length, bilingual, type Line, type Bilingual } from '../text.js';
import { distinguishedName } from '../tsa-name.js';

export interface Part extends Pick<Line, 'field' | 'label' | 'exact'> {
  readonly answer: PartAnswer;
  /** A clause without a final stop, so that it can also follow the answer in the first line. */
  readonly reason: Bilingual;
  /** A sentence that says what to do, or what to keep in mind. */
  readonly remark?: Bilingual | undefined;
  /** The part would be a no, but the evidence may lack a later release or pass. */
  readonly isPrematureNo?: true;
}

type PartMessage = Pick<Part, 'reason' | 'remark' | 'exact' | 'isPrematureNo'>;

const because = (en: string, ja: string, remark?: Bilingual): PartMessage => ({
  reason: bilingual(en, ja),
  remark,
});

export function partsOf(judged: JudgedMoment): readonly Part[] {
  const parts: Part[] = [
    {
      field: 'clock',
      label: bilingual('Was the clock vouched for?', '時計は保証されていたか'),
      answer: clockAnswer(judged),
      ...describeClock(judged),
    },
  ];
  const issuing = describeIssuing(judged);
  if (issuing !== null) {
    const label = bilingual('Was it permitted to issue?', '発行は許可されていたか');
    parts.push({ field: 'issuing', label, answer: issuingAnswer(judged), ...issuing });
  }
  if (judged.unexplained !== null) parts.push(unexplainedPart(judged.unexplained));
  if (judged.signer === null) return parts;
  const label = bilingual('Did this TSA sign the token?', 'この TSA のトークンか');
  return [
    ...parts,
    {
      field: 'signer',
      label,
      answer: signerAnswer(judged),
      ...describeSigner(judged.signer, judged.record?.recorded === true),
    },
    ...recordParts(judged),
  ];
}

function recordParts(judged: JudgedMoment): readonly Part[] {
  const { record, leapTable } = judged;
  if (record === null) return [];
  const remark = record.recorded
    ? bilingual(`Its hash is in record ${record.leaf}.`, `ハッシュは記録 ${record.leaf} にあります。`)
    : record.askAgainAt === undefined
      ? recordRemarks[record.because]
      : undefined;
  const label = bilingual('Is the token on record?', 'トークンは記録されているか');
  return [
    { field: 'record', label, answer: recordAnswer(judged), reason: recordReason(record, leapTable), remark },
  ];
}

const recordRemarks: Readonly<Partial<Record<string, Bilingual>>> = {
  LIST_NOT_GIVEN: bilingual(
    'A proof file holds it, and so does NAME.tokens of taactl cert get --token FILE --out NAME.',
    '一覧は、証明ファイルと、taactl cert get --token FILE --out NAME が書き出す NAME.tokens に含まれます。',
  ),
  NOT_ON_RECORD: bilingual(
    'It may have been signed outside the TSA, or its record was lost. After an outage of the TSA, a record can come up to two days late, and later still if the TAA was out of service.',
    'TSA の外で署名されたか、記録が失われた可能性があります。TSA の障害の後は記録が最長 2 日遅れ、TAA が停止していた場合はその分さらに遅れることがあります。',
  ),
};

const unexplainedPart = (cause: 'deviceKey' | 'recovery'): Part => ({
  field: 'doubts',
  label: bilingual('Doubts', '疑義'),
  answer: 'notShown',
  reason:
    cause === 'deviceKey'
      ? bilingual(
          'the evidence shows that the key of the device was reported stolen, and no current doubts file says as of when',
          '証拠には機器の鍵の盗難の報告がありますが、その対象期間を示す最新の疑義ファイルがありません',
        )
      : bilingual(
          'the cluster was recovered after the audit before the moment, and no current doubts file says which records are lost',
          '直前の時刻監査の後にクラスタが復旧されていますが、失われた記録の期間を示す最新の疑義ファイルがありません',
        ),
  remark: bilingual(
    'Fetch the doubts file: taactl cert get DEVICE --doubts-only --out NAME.',
    '疑義ファイルを TAA から取得してください（taactl cert get DEVICE --doubts-only --out NAME）。',
  ),
});

const numberOf = (audit: VerifiedBundle | null): string => String(audit?.statement.sequence ?? '?');

function leaseEndOf(audit: VerifiedBundle | null, { leapTable }: JudgedMoment): Bilingual {
  if (audit === null) return bilingual('?', '?');
  return instant(taiNs(audit.statement.measuredAt.earliest + audit.statement.lease), leapTable);
}

/** Whether the moment ends after the lease of this audit. */
const outlasts = ({ moment }: JudgedMoment, audit: VerifiedBundle | null): boolean =>
  audit !== null && moment.latest > audit.statement.measuredAt.earliest + audit.statement.lease;

function validityEndOf(audit: VerifiedBundle | null, { leapTable }: JudgedMoment): Bilingual {
  return audit === null ? bilingual('?', '?') : instant(audit.statement.validity.to.tai, leapTable);
}

const fetchBracket = bilingual(
  'A bracket for this moment has all that the TAA knows: taactl cert get DEVICE --at TIME --out NAME.',
  'この時点のブラケットには、TAA にある証拠がすべて含まれます（taactl cert get DEVICE --at TIME --out NAME）。',
);

function describeClock(judged: JudgedMoment): PartMessage {
  const { clock, before, after } = judged;
  const first = numberOf(before);
  const next = numberOf(after);
  if (!clock.vouched && clock.soFar === true) return soFar(describeFailure(judged, 'no'), judged);
  if (!clock.vouched) return describeClockGap(clock.because, judged);
  if (clock.by === 'confirmation')
    return because(
      'the time of this token was confirmed after it was issued, so the answer does not depend on later audits of the clock',
      'このトークンの時刻は発行後に確認されているため、判定はその後の時刻監査に左右されません',
    );
  const limit = length(widestLimit(before, clock.by === 'bracket' ? after : null));
  if (clock.by === 'lease')
    return because(
      `the clock was vouched for within ${limit}, because the moment lies in the lease of audit ${first}${outlasts(judged, before) ? ' and its renewals' : ''}`,
      `時刻監査 ${first} ${outlasts(judged, before) ? '以降' : ''}のリース期間内であり、時計は ±${limit} の範囲で保証されていました`,
    );
  const moved = bilingual(
    'The URL of the TSA was changed in between, so the audits may have measured different clocks.',
    'ただし、その間に TSA の URL が変更されており、2 回の時刻監査が別の時計を測定した可能性があります。',
  );
  const restarted = bilingual(
    'The program of the TSA was restarted in between, perhaps with another clock.',
    'ただし、その間に TSA のプログラムが再起動しており、別の時計を使った可能性があります。',
  );
  return because(
    `the clock was vouched for within ${limit}, because audit ${first} was passed before the moment and audit ${next} after it, and none failed in between`,
    `前の時刻監査 ${first} と後の時刻監査 ${next} に合格し、間に不合格はないため、時計は ±${limit} の範囲で保証されていました`,
    clock.sameSession ? clock.rollOver && rolledOver : judged.withoutInterlock ? moved : restarted,
  );
}

const rolledOver = bilingual(
  'The TSA put a new time-stamping unit into service in between, so only one of the two audits measured the unit that signed the token.',
  'その間に TSA が新しいタイムスタンプユニットの使用を始めたため、トークンに署名したユニットを測定したのは、2 回の時刻監査の一方だけです。',
);

/** For a reason that would be a no if it held for the whole moment. */
const notThroughout = ({ reason, remark }: PartMessage): PartMessage =>
  because(
    `${reason.en}, but the evidence does not show that this applies to the whole moment`,
    `${reason.ja}が、それがこの時点の幅全体に当てはまるかは証拠からわかりません`,
    remark,
  );

/** For a reason that would be a no if the evidence showed that no release or pass followed. */
function soFar({ reason }: PartMessage, judged: JudgedMoment): PartMessage {
  const gap = gapInEvidence(judged);
  return {
    reason: bilingual(
      `${reason.en}, but this evidence ${gap.en} whether that still applied`,
      `${reason.ja}。ただし、この証拠${gap.ja}、その状態が続いていたかはわかりません`,
    ),
    remark: judged.isOfAnotherMoment && fetchBracket,
    isPrematureNo: true,
  };
}

function gapInEvidence({ isOfAnotherMoment, askAgainAt }: JudgedMoment): Bilingual {
  if (isOfAnotherMoment)
    return bilingual(
      'was fetched for another moment, and does not show',
      'は別の時点について取得されたもので',
    );
  return askAgainAt === undefined
    ? bilingual('does not show', 'からは')
    : bilingual('is too old to show', 'は古く');
}

type ClockGap = Extract<JudgedMoment['clock'], { vouched: false }>['because'];

function describeClockGap(gap: ClockGap, judged: JudgedMoment): PartMessage {
  const { before, after } = judged;
  const first = numberOf(before);
  const next = numberOf(after);
  const leaseEnd = leaseEndOf(before, judged);
  const end = validityEndOf(before, judged);
  switch (gap) {
    case 'NO_AUDIT_BEFORE':
      return noAuditBefore;
    case 'NO_AUDIT_AFTER':
      if (judged.withoutInterlock) return noTokenAuditAfter;
      return because(
        `the moment is after the lease of audit ${first} (until ${leaseEnd.en}) or after its validity, and no later audit is given`,
        `時刻監査 ${first} のリース（${leaseEnd.ja}まで）または有効期間より後の時点で、その後の時刻監査が指定されていません`,
        fetchBracket,
      );
    case 'AUDIT_FAILED':
      return describeFailure(judged, clockAnswer(judged));
    case 'CERTIFICATE_ENDED':
      return because(
        `the certificate of audit ${first} was valid only until ${end.en}, and audit ${next} came after the moment`,
        `時刻監査 ${first} の証明書の有効期間は ${end.ja}までで、時刻監査 ${next} はその時点より後です`,
      );
    case 'RECOVERY_BETWEEN':
      return because(
        `the cluster was recovered between audits ${first} and ${next}, and records of that time may be lost`,
        `時刻監査 ${first} と ${next} の間にクラスタが復旧されており、その間の記録は失われた可能性があります`,
      );
    case 'RESTRICTED_BETWEEN':
      return because(
        `between audits ${first} and ${next} the TSA was stopped or released, or a key of it was refused`,
        `時刻監査 ${first} と ${next} の間に、TSA の停止か解除、または鍵の一時停止がありました`,
      );
    case 'UNITS_CHANGED':
      return because(
        `between audits ${first} and ${next} other time-stamping units were registered`,
        `時刻監査 ${first} と ${next} の間に、別のタイムスタンプユニットが登録されました`,
      );
    case 'AUDITS_TOO_OLD':
      return because(
        `audits ${first} and ${next} are from before state machine version 6, and vouch for their leases only`,
        `時刻監査 ${first} と ${next} は状態機械の版 6 より前のもので、リース期間だけを保証します`,
      );
    case 'WRONG_SIGNER_BETWEEN':
      return because(
        `between audits ${first} and ${next} the TSA answered with a key that is not registered for it`,
        `時刻監査 ${first} と ${next} の間に、TSA が登録されていない鍵で署名して応答しました`,
      );
    case 'UNIT_NOT_AUDITED':
      return because(
        `audits ${first} and ${next} did not both measure the time-stamping unit that signed the token, which may have a clock of its own`,
        `時刻監査 ${first} と ${next} の少なくとも一方は、トークンに署名したものとは別のタイムスタンプユニットを測定しており、時計が同じとは限りません`,
        bilingual(
          'Fetch the evidence with --token after the next audit of that unit. If audits seldom reach it, register it as a device with a URL of its own.',
          'そのユニットの次の時刻監査の後に、--token を付けて証拠を取得してください。時刻監査がめったに届かないユニットは、専用の URL を持つ機器として登録してください。',
        ),
      );
    case 'AUDITS_TOO_FAR_APART': {
      const interval = before === null ? '?' : length(intervalOf(before));
      return because(
        `audits ${first} and ${next} are more than ${MAX_INTERVALS_APART} intervals of ${interval} apart, which is too far for a TSA without interlock`,
        `時刻監査 ${first} と ${next} は監査間隔（${interval}）の ${MAX_INTERVALS_APART} 倍を超えて離れており、インターロックのない TSA の時計を保証できません`,
      );
    }
  }
}

const noTokenAuditAfter = because(
  'no audit that was passed after the moment is given, and a TSA without interlock is vouched for only between two',
  'その時点より後に合格した時刻監査が指定されていません。インターロックのない TSA は、合格した 2 回の時刻監査の間だけ保証されます',
  bilingual(
    'Fetch the bracket again after the next audit: taactl cert get DEVICE --at TIME --out NAME.',
    '次の時刻監査の後に、ブラケットを取得し直してください（taactl cert get DEVICE --at TIME --out NAME）。',
  ),
);

const noAuditBefore = because(
  'no audit that was passed before the moment is given',
  'その時点より前に合格した時刻監査が指定されていません',
  fetchBracket,
);

function describeFailure(
  { failure, after, moment, leapTable }: JudgedMoment,
  answer: PartAnswer,
): PartMessage {
  const number = failure?.sequence ?? '?';
  if (failure?.time == null)
    return because(
      `audit ${number} failed, and the evidence does not show when`,
      `時刻監査 ${number} が不合格になっていますが、その時刻は証拠からわかりません`,
      fetchBracket,
    );
  const at = instant(taiNs(failure.time), leapTable);
  if (after !== null && failure.sequence > after.statement.sequence)
    return because(
      `audit ${number} failed, and its node began it before it knew of audit ${numberOf(after)}`,
      `時刻監査 ${number} が不合格になっており、これは、ノードが時刻監査 ${numberOf(after)} を知る前に始めたものです`,
      bilingual(
        `The failure was recorded late, at ${at.en}.`,
        `この不合格は遅れて、${at.ja}に記録されました。`,
      ),
    );
  if (answer !== 'no' && failure.time > moment.latest)
    return because(
      `audit ${number} failed at ${at.en}, after the moment, and nothing shows when the clock went wrong`,
      `その時点より後の ${at.ja}に時刻監査 ${number} が不合格になっており、時計がいつずれたかはわかりません`,
    );
  const failed = because(
    `audit ${number} failed at ${at.en}`,
    `時刻監査 ${number} が ${at.ja}に不合格になりました`,
  );
  return answer === 'no' ? failed : notThroughout(failed);
}

/** Null for a TSA without interlock that nothing forbade to issue: neither yes nor no would be true of it. */
function describeIssuing(judged: JudgedMoment): PartMessage | null {
  const { issuing, before, after, inForce } = judged;
  const holder = numberOf(inForce);
  const end = leaseEndOf(inForce, judged);
  if (issuing.permitted && issuing.inPart === true)
    return because(
      `audit ${holder} permitted the TSA to issue in a part of the moment, and the confirmed time shows that the token passed the gate then`,
      `時刻監査 ${holder} により、この時点の幅の一部で発行が許可されており、確認済みの時刻から、トークンはその間にゲートを通過したことがわかります`,
    );
  if (issuing.permitted && outlasts(judged, inForce))
    return because(
      `audit ${holder} permitted the TSA to issue, and later audits renewed the permission before it ended`,
      `時刻監査 ${holder} により発行が許可され、その許可は後の時刻監査によって途切れなく更新されていました`,
    );
  if (issuing.permitted)
    return because(
      `audit ${holder} permitted the TSA to issue until ${end.en}`,
      `時刻監査 ${holder} により、${end.ja}まで発行が許可されていました`,
    );
  switch (issuing.because) {
    case 'NO_INTERLOCK':
      return null;
    case 'NO_AUDIT_BEFORE':
      return noAuditBefore;
    case 'NOT_YET_CERTIFIED':
      return because(
        `audit ${numberOf(before)} was certified only after the moment, and no earlier audit is given`,
        `時刻監査 ${numberOf(before)} の証明書はその時点より後に発行されたもので、それより前の時刻監査が指定されていません`,
        fetchBracket,
      );
    case 'LEASE_ENDED':
      if (inForce === null)
        return because(
          'the last lease of the device had ended before the moment, so the TSA was not permitted to issue',
          '機器の最後のリースはその時点より前に終了しており、発行は許可されていませんでした',
        );
      if (inForce.statement.lease === 0n && judged.clock.vouched)
        return because(
          `the clock was vouched for, but audit ${holder} gave no lease, as is usual for a plain clock, so the device was not permitted to issue tokens`,
          `時計は保証されていましたが、時刻監査 ${holder} にはリースがなく（時計のみの機器では正常です）、トークンの発行は許可されていませんでした`,
        );
      return issuingAnswer(judged) === 'no'
        ? because(
            `the lease of audit ${holder} had ended at ${end.en}, so the TSA was not permitted to issue`,
            `時刻監査 ${holder} のリースは ${end.ja}に終了しており、発行は許可されていませんでした`,
          )
        : because(
            `the lease of audit ${holder} had ended at ${end.en}, and no audit is given that renewed it for the whole moment`,
            `時刻監査 ${holder} のリースは ${end.ja}に終了しており、この時点の幅全体にわたってそれを更新した時刻監査は指定されていません`,
          );
    case 'AUDIT_FAILED':
      return issuing.soFar
        ? soFar(describeFailure(judged, 'no'), judged)
        : describeFailure(judged, issuingAnswer(judged));
    case 'RESTRICTED':
      if (issuing.restriction === null) return because('the TSA was stopped', 'TSA は停止されていました');
      if (issuing.soFar) return soFar(describeRestriction(issuing.restriction, judged), judged);
      return (issuing.partly ? describeNearbyRestriction : describeRestriction)(issuing.restriction, judged);
    case 'RESTRICTED_BETWEEN':
      return because(
        `before audit ${numberOf(after)} the TSA was stopped or released, or a key of it was refused, and the evidence does not show when`,
        `時刻監査 ${numberOf(after)} の前に TSA の停止か解除、または鍵の一時停止がありましたが、その時刻は証拠からわかりません`,
        fetchBracket,
      );
  }
}

const restrictionKinds: Readonly<Record<Restriction['kind'], Bilingual>> = {
  stopped: bilingual('a stop order stood', '停止指示が出ていました'),
  released: bilingual(
    'a stop had been lifted, and no audit was passed',
    '停止は解除されていましたが、時刻監査に合格していませんでした',
  ),
  keySuspended: bilingual(
    'the key of the device was suspended, and no audit was passed',
    '機器の鍵が一時停止され、時刻監査に合格していませんでした',
  ),
  keyCompromised: bilingual(
    'the key of the device was refused as stolen',
    '機器の鍵は盗難のため拒否されていました',
  ),
};

function describeRestriction(
  { kind, from, by = from, undated, reason, leaf }: Restriction,
  { leapTable, moment }: JudgedMoment,
): PartMessage {
  const begun = undated?.latest ?? by;
  // An undated release may have come after the moment. The prohibition then rests on the stop that it lifts.
  const hasBegun = begun <= moment.earliest;
  const what = hasBegun ? restrictionKinds[kind] : stoppedOrReleased;
  const since = instant(taiNs(hasBegun ? begun : (undated?.stoppedBy ?? by)), leapTable);
  const atLatest = undated === undefined ? bilingual('', '') : bilingual(' at the latest', '遅くとも ');
  const why = reason === '' ? '' : `: ${bidiIsolate(reason)}`;
  return because(
    `${what.en} since ${since.en}${atLatest.en} (record ${leaf}${why})`,
    `${atLatest.ja}${since.ja}以降、${what.ja}（記録 ${leaf}${why}）`,
  );
}

const stoppedOrReleased = bilingual(
  'the TSA had been stopped, and no audit was passed',
  'TSA は停止された後、時刻監査に合格していませんでした',
);

const restrictionEvents: Readonly<Record<Restriction['kind'], Bilingual>> = {
  stopped: bilingual('the TSA was stopped', 'TSA が停止されました'),
  released: bilingual('a stop was lifted', '停止が解除されました'),
  keySuspended: bilingual('the key of the device was suspended', '機器の鍵が一時停止されました'),
  keyCompromised: bilingual(
    'the key of the device was refused as stolen',
    '機器の鍵が盗難のため拒否されました',
  ),
};

function describeNearbyRestriction(
  { kind, from, by, undated, leaf }: Restriction,
  { leapTable, moment }: JudgedMoment,
): PartMessage {
  const what = restrictionEvents[kind];
  const latest = undated?.latest ?? by;
  const first = instant(taiNs(from), leapTable);
  const last = instant(taiNs(latest ?? from), leapTable);
  const when =
    latest === undefined
      ? bilingual(`at ${first.en}`, first.ja)
      : bilingual(`between ${first.en} and ${last.en}`, `${first.ja}から ${last.ja}の間`);
  const lacksDate = undated !== undefined && from <= moment.earliest && moment.earliest < undated.latest;
  const cause = lacksDate
    ? bilingual(
        ', when the TAA may have had no time with which to date its records',
        'そのとき TAA には、記録に付ける時刻がなかった可能性があります。',
      )
    : bilingual('', '');
  return because(
    `${what.en} ${when.en} (record ${leaf})${cause.en}, and the moment may lie inside or outside the time in which it was permitted to issue`,
    `${when.ja}に、${what.ja}（記録 ${leaf}）。${cause.ja}この時点が、発行を許可されていた期間に入るかどうかはわかりません`,
  );
}

function describeSigner(answer: SignerAnswer, isRecorded: boolean): PartMessage {
  if (answer.registered) {
    const name = bidiIsolate(distinguishedName(answer.unit.subject));
    const words = because(
      `the token was signed by ${name}, a registered time-stamping unit of this device`,
      `この機器に登録されたタイムスタンプユニット ${name} が署名しています`,
      answer.renewed
        ? bilingual(
            'The token names another certificate for the same key, which is not registered and was not checked. SHA-256 of the registered certificate:',
            'トークンは同じ鍵の別の証明書を指しています。その証明書は未登録で、確認していません。登録された証明書の SHA-256:',
          )
        : isRecorded
          ? bilingual('SHA-256 of its certificate:', '証明書の SHA-256:')
          : bilingual(
              'If the unit serves several devices, the token does not tell whose clock it used. SHA-256 of its certificate:',
              'ユニットが複数の機器で使われる場合、どの時計を使ったかはトークンからはわかりません。証明書の SHA-256:',
            ),
    );
    return { ...words, exact: hexOf(sha256(answer.unit.der)) };
  }
  if (answer.because !== 'ALGORITHM_NOT_JUDGED') return signerGaps[answer.because];
  return because(
    `the signature of the token is not judged: this algorithm (${answer.algorithm}) is not relied on`,
    `このアルゴリズム（${answer.algorithm}）は判定の対象外のため、トークンの署名は判定しません`,
    bilingual(
      'The token may be genuine. Verify its signature with the unit’s certificate in PEM: openssl cms -verify -inform DER -in TOKEN -binary -noverify -certfile UNIT -nointern -out CONTENT. From a response (.tsr), first take out the token: openssl ts -reply -in RESPONSE -token_out -out TOKEN.',
      'トークンが真正である可能性はあります。署名は、ユニットの証明書（PEM）を使って検証してください（openssl cms -verify -inform DER -in TOKEN -binary -noverify -certfile UNIT -nointern -out CONTENT）。応答（.tsr）の場合は、先にトークンを取り出します（openssl ts -reply -in RESPONSE -token_out -out TOKEN）。',
    ),
  );
}

const signerGaps = {
  NO_AUDIT_BEFORE: because(
    'no audit before the token is given, which would name the time-stamping units',
    'タイムスタンプユニットを示す、トークンより前の時刻監査が指定されていません',
  ),
  NO_UNITS: because(
    'no time-stamping unit was registered for this device, so nothing ties the token to it',
    'この機器にはタイムスタンプユニットが登録されておらず、トークンと結び付けられません',
  ),
  UNITS_NOT_GIVEN: because(
    'receipts do not hold the certificates of the time-stamping units',
    '受領証には、タイムスタンプユニットの証明書が含まれません',
    bilingual(
      'A bracket and its supplement do: taactl cert get DEVICE --token FILE --out NAME.',
      'ブラケットと補足ファイルには含まれます（taactl cert get DEVICE --token FILE --out NAME）。',
    ),
  ),
  REGISTRATION_UNCLEAR: because(
    'the evidence does not show that the signer of the token was a registered time-stamping unit for the whole moment',
    'トークンの署名者が、この時点の幅全体にわたって登録済みのタイムスタンプユニットだったかは、証拠からわかりません',
    bilingual(
      'A unit counts from its record. If NAME.supplement or the next audit is missing, fetch the evidence again.',
      'ユニットは、登録が記録された時点から有効です。NAME.supplement や次の時刻監査がない場合は、証拠を取得し直してください。',
    ),
  ),
  VALIDITY_UNCLEAR: because(
    'a registered key signed the token, but its registered certificate was not valid at the time that the token states',
    'トークンは登録済みの鍵で署名されていますが、登録された証明書は、トークンに記載された時刻に有効ではありません',
    bilingual(
      'Either the validity begins or ends within the accuracy of the token, or the token names a renewed certificate that was not registered.',
      'トークンの精度の範囲内に有効期間の境界があるか、トークンが未登録の更新後の証明書を指しています。',
    ),
  ),
  ANOTHER_SIGNER: because(
    'no registered time-stamping unit of this device signed the token',
    'トークンの署名は、この機器に登録されたどのタイムスタンプユニットのものでもありません',
  ),
  UNIT_NOT_VALID: because(
    'the certificate of the time-stamping unit was not valid when the token was made',
    'タイムスタンプユニットの証明書が、トークンの作成時点で有効ではありませんでした',
  ),
  SIGNATURE_WRONG: because('the signature of the token is wrong', 'トークンの署名が正しくありません'),
} as const;
