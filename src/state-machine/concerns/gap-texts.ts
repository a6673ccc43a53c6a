/** The cause and the remedy of each gap in a TSA's evidence, as notices, the console and `taactl` word them. */

import type { Language } from '#base/language.js';
import { evidenceGapTexts, type EvidenceGap } from '../audits/conditions.js';

/** The state does not say which key the TSA signs with, so this is true of a stolen key and of a new one. */
const unregisteredSigner: Readonly<Record<Language, string>> = {
  en: 'The TSA signs with a key that was reported as stolen, or is not registered. A stolen key can never be registered again: the owner stops using it, and makes a unit with a new key. The TAA registers any other unit once the owner confirms it.',
  ja: 'TSA が、盗難が報告された鍵、または未登録の鍵で署名しています。盗難が報告された鍵は再登録できないため、加入者はその使用を止め、新しい鍵でユニットを作成します。それ以外のユニットは、加入者のものであることを確認したうえで、TAA が登録します。',
};

export const gapText = (gap: EvidenceGap, language: Language): string =>
  gap === 'unregisteredSigner' ? unregisteredSigner[language] : evidenceGapTexts[language][gap];
