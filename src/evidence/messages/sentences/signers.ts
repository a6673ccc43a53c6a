/** The sentences about who made a token: its signer, its record, and the devices that share its key. */

import { bidiIsolate, bilingual } from '../text.js';
import type { Sentences } from './sentence.js';

export const signerSentences = {
  TOKEN_SIGNATURE_WRONG: () =>
    bilingual('the signature of the token is wrong', 'トークンの署名が正しくありません'),
  TOKEN_ALGORITHM_NOT_JUDGED: ({ algorithm }) =>
    bilingual(
      `the signature of the token is not judged: this algorithm (${algorithm}) is not relied on`,
      `このアルゴリズム（${algorithm}）は判定の対象外のため、トークンの署名は判定しません`,
    ),
  ANOTHER_SIGNER: (_, { stampingUnit }) =>
    bilingual(
      `no registered ${stampingUnit.en} of this device signed the token`,
      `トークンの署名は、この機器に登録されたどの${stampingUnit.ja}のものでもありません`,
    ),
  UNIT_NOT_VALID: (_, { stampingUnit }) =>
    bilingual(
      `the certificate of the ${stampingUnit.en} was not valid when the token was made`,
      `${stampingUnit.ja}の証明書が、トークンの作成時点で有効ではありませんでした`,
    ),
  VALIDITY_UNCLEAR: () =>
    bilingual(
      'a registered key signed the token, but its registered certificate was not valid at the time that the token states',
      'トークンは登録済みの鍵で署名されていますが、登録された証明書は、トークンに記載された時刻に有効ではありません',
    ),
  REGISTRATION_UNCLEAR: (_, { stampingUnit }) =>
    bilingual(
      `the evidence does not show that the signer of the token was a registered ${stampingUnit.en} for the whole moment`,
      `トークンの署名者が、この時点の幅全体にわたって登録済みの${stampingUnit.ja}だったかは、証拠からわかりません`,
    ),
  NO_UNITS: (_, { stampingUnit }) =>
    bilingual(
      `no ${stampingUnit.en} was registered for this device, so nothing ties the token to it`,
      `この機器には${stampingUnit.ja}が登録されておらず、トークンと結び付けられません`,
    ),
  UNITS_NOT_GIVEN: (_, { stampingUnit }) =>
    bilingual(
      `receipts do not hold the certificates of the ${stampingUnit.en}s`,
      `受領証には、${stampingUnit.ja}の証明書が含まれません`,
    ),
  UNITS_NOT_NAMED: (_, { stampingUnit }) =>
    bilingual(
      `no audit before the token is given, which would name the ${stampingUnit.en}s`,
      `${stampingUnit.ja}を示す、トークンより前の時刻監査が指定されていません`,
    ),
  KEY_NOT_SHOWN: () =>
    bilingual(
      'no audit before the token is given, and nothing shows that this device had the key that signed the token',
      'トークンより前の時刻監査が指定されておらず、この機器がトークンの署名鍵を持っていたことを示す証拠もありません',
    ),
  UNIT_NOT_HELD: (_, { stampingUnit, unit }) =>
    bilingual(
      `this token is of a ${stampingUnit.en} that you have registered, but none of your TSAs had that ${unit.en} at the token's time`,
      `このトークンは、登録したことのある${stampingUnit.ja}によるものですが、トークンの時点では、ご利用のどの TSA にもその${unit.ja}は登録されていませんでした`,
    ),

  LIST_NOT_GIVEN: () =>
    bilingual(
      "the list that would show the token's record is not given",
      'トークンの記録を示す一覧が指定されていません',
    ),
  NOT_ON_RECORD: (_, { recorder }) =>
    bilingual(
      `the token is not on record, although ${recorder.en} records every token`,
      `${recorder.ja}すべてのトークンを記録しますが、このトークンは記録されていません`,
    ),
  NOT_ON_RECORD_YET: () =>
    bilingual(
      'the token is not on record yet, but its time is so recent that its record may still be on its way',
      'トークンはまだ記録されていませんが、示す時刻がごく最近のため、記録がこれから届く可能性があります',
    ),
  LIST_IN_DOUBT: () =>
    bilingual(
      'the token was recorded with a key of the device that may have been stolen by then',
      'トークンの記録に使われた機器の鍵は、その時点で盗まれていたおそれがあります',
    ),
  RECORD_OUTSIDE_WINDOW: () =>
    bilingual(
      'the token was recorded too long before or after the time that it claims',
      'トークンが記録された時刻は、記載された時刻から離れすぎています',
    ),

  GROUP_EVIDENCE_MISSING: ({ count, absent }, { stampingUnit }) => {
    const ids = absent.map(bidiIsolate);
    return bilingual(
      `${count} devices share ${stampingUnit.en}s, and the evidence of ${ids.join(', ')} is not given`,
      `${count} 台の機器が${stampingUnit.ja}を共有していますが、${ids.join('、')} の証拠が指定されていません`,
    );
  },
  NO_DEVICE_PERMITTED: ({ count, device, because }, { quote }) => {
    const { en, ja } = quote(because);
    return bilingual(
      `none of the ${count} devices of the group was permitted to make this token; for ${bidiIsolate(device)}, ${en}`,
      `グループの ${count} 台のどの機器にも、このトークンの発行は許可されていませんでした。${bidiIsolate(device)} については、${ja}`,
    );
  },
  DEVICE_UNKNOWN: ({ count, device, because }, { quote }) => {
    const { en, ja } = quote(because);
    return bilingual(
      `the token does not tell which of ${count} devices made it; for ${bidiIsolate(device)}, ${en}`,
      `${count} 台のどの機器が作成したかは、トークンからわかりません。${bidiIsolate(device)} については、${ja}`,
    );
  },
  OTHER_DEVICE_POSSIBLE: ({ quoted }, { quote, stampingUnit }) => {
    const { en, ja } = quote(quoted);
    return bilingual(
      `the evidence does not show whether another device had the ${stampingUnit.en} at that time; for this device, ${en}`,
      `その時点でほかの機器が${stampingUnit.ja}を使用していたかどうかは、この証拠からはわかりません。この機器については、${ja}`,
    );
  },
  DEVICE_VOUCHED: () =>
    bilingual(
      'the clock was vouched for, and the TSA was permitted to issue',
      '時計は保証され、TSA は発行を許可されていました',
    ),
  DEVICE_CONFIRMED: () =>
    bilingual(
      "the token's time was checked and confirmed, and the TSA was permitted to issue",
      'トークンの時刻は検査され、確認済みであり、TSA は発行を許可されていました',
    ),
  DEVICE_SPOT_CHECKED: ({ isFromTwoSites }) => {
    const sites = isFromTwoSites ? bilingual('two sites', '2 つの') : bilingual('one site', '1 つの');
    return bilingual(
      `the clock was vouched for by audits from ${sites.en} before and after the moment`,
      `その時点の前後に ${sites.ja}拠点から行った時刻監査により、時計は保証されていました`,
    );
  },
} satisfies Partial<Sentences>;
