/** The texts that explain each part of an answer about a moment (../../answer/parts.ts): the reason for its result, and what to keep in mind. */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { auditNumber, leaseEnd, type Part } from '../../answer/parts.js';
import { bidiIsolate, bilingual, length, type Bilingual } from '../text.js';
import { distinguishedName } from '../../answer/tsa-name.js';
import type { VerifiedBundle } from '../../certificate/bundle.js';
import { widestLimit } from '../../moment/facts.js';
import type { ClockAnswer, IssuingAnswer, JudgedMoment, SignerAnswer } from '../../moment/index.js';
import { asClauses } from '../render.js';
import { endText, numbered } from '../sentences/audits.js';
import { termsFor, type Reader, type Terms } from '../terms.js';
import { remarkOn } from './remarks.js';

export const partLabels: Readonly<Record<Part['field'], Bilingual>> = {
  clock: bilingual('Was the clock vouched for?', '時計は保証されていたか'),
  issuing: bilingual('Was it permitted to issue?', '発行は許可されていたか'),
  doubts: bilingual('Doubts', '疑義'),
  signer: bilingual('Did this TSA sign the token?', 'この TSA のトークンか'),
  record: bilingual('Is the token on record?', 'トークンは記録されているか'),
};

export interface PartWords {
  /** A clause without a final stop. */
  readonly reason: Bilingual;
  /** A sentence that says what to do, or what to keep in mind. */
  readonly remark?: Bilingual | undefined;
  /** A hash that follows the remark. */
  readonly exact?: string;
}

export function describePart({ field, reasons }: Part, judged: JudgedMoment, reader: Reader): PartWords {
  const { clock, issuing, signer } = judged;
  const terms = termsFor[reader];
  if (field === 'clock' && clock.vouched) return describeVouchedClock(clock, judged, terms);
  if (field === 'issuing' && issuing.permitted) return describePermission(issuing, judged);
  if (field === 'signer' && signer?.registered === true) return describeUnit(signer, judged, terms);
  const [cause] = reasons;
  return { reason: asClauses(reasons, reader), remark: cause && remarkOn(cause, judged, terms) };
}

const because = (en: string, ja: string, remark?: Bilingual): PartWords => ({
  reason: bilingual(en, ja),
  remark,
});

const numberText = (audit: VerifiedBundle | null): string => numbered(auditNumber(audit));

/** Whether the moment ends after the lease of this audit. */
const outlasts = ({ moment }: JudgedMoment, audit: VerifiedBundle | null): boolean =>
  moment.latest > (leaseEnd(audit) ?? moment.latest);

function describeVouchedClock(
  clock: Extract<ClockAnswer, { vouched: true }>,
  judged: JudgedMoment,
  terms: Terms,
): PartWords {
  const { before, after } = judged;
  const first = numberText(before);
  const next = numberText(after);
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
  const otherSession = judged.withoutInterlock ? moved : restarted;
  return because(
    `the clock was vouched for within ${limit}, because audit ${first} was passed before the moment and audit ${next} after it, and none failed in between`,
    `前の時刻監査 ${first} と後の時刻監査 ${next} に合格し、間に不合格はないため、時計は ±${limit} の範囲で保証されていました`,
    clock.sameSession ? clock.rollOver && rolledOver(terms) : otherSession,
  );
}

const moved = bilingual(
  'The URL of the TSA was changed in between, so the audits may have measured different clocks.',
  'ただし、その間に TSA の URL が変更されており、2 回の時刻監査が別の時計を測定した可能性があります。',
);

const restarted = bilingual(
  'The program of the TSA was restarted in between, perhaps with another clock.',
  'ただし、その間に TSA のプログラムが再起動しており、別の時計を使った可能性があります。',
);

const rolledOver = ({ stampingUnit, unit }: Terms): Bilingual =>
  bilingual(
    `The TSA put a new ${stampingUnit.en} into service in between, so only one of the two audits measured the ${unit.en} that signed the token.`,
    `その間に TSA が新しい${stampingUnit.ja}の使用を始めたため、トークンに署名した${unit.ja}を測定したのは、2 回の時刻監査の一方だけです。`,
  );

function describePermission(
  { inPart }: Extract<IssuingAnswer, { permitted: true }>,
  judged: JudgedMoment,
): PartWords {
  const { inForce, leapTable } = judged;
  const audit = numberText(inForce);
  if (inPart === true)
    return because(
      `audit ${audit} permitted the TSA to issue in a part of the moment, and the confirmed time shows that the token passed the gate then`,
      `時刻監査 ${audit} により、この時点の幅の一部で発行が許可されており、確認済みの時刻から、トークンはその間にゲートを通過したことがわかります`,
    );
  if (outlasts(judged, inForce))
    return because(
      `audit ${audit} permitted the TSA to issue, and later audits renewed the permission before it ended`,
      `時刻監査 ${audit} により発行が許可され、その許可は後の時刻監査によって途切れなく更新されていました`,
    );
  const end = endText(leaseEnd(inForce), leapTable);
  return because(
    `audit ${audit} permitted the TSA to issue until ${end.en}`,
    `時刻監査 ${audit} により、${end.ja}まで発行が許可されていました`,
  );
}

function describeUnit(
  signer: Extract<SignerAnswer, { registered: true }>,
  { record }: JudgedMoment,
  terms: Terms,
): PartWords {
  const name = bidiIsolate(distinguishedName(signer.unit.subject));
  const ofRegistered = record?.recorded === true ? hashOfCertificate : mayBeShared(terms);
  const words = because(
    `the token was signed by ${name}, a registered ${terms.stampingUnit.en} of this device`,
    `この機器に登録された${terms.stampingUnit.ja} ${name} が署名しています`,
    signer.renewed ? renewed : ofRegistered,
  );
  return { ...words, exact: hexOf(sha256(signer.unit.der)) };
}

const hashOfCertificate = bilingual('SHA-256 of its certificate:', '証明書の SHA-256:');

const renewed = bilingual(
  'The token names another certificate for the same key, which is not registered and was not checked. SHA-256 of the registered certificate:',
  'トークンは同じ鍵の別の証明書を指しています。その証明書は未登録で、確認していません。登録された証明書の SHA-256:',
);

const mayBeShared = ({ unit }: Terms): Bilingual =>
  bilingual(
    `If the ${unit.en} serves several devices, the token does not tell whose clock it used. ${hashOfCertificate.en}`,
    `${unit.ja}が複数の機器で使われる場合、どの時計を使ったかはトークンからはわかりません。${hashOfCertificate.ja}`,
  );
