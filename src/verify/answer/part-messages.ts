/** Messages for the parts of an answer about a moment. They are worded for a court: "vouched for", never "was right". */

import { hexOf } from '../../base/bytes.js';
import { sha256 } from '../../base/crypto.js';
import { taiNs } from '../../time/types.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import { MAX_INTERVALS_APART } from '../moment/clock.js';
import { intervalOf, widestLimit } from '../moment/facts.js';
import type { JudgedMoment, SignerAnswer } from '../moment/index.js';
import type { Restriction } from '../moment/restriction.js';
import { clockAnswer, issuingAnswer, signerAnswer, type PartAnswer } from './answer.js';
import { instant, bidiIsolate, length, bilingual, type Line, type Bilingual } from './text.js';
import { distinguishedName } from './tsa-name.js';

export interface Part extends Pick<Line, 'field' | 'label' | 'exact'> {
  readonly answer: PartAnswer;
  /** A clause without a final stop, so that it can also follow the answer in the first line. */
  readonly reason: Bilingual;
  /** A sentence that says what to do, or what to keep in mind. */
  readonly remark?: Bilingual | undefined;
}

type PartMessage = Pick<Part, 'reason' | 'remark' | 'exact'>;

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
  if (judged.unexplained !== null) parts.push(unexplainedPart(judged.unexplained, judged.device));
  if (judged.signer === null) return parts;
  const label = bilingual('Did this TSA sign the token?', 'この TSA のトークンか');
  return [
    ...parts,
    { field: 'signer', label, answer: signerAnswer(judged), ...describeSigner(judged.signer) },
  ];
}

const unexplainedPart = (cause: 'deviceKey' | 'recovery', device: string): Part => ({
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
          '直前の監査の後にクラスタが復旧されていますが、失われた記録の期間を示す最新の疑義ファイルがありません',
        ),
  remark: bilingual(
    `A TAA has one from state machine version 7 on: taactl cert get ${device} --doubts-only --out NAME.`,
    `状態機械の版 7 以降の TAA から取得してください（taactl cert get ${device} --doubts-only --out NAME）。`,
  ),
});

const numberOf = (audit: VerifiedBundle | null): string => String(audit?.statement.sequence ?? '?');

function leaseEndOf(audit: VerifiedBundle | null, { leapTable }: JudgedMoment): Bilingual {
  if (audit === null) return bilingual('?', '?');
  return instant(taiNs(audit.statement.measuredAt.earliest + audit.statement.lease), leapTable);
}

function validityEndOf(audit: VerifiedBundle | null, { leapTable }: JudgedMoment): Bilingual {
  return audit === null ? bilingual('?', '?') : instant(audit.statement.validity.to.tai, leapTable);
}

const fetchBracket = bilingual(
  'A bracket for this moment has all that the TAA knows: taactl cert get DEVICE --at TIME --out NAME.',
  'この時点のブラケットには、TAA にある証拠がすべて含まれます（taactl cert get DEVICE --at TIME --out NAME）。',
);

function describeClock(judged: JudgedMoment): PartMessage {
  const { clock, before, after } = judged;
  const [first, next] = [numberOf(before), numberOf(after)];
  if (!clock.vouched) return describeClockGap(clock.because, judged);
  const limit = length(widestLimit(before, clock.by === 'bracket' ? after : null));
  if (clock.by === 'lease')
    return because(
      `the clock was vouched for within ${limit}, because the moment lies in the lease of audit ${first}`,
      `監査 ${first} のリース期間内であり、時計は ±${limit} の範囲で保証されていました`,
    );
  const moved = bilingual(
    'The URL of the TSA was changed in between, so the audits may have measured different clocks.',
    'ただし、その間に TSA の URL が変更されており、2 回の監査が別の時計を測定した可能性があります。',
  );
  const restarted = bilingual(
    'The program of the TSA was restarted in between, perhaps with another clock.',
    'ただし、その間に TSA のプログラムが再起動しており、別の時計を使った可能性があります。',
  );
  return because(
    `the clock was vouched for within ${limit}, because audit ${first} was passed before the moment and audit ${next} after it, and none failed in between`,
    `前の監査 ${first} と後の監査 ${next} に合格し、間に不合格はないため、時計は ±${limit} の範囲で保証されていました`,
    clock.sameSession ? undefined : judged.withoutInterlock ? moved : restarted,
  );
}

type ClockGap = Extract<JudgedMoment['clock'], { vouched: false }>['because'];

