/** Two vocabularies for messages: technical terms such as "unit" and "interlock" for auditors, and plain words for the holder of a document. */

import { bilingual, type Bilingual } from './text.js';

export type Reader = 'holder' | 'auditor';

const ofAuditor = {
  stampingUnit: bilingual('time-stamping unit', 'タイムスタンプユニット'),
  unit: bilingual('unit', 'ユニット'),
  keyOfUnit: bilingual('the key of a time-stamping unit', 'タイムスタンプユニットの鍵'),
  /** What puts a token on record. */
  recorder: bilingual('its unit', 'このユニットは'),
  withoutInterlock: bilingual('without interlock', 'インターロックのない'),
  bracket: bilingual('bracket', 'ブラケット'),
  listFile: bilingual('list file', '一覧'),
};

export type Terms = Readonly<Record<keyof typeof ofAuditor, Bilingual>>;

const signingKey = bilingual('signing key', '署名鍵');

export const termsFor: Readonly<Record<Reader, Terms>> = {
  auditor: ofAuditor,
  holder: {
    stampingUnit: signingKey,
    unit: signingKey,
    keyOfUnit: bilingual('a signing key of the TSA', 'TSA の署名鍵'),
    recorder: bilingual('its TSA', 'この TSA は'),
    withoutInterlock: bilingual('under spot checks', '抜き取り検査の'),
    bracket: bilingual('proof file', '証明ファイル'),
    listFile: bilingual('list of tokens', '一覧'),
  },
};
