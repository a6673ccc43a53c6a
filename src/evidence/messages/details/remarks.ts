/** The remarks for auditors that follow each reason in the details of an answer. A remark says what to fetch, or what to keep in mind. */

import { taiNs } from '#base/time/types.js';
import { bilingual, instant, type Bilingual } from '../text.js';
import type { JudgedMoment } from '../../moment/index.js';
import type { Reason, ReasonCode } from '../../reasons/reason.js';
import type { Terms } from '../terms.js';
import { fetchBracketCommand, fetchDoubtsCommand } from './commands.js';

type Remark = (judged: JudgedMoment, terms: Terms) => Bilingual | undefined;

const fetchBracket: Remark = (judged, { bracket }) =>
  bilingual(
    `A ${bracket.en} for this moment has all that the TAA knows: ${fetchBracketCommand(judged)}.`,
    `この時点の${bracket.ja}には、TAA にある証拠がすべて含まれます（${fetchBracketCommand(judged)}）。`,
  );

const fetchDoubts: Remark = (judged) =>
  bilingual(
    `Fetch the doubts file: ${fetchDoubtsCommand(judged)}.`,
    `疑義ファイルを TAA から取得してください（${fetchDoubtsCommand(judged)}）。`,
  );

const remarks: Readonly<Partial<Record<ReasonCode, Remark>>> = {
  NO_AUDIT_BEFORE: fetchBracket,
  NO_AUDIT_AFTER: fetchBracket,
  AUDIT_FAILED_UNDATED: fetchBracket,
  NOT_YET_CERTIFIED: fetchBracket,
  RESTRICTION_UNDATED: fetchBracket,
  PROHIBITION_MAY_HAVE_ENDED: (judged, terms) => judged.isOfAnotherMoment && fetchBracket(judged, terms),
  THEFT_UNEXPLAINED: fetchDoubts,
  RECOVERY_UNEXPLAINED: fetchDoubts,
  NO_SPOT_CHECK_AFTER: (judged) =>
    bilingual(
      `Fetch the bracket again after the next audit: ${fetchBracketCommand(judged)}.`,
      `次の時刻監査の後に、ブラケットを取得し直してください（${fetchBracketCommand(judged)}）。`,
    ),
  AUDIT_FAILED_CONCURRENTLY: ({ failure, leapTable }) => {
    if (failure?.time == null) return undefined;
    const { en, ja } = instant(taiNs(failure.time), leapTable);
    return bilingual(
      `The failure was recorded late, at ${en}.`,
      `この不合格は遅れて、${ja}に記録されました。`,
    );
  },
  UNIT_NOT_AUDITED: () =>
    bilingual(
      'Fetch the evidence with --token after the next audit of that unit. If audits seldom reach it, register it as a device with a URL of its own.',
      'そのユニットの次の時刻監査の後に、--token を付けて証拠を取得してください。時刻監査がめったに届かないユニットは、専用の URL を持つ機器として登録してください。',
    ),
  TOKEN_ALGORITHM_NOT_JUDGED: () =>
    bilingual(
      'The token may be genuine. Verify its signature with the unit’s certificate in PEM: openssl cms -verify -inform DER -in TOKEN -binary -noverify -certfile UNIT -nointern -out CONTENT. From a response (.tsr), first take out the token: openssl ts -reply -in RESPONSE -token_out -out TOKEN.',
      'トークンが真正である可能性はあります。署名は、ユニットの証明書（PEM）を使って検証してください（openssl cms -verify -inform DER -in TOKEN -binary -noverify -certfile UNIT -nointern -out CONTENT）。応答（.tsr）の場合は、先にトークンを取り出します（openssl ts -reply -in RESPONSE -token_out -out TOKEN）。',
    ),
  UNITS_NOT_GIVEN: (judged) =>
    bilingual(
      `A bracket and its supplement do: ${fetchBracketCommand(judged)}.`,
      `ブラケットと補足ファイルには含まれます（${fetchBracketCommand(judged)}）。`,
    ),
  REGISTRATION_UNCLEAR: () =>
    bilingual(
      'A unit counts from its record. If NAME.supplement or the next audit is missing, fetch the evidence again.',
      'ユニットは、登録が記録された時点から有効です。NAME.supplement や次の時刻監査がない場合は、証拠を取得し直してください。',
    ),
  VALIDITY_UNCLEAR: () =>
    bilingual(
      'Either the validity begins or ends within the accuracy of the token, or the token names a renewed certificate that was not registered.',
      'トークンの精度の範囲内に有効期間の境界があるか、トークンが未登録の更新後の証明書を指しています。',
    ),
  TOKEN_ON_RECORD: ({ record }) =>
    record?.recorded === true
      ? bilingual(`Its hash is in record ${record.leaf}.`, `ハッシュは記録 ${record.leaf} にあります。`)
      : undefined,
  LIST_NOT_GIVEN: () =>
    bilingual(
      'A proof file holds it, and so does NAME.tokens of taactl cert get --token FILE --out NAME.',
      '一覧は、証明ファイルと、taactl cert get --token FILE --out NAME が書き出す NAME.tokens に含まれます。',
    ),
  NOT_ON_RECORD: () =>
    bilingual(
      'It may have been signed outside the TSA, or its record was lost. After an outage of the TSA, a record can come up to two days late, and later still if the TAA was out of service.',
      'TSA の外で署名されたか、記録が失われた可能性があります。TSA の障害の後は記録が最長 2 日遅れ、TAA が停止していた場合はその分さらに遅れることがあります。',
    ),
};

/** Undefined for a reason that needs no remark. */
export const remarkOn = ({ code }: Reason, judged: JudgedMoment, terms: Terms): Bilingual | undefined =>
  remarks[code]?.(judged, terms);