function describeClockGap(gap: ClockGap, judged: JudgedMoment): PartMessage {
  const { before, after } = judged;
  const [first, next] = [numberOf(before), numberOf(after)];
  const [leaseEnd, end] = [leaseEndOf(before, judged), validityEndOf(before, judged)];
  switch (gap) {
    case 'NO_AUDIT_BEFORE':
      return noAuditBefore;
    case 'NO_AUDIT_AFTER':
      if (judged.withoutInterlock) return noTokenAuditAfter;
      return because(
        `the moment is after the lease of audit ${first} (until ${leaseEnd.en}) or after its validity, and no later audit is given`,
        `監査 ${first} のリース（${leaseEnd.ja}まで）または有効期間より後の時点で、その後の監査が指定されていません`,
        fetchBracket,
      );
    case 'AUDIT_FAILED':
      return describeFailure(judged);
    case 'CERTIFICATE_ENDED':
      return because(
        `the certificate of audit ${first} was valid only until ${end.en}, and audit ${next} came after the moment`,
        `監査 ${first} の証明書の有効期間は ${end.ja}までで、監査 ${next} はその時点より後です`,
      );
    case 'RECOVERY_BETWEEN':
      return because(
        `the cluster was recovered between audits ${first} and ${next}, and records of that time may be lost`,
        `監査 ${first} と ${next} の間にクラスタが復旧されており、その間の記録は失われた可能性があります`,
      );
    case 'RESTRICTED_BETWEEN':
      return because(
        `between audits ${first} and ${next} the TSA was stopped or released, or a key of it was refused`,
        `監査 ${first} と ${next} の間に、TSA の停止か解除、または鍵の停止がありました`,
      );
    case 'UNITS_CHANGED':
      return because(
        `between audits ${first} and ${next} other time-stamping units were registered`,
        `監査 ${first} と ${next} の間に、別のタイムスタンプユニットが登録されました`,
      );
    case 'AUDITS_TOO_OLD':
      return because(
        `audits ${first} and ${next} are from before state machine version 6, and vouch for their leases only`,
        `監査 ${first} と ${next} は状態機械の版 6 より前のもので、リース期間だけを保証します`,
      );
    case 'WRONG_SIGNER_BETWEEN':
      return because(
        `between audits ${first} and ${next} the TSA answered with a key that is not registered for it`,
        `監査 ${first} と ${next} の間に、TSA が登録されていない鍵で署名して応答しました`,
      );
    case 'UNIT_NOT_AUDITED':
      return because(
        `audits ${first} and ${next} did not both measure the time-stamping unit that signed the token, which may have a clock of its own`,
        `監査 ${first} と ${next} の少なくとも一方は、トークンに署名したものとは別のタイムスタンプユニットを測定しており、時計が同じとは限りません`,
        bilingual(
          'To have a unit measured by every audit, register it as a device of its own, with a URL that reaches only that unit.',
          'ユニットごとに、そのユニットだけに届く URL で機器を登録すると、毎回の監査がそのユニットを測定します。',
        ),
      );
    case 'AUDITS_TOO_FAR_APART': {
      const interval = before === null ? '?' : length(intervalOf(before));
      return because(
        `audits ${first} and ${next} are more than ${MAX_INTERVALS_APART} intervals of ${interval} apart, which is too far for a TSA without interlock`,
        `監査 ${first} と ${next} は監査間隔（${interval}）の ${MAX_INTERVALS_APART} 倍を超えて離れており、インターロックのない TSA の時計を保証できません`,
      );
    }
  }
}

const noTokenAuditAfter = because(
  'no audit that was passed after the moment is given, and a TSA without interlock is vouched for only between two',
  'その時点より後に合格した監査が指定されていません。インターロックのない TSA は、合格した 2 回の監査の間だけ保証されます',
  bilingual(
    'Fetch the bracket again after the next audit: taactl cert get DEVICE --at TIME --out NAME.',
    '次の監査の後に、ブラケットを取得し直してください（taactl cert get DEVICE --at TIME --out NAME）。',
  ),
);

const noAuditBefore = because(
  'no audit that was passed before the moment is given',
  'その時点より前に合格した監査が指定されていません',
  fetchBracket,
);

function describeFailure({ failure, after, leapTable }: JudgedMoment): PartMessage {
  const number = failure?.sequence ?? '?';
  if (failure?.time == null)
    return because(
      `audit ${number} failed, and the evidence does not show when`,
      `監査 ${number} が不合格になっていますが、その時刻は証拠からわかりません`,
      fetchBracket,
    );
  const at = instant(taiNs(failure.time), leapTable);
  if (after !== null && failure.sequence > after.statement.sequence)
    return because(
      `audit ${number} failed, and its node began it before it knew of audit ${numberOf(after)}`,
      `監査 ${number} が不合格になっており、その監査は、ノードが監査 ${numberOf(after)} を知る前に始めたものです`,
      bilingual(
        `The failure was recorded late, at ${at.en}.`,
        `この不合格は遅れて、${at.ja}に記録されました。`,
      ),
    );
  return because(`audit ${number} failed at ${at.en}`, `監査 ${number} が ${at.ja}に不合格になりました`);
}

