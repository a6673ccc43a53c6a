/** The minutes of a key ceremony as people read and print them. */

import { hexOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { safeText } from '#base/safe-text.js';
import { signingKeyOf, type SignedMinutes } from '#state-machine/register/ceremony.js';

const texts = {
  en: {
    generated: 'Minutes of a key ceremony: keys were generated',
    imported: 'Minutes of a key ceremony: keys were imported into a token, and their files destroyed',
    destroyed: 'Minutes of a key ceremony: keys were destroyed',
    time: 'Time',
    place: 'Place',
    script: 'SHA-256 of the script',
    key: 'Key',
    present: 'Present',
    signed: 'signed with the key',
    unsigned: 'has NOT signed',
    encryptedFile: 'encrypted file',
    clearFile: 'UNENCRYPTED file',
    token: 'token, not extractable',
    extractableToken: 'token, EXTRACTABLE',
    importedKey: 'The token did not generate this key; it was imported.',
    earlier: 'It was imported before this ceremony. Those present saw only that it is on the token.',
  },
  ja: {
    generated: 'キーセレモニー議事録：鍵の生成',
    imported: 'キーセレモニー議事録：鍵のトークンへの取り込みと鍵ファイルの廃棄',
    destroyed: 'キーセレモニー議事録：鍵の廃棄',
    time: '日時',
    place: '場所',
    script: '手順スクリプトの SHA-256',
    key: '鍵',
    present: '立会人',
    signed: '署名済み。署名鍵',
    unsigned: '未署名',
    encryptedFile: '暗号化したファイル',
    clearFile: '暗号化していないファイル',
    token: 'トークン（取り出し不可）',
    extractableToken: 'トークン（取り出し可能）',
    importedKey: 'この鍵はトークンで生成したものではなく、取り込んだものです。',
    earlier:
      '取り込みはこのセレモニーより前に行われました。立会人が確認したのは、鍵がトークン上にあることだけです。',
  },
} as const;

export const titleOf = ({ minutes }: SignedMinutes): string => texts[minutes.language][minutes.act];

export function minutesText(signed: SignedMinutes): string {
  const { at, place, language, people, script, keys } = signed.minutes;
  const say = texts[language];
  const lines = [
    titleOf(signed),
    `${say.time}: ${posixLabel(at)}`,
    `${say.place}: ${place}`,
    ...(script === undefined ? [] : [`${say.script}: ${hexOf(script)}`]),
    ...keys.flatMap(({ digest, algorithm, storage, location, imported, earlier }) => [
      `${say.key}: ${hexOf(digest)}`,
      `  ${algorithm}; ${say[storage]}: ${location}`,
      ...(imported === true ? [`  ${say.importedKey}`] : []),
      ...(earlier === true ? [`  ${say.earlier}`] : []),
    ]),
    ...people.map((name) => {
      const key = signingKeyOf(signed, name, nodeVerifier);
      return `${say.present}: ${name}, ${key === null ? say.unsigned : `${say.signed} ${hexOf(sha256(key))}`}`;
    }),
  ];
  return `${lines.map((line) => safeText(line)).join('\n')}\n`;
}
