/**
 * The reasons of an answer are worded for auditors and the operators of a TSA, who register units and set up interlocks. The holder of a
 * document knows neither, so a check of documents gives the same reasons in plain words.
 */

import type { Language } from '#base/language.js';
import { clausesOf, joinClauses, type Bilingual } from '#evidence/answer/text.js';

/** Longer terms come first. */
const plainTerms: Readonly<Record<Language, readonly (readonly [term: RegExp, plain: string])[]>> = {
  en: [
    [/\bthe key of a time-stamping unit\b/g, 'a signing key of the TSA'],
    [/\bits unit records\b/g, 'its TSA records'],
    [/\b(?:time-stamping )?unit(s?)\b/g, 'signing key$1'],
    [/\bwithout interlock\b/g, 'under spot checks'],
    [/\bbracket\b/g, 'proof file'],
    [/\blist file\b/g, 'list of tokens'],
  ],
  ja: [
    [/タイムスタンプユニットの鍵/g, 'TSA の署名鍵'],
    [/このユニットはすべての/g, 'この TSA はすべての'],
    [/(?:タイムスタンプ)?ユニット/g, '署名鍵'],
    [/インターロックのない/g, '抜き取り検査の'],
    [/ブラケット/g, '証明ファイル'],
  ],
};

/** What people wrote, such as the reason for a stop, stands in isolates and stays as it is. */
export const reworded = (text: string, language: Language): string =>
  text.replace(/\u2068[^\u2069]*\u2069|[^\u2068]+/g, (part) =>
    part.startsWith('\u2068')
      ? part
      : plainTerms[language].reduce((done, [term, plain]) => done.replace(term, plain), part),
  );

export const inHolderTerms = (reason: Bilingual): Bilingual =>
  joinClauses(
    ...clausesOf(reason).map((clause) => ({
      ...clause,
      en: reworded(clause.en, 'en'),
      ja: reworded(clause.ja, 'ja'),
    })),
  );