/** Null for a TSA without interlock that nothing forbade to issue: neither yes nor no would be true of it. */
function describeIssuing(judged: JudgedMoment): PartMessage | null {
  const { issuing, before, after, inForce } = judged;
  const [holder, end] = [numberOf(inForce), leaseEndOf(inForce, judged)];
  if (issuing.permitted)
    return because(
      `audit ${holder} permitted the TSA to issue until ${end.en}`,
      `監査 ${holder} により、${end.ja}まで発行が許可されていました`,
    );
  switch (issuing.because) {
    case 'NO_INTERLOCK':
      return null;
    case 'NO_AUDIT_BEFORE':
      return noAuditBefore;
    case 'NOT_YET_CERTIFIED':
      return because(
        `audit ${numberOf(before)} was certified only after the moment, and no earlier audit is given`,
        `監査 ${numberOf(before)} の証明書はその時点より後に発行されたもので、それより前の監査が指定されていません`,
        fetchBracket,
      );
    case 'LEASE_ENDED':
      return issuingAnswer(judged) === 'no'
        ? because(
            `the lease of audit ${holder} had ended at ${end.en}, so the TSA was not permitted to issue`,
            `監査 ${holder} のリースは ${end.ja}に終了しており、発行は許可されていませんでした`,
          )
        : because(
            `the lease of audit ${holder} had ended at ${end.en}, and no audit is given that renewed it`,
            `監査 ${holder} のリースは ${end.ja}に終了しており、それを更新した監査は指定されていません`,
          );
    case 'AUDIT_FAILED':
      return describeFailure(judged);
    case 'RESTRICTED':
      return issuing.restriction === null
        ? because('the TSA was stopped', 'TSA は停止されていました')
        : describeRestriction(issuing.restriction, judged);
    case 'RESTRICTED_BETWEEN':
      return because(
        `before audit ${numberOf(after)} the TSA was stopped or released, or a key of it was refused, and the evidence does not show when`,
        `監査 ${numberOf(after)} の前に TSA の停止か解除、または鍵の停止がありましたが、その時刻は証拠からわかりません`,
        fetchBracket,
      );
  }
}

const restrictionKinds: Readonly<Record<Restriction['kind'], Bilingual>> = {
  stopped: bilingual('a stop order stood', '停止指示が出ていました'),
  released: bilingual(
    'a stop had been lifted, and no audit was passed',
    '停止は解除されていましたが、監査に合格していませんでした',
  ),
  keySuspended: bilingual('the key of the device was suspended', '機器の鍵が停止されていました'),
  keyCompromised: bilingual(
    'the key of the device was refused as stolen',
    '機器の鍵は盗難のため拒否されていました',
  ),
};

function describeRestriction(
  { kind, from, reason, leaf }: Restriction,
  { leapTable }: JudgedMoment,
): PartMessage {
  const [what, since] = [restrictionKinds[kind], instant(taiNs(from), leapTable)];
  const why = reason === '' ? '' : `: ${bidiIsolate(reason)}`;
  return because(
    `${what.en} since ${since.en} (record ${leaf}${why})`,
    `${since.ja}以降、${what.ja}（記録 ${leaf}${why}）`,
  );
}

function describeSigner(answer: SignerAnswer): PartMessage {
  if (answer.registered) {
    const name = bidiIsolate(distinguishedName(answer.unit.subject));
    const words = because(
      `the token was signed by ${name}, a registered time-stamping unit of this device`,
      `この機器に登録されたタイムスタンプユニット ${name} が署名しています`,
      bilingual(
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
      'The token may be genuine. Verify its signature with openssl cms -verify.',
      'トークンが真正である可能性はあります。署名は openssl cms -verify で検証してください。',
    ),
  );
}

const signerGaps = {
  NO_AUDIT_BEFORE: because(
    'no audit before the token is given, which would name the time-stamping units',
    'タイムスタンプユニットを示す、トークンより前の監査が指定されていません',
  ),
  NO_UNITS: because(
    'no time-stamping unit was registered for this device, so nothing ties the token to it',
    'この機器にはタイムスタンプユニットが登録されておらず、トークンと結び付けられません',
  ),
  UNITS_NOT_GIVEN: because(
    'receipts do not hold the certificates of the time-stamping units',
    '受領証には、タイムスタンプユニットの証明書が含まれません',
    bilingual(
      'A bracket does: taactl cert get DEVICE --token FILE --out NAME.',
      'ブラケットには含まれます（taactl cert get DEVICE --token FILE --out NAME）。',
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
